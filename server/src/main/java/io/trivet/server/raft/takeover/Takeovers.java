package io.trivet.server.raft.takeover;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.folder.DataFolder;
import io.trivet.server.folder.Formation;
import io.trivet.server.folder.NodeIdentity;
import io.trivet.server.folder.NodeIdentity.State;
import io.trivet.server.folder.Takeover;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.PeerRequest.Kind;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.storage.Disk;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * This node's part in takeovers: plans and begins one for an operator, answers the other members, and follows a takeover that they have
 * decided. Thread-safe; no method blocks unless it says so.
 */
public final class Takeovers implements AutoCloseable {
    private static final int MAX_WAITING_SURVEYS = 4;

    private final Scheduler scheduler;
    private final DataFolder folder;
    private final Members members;
    private final FatalErrorHandler fatal;
    private final TakeoverCalls calls;
    private final SuccessorMonitor monitor;

    /** Waits for the other members. They may be waiting for this one meanwhile, so it answers them on another thread. */
    private final ExecutorService surveys;

    /** Reads the log, and writes the data folder's identity. */
    private final TimerThread disk;

    private final CompletableFuture<Void> noted = new CompletableFuture<>();
    private final CompletableFuture<Void> followed = new CompletableFuture<>();
    private final CompletableFuture<?> firstLook;
    private volatile @Nullable OwnLog log;

    /** Begins to ask the other members whether they have taken over. */
    public Takeovers(
            Scheduler scheduler,
            NodeConfig config,
            DataFolder folder,
            Members members,
            PeerTransport transport,
            FatalErrorHandler fatal) {
        this.scheduler = scheduler;
        this.folder = folder;
        this.members = members;
        this.fatal = fatal;
        this.surveys = scheduler.pool("trivet-survey", 1, MAX_WAITING_SURVEYS);
        this.disk = scheduler.timer("trivet-takeover");
        this.calls = new TakeoverCalls(scheduler, transport, config.self().raft(), this::answer);
        this.monitor = new SuccessorMonitor(scheduler, config.nodeId(), members, transport, calls, this::follow);
        this.firstLook = monitor.askAll();
    }

    /**
     * Must be called before this node takes part in Raft, so that the lost members elect no leader if they come back together. Blocks for
     * up to two seconds while a member is silent and none has a leader.
     *
     * @param leaveRaft has this node take no further part in its Raft group; runs as soon as a successor is noted
     * @throws io.trivet.server.raft.membership.RemovedException when a takeover has left this node out
     */
    public void start(OwnLog ownLog, Runnable leaveRaft) {
        noted.thenRun(leaveRaft);
        firstLook.join();
        log = ownLog;
        Succession.requireIncluded(folder);
        disk.every(SuccessorMonitor.INTERVAL, () -> monitor.check(ownLog.hasLeader()));
    }

    /** Completes when this node has noted a takeover in which it goes on. Its parts have to be restarted then. */
    public CompletableFuture<Void> followed() {
        return followed;
    }

    /** The formation in which this node runs. */
    public Formation formation() {
        return members.formation();
    }

    // ------------------------------------------------------------------ for operators

    /** The formation that a takeover would make now. Fails with a {@link TakeoverRefusal}. */
    public CompletableFuture<Formation> plan() {
        return on(surveys, () -> plan(null));
    }

    /**
     * Has the members that answer take over.
     *
     * @param lost the ids of all other members
     * @return completes with the new formation when it is decided, also if that was before; fails as {@link #plan}
     */
    public CompletableFuture<Formation> takeOver(Set<String> lost) {
        return on(surveys, () -> {
            Formation done = takenOverFrom(lost);
            if (done != null) {
                return done;
            }
            FailureException refusal = null;
            try {
                decide(plan(lost));
            } catch (FailureException e) {
                refusal = e;
            }
            done = takenOverFrom(lost); // by this command, or by one that was faster
            if (done == null) {
                throw refusal == null ? overtaken() : refusal;
            }
            return done;
        });
    }

    /** This node's latest formation, if it has left out these members, and none of them was added again. */
    private @Nullable Formation takenOverFrom(Set<String> lost) {
        NodeIdentity self = folder.identity();
        Formation latest = Objects.requireNonNull(self.formation());
        Takeover takeover = latest.takeover();
        if (takeover == null || !Set.copyOf(takeover.lost()).equals(lost) || self.state() == State.LEFT_OUT) {
            return null;
        } else if (self.state() == State.TAKING_OVER) {
            return latest;
        }
        // After a crash only the log knows which members were added.
        Membership now = on(disk, Objects.requireNonNull(log)::report).join().membership();
        return lost.stream().allMatch(id -> now.member(id) == null) ? latest : null;
    }

    private Formation plan(@Nullable Set<String> lost) throws InterruptedException {
        Survey.Result survey = Survey.run(scheduler, calls, members);
        Formation successor = survey.successor();
        if (successor != null) {
            follow(successor).join();
        }
        if (folder.identity().state() != State.MEMBER) {
            throw overtaken();
        }
        return TakeoverPlan.make(survey, members.formation(), folder.identity().nodeId(), lost, Instant.now());
    }

    private FailureException overtaken() {
        return folder.identity().state() == State.LEFT_OUT
                ? TakeoverRefusal.LEFT_OUT.because(Succession.leftOut(folder))
                : TakeoverRefusal.NOT_SETTLED.because("the members have found a leader or another takeover meanwhile");
    }

    private void decide(Formation planned) throws IOException {
        String source = Objects.requireNonNull(planned.takeover()).source();
        Member member = planned.members().stream()
                .filter(founder -> founder.id().equals(source))
                .findAny()
                .orElseThrow();
        Formation decided;
        try {
            decided = calls.takeOver(Survey.address(member), folder.identity().admitted(planned), true)
                    .join()
                    .successorOf(members);
        } catch (CompletionException e) {
            throw FailureException.unknown("it is not known whether " + source + " has decided the takeover: "
                    + Threads.unwrap(e).getMessage());
        }
        if (decided != null) {
            follow(decided).join();
        }
    }

    // ------------------------------------------------------------------ for the other members

    /** What a node says of itself before it takes part in Raft. */
    public static byte[] presenceAtStart(NodeIdentity identity) throws IOException {
        return new Presence(identity, false).encode();
    }

    /** The answer to a request of a takeover, after {@link #start}. */
    public CompletableFuture<PeerResponse> answer(Kind kind, byte[] body) {
        OwnLog own = Objects.requireNonNull(log);
        Callable<byte[]> presence = () -> new Presence(folder.identity(), own.hasLeader()).encode();
        CompletableFuture<byte[]> answer = switch (kind) {
            case PRESENCE -> on(Runnable::run, presence);
            case REPORT_LOG -> on(disk, () -> own.report().encode());
            default ->
                on(
                                Runnable::run,
                                () -> Objects.requireNonNull(
                                        NodeIdentity.decode(body).formation()))
                        .thenCompose(planned -> isSource(planned) && own.hasLeader()
                                ? CompletableFuture.completedFuture(null)
                                : follow(planned))
                        .thenCompose(done -> on(Runnable::run, presence));
        };
        return answer.thenApply(PeerResponse::ok);
    }

    /** Notes a successor of this node's formation, and then has the node restart or end. */
    private CompletableFuture<Void> follow(Formation successor) {
        return on(disk, () -> note(successor) ? tellOthers(successor) : null)
                .thenCompose(
                        told -> told == null ? CompletableFuture.completedFuture(null) : told.thenRun(this::leave));
    }

    /** A node that cannot note it would go on in the old cluster. */
    private boolean note(Formation successor) throws IOException {
        try {
            boolean isNew = Succession.note(folder, successor);
            if (isNew) {
                noted.complete(null);
            }
            return isNew;
        } catch (IOException e) {
            fatal.halt("the takeover cannot be noted in " + folder.root() + ": " + Disk.reason(e), null);
            throw e;
        }
    }

    /** The source tells the others before it restarts. They would otherwise find it out only afterwards. */
    private CompletableFuture<?> tellOthers(Formation successor) throws IOException {
        NodeIdentity self = folder.identity();
        List<CompletableFuture<?>> told = new ArrayList<>();
        if (isSource(successor)) {
            for (Member member : successor.members()) {
                if (!member.id().equals(self.nodeId())) {
                    told.add(calls.takeOver(Survey.address(member), self, false));
                }
            }
        }
        return CompletableFuture.allOf(told.toArray(CompletableFuture<?>[]::new))
                .exceptionally(failure -> null);
    }

    private boolean isSource(Formation formation) {
        return Objects.requireNonNull(formation.takeover())
                .source()
                .equals(folder.identity().nodeId());
    }

    private void leave() {
        if (folder.identity().state() == State.TAKING_OVER) {
            followed.complete(null);
        } else if (log != null) { // otherwise the start fails
            fatal.removed(Succession.leftOut(folder));
        }
    }

    private <T extends @Nullable Object> CompletableFuture<T> on(Executor thread, Callable<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            thread.execute(() -> {
                try {
                    result.complete(task.call());
                } catch (InterruptedException e) {
                    result.completeExceptionally(FailureException.stopping());
                } catch (Exception | Error e) {
                    result.completeExceptionally(Threads.unwrap(e));
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(FailureException.unavailable(
                    Cause.OVERLOADED, "too many requests wait for a survey of the members"));
        }
        return result;
    }

    @Override
    public void close() {
        surveys.shutdownNow();
        disk.executor().shutdown(); // an interrupt would close files that JRaft still uses
    }
}

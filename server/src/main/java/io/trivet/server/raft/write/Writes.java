package io.trivet.server.raft.write;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.concurrent.TimedRequest;
import io.trivet.server.concurrent.TimedRequest.Wait;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.ReplicatedLog;
import io.trivet.server.raft.membership.CachedRaftState;
import io.trivet.server.raft.membership.ClusterLevel;
import io.trivet.server.raft.membership.ClusterSpace;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.membership.RaftContext;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Has commands committed: by this node if it leads, and by the leader otherwise. A command that certainly was not
 * appended, because the leader is changing, waits for the next leader; no other is sent twice. A command that needs a
 * higher level than the cluster has waits until the level is raised, or is refused. Limits how many commands are in
 * flight. Thread-safe; no method blocks.
 */
public final class Writes {
    private static final Duration LEVEL_CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration SPACE_CHECK_INTERVAL = Duration.ofMillis(500);

    /** For so long, at most, writes may still go to a leader that was replaced. */
    private static final long STATUS_AGE_NANOS = Duration.ofMillis(20).toNanos();

    /** A write waits for the next leader for so many election timeouts: one until the loss is noticed, one to elect. */
    private static final int ELECTIONS = 2;

    private final Scheduler scheduler;
    private final Node node;
    private final CachedRaftState raftState;
    private final Members members;
    private final ClusterLevel level;
    private final LocalProposer proposer;
    private final WriteForwarder forwards;
    private final ForwardMetrics metrics;
    private final int maxInFlight;
    private final Semaphore inFlight;
    private final WritesWithoutLeader nextLeader;
    private final Duration patience;
    private final LongSupplier writingNanos;
    private volatile boolean stopping;

    /**
     * @param maxInFlight how many writes may be in flight, and how many may wait for a leader; more are refused
     * @param soon runs a task some milliseconds later
     * @param patience how long a write waits for the next leader
     * @param writingNanos for how long this node's log has been writing, in sum
     */
    Writes(
            Scheduler scheduler,
            Node node,
            CachedRaftState raftState,
            Members members,
            ClusterLevel level,
            LocalProposer proposer,
            WriteForwarder forwards,
            ForwardMetrics metrics,
            int maxInFlight,
            Executor soon,
            Duration patience,
            LongSupplier writingNanos) {
        this.scheduler = scheduler;
        this.node = node;
        this.raftState = raftState;
        this.members = members;
        this.level = level;
        this.proposer = proposer;
        this.forwards = forwards;
        this.metrics = metrics;
        this.maxInFlight = maxInFlight;
        this.inFlight = new Semaphore(maxInFlight);
        this.nextLeader = new WritesWithoutLeader(raftState::leader, this::isStopping, soon, maxInFlight);
        this.patience = patience;
        this.writingNanos = writingNanos;
    }

    /** @param timer for short pauses between log entries */
    public static Writes open(
            NodeConfig config,
            RaftContext context,
            Store store,
            RaftStorage storage,
            ClusterClock clock,
            TimerThread timer,
            Metrics metrics) {
        Scheduler scheduler = context.scheduler();
        SpaceGate gate = new SpaceGate(context.space()::shortage, storage.space()::compactionFreesSpace, store);
        LocalProposer proposer = new LocalProposer(
                scheduler,
                context.jraft(),
                Clock.systemUTC(),
                clock,
                store::level,
                timer::after,
                gate,
                storage.metrics());
        ClusterLevel level = new ClusterLevel(
                scheduler,
                store,
                context.leadership(),
                context::ask,
                (raise, deadline) -> proposer.propose(List.of(new Write(raise)), deadline, Runnable::run)
                        .thenApply(outcomes -> outcomes.get(0)));
        ForwardMetrics forwardMetrics = new ForwardMetrics(metrics);
        WriteForwarder forwarder = new WriteForwarder(scheduler, context.transport(), forwardMetrics);
        context.leadership().onSuccession(() -> timer.after(STATUS_AGE_NANOS, forwarder::leaderReplaced));
        return new Writes(
                scheduler,
                context.jraft(),
                context.raftState(),
                context.members(),
                level,
                proposer,
                forwarder,
                forwardMetrics,
                config.limits().maxInflightWrites(),
                timer::soon,
                config.raft().electionTimeout().multipliedBy(ELECTIONS),
                storage::writingNanos);
    }

    /** While this node leads, it raises the cluster's level when it can, and asks whether all members have space. */
    public void watch(ClusterSpace space, TimerThread timer) {
        timer.every(LEVEL_CHECK_INTERVAL, level);
        timer.every(SPACE_CHECK_INTERVAL, () -> {
            space.run();
            if (!space.shortage().isEmpty()) {
                // It changes nothing. Without a new entry no member could take a snapshot, and delete the last.
                proposeHere(new Command.Compact(0), Deadline.after(SPACE_CHECK_INTERVAL, scheduler));
            }
        });
    }

    /** See {@link ReplicatedLog#propose}. */
    public CompletableFuture<Outcome> propose(Write write, Deadline deadline, Executor thread) {
        PeerId leader = raftState.leader();
        return proposeTo(leader, write, deadline, thread)
                .exceptionallyCompose(failure -> repeat(
                        leader,
                        write,
                        deadline,
                        deadline.earlier(Deadline.after(patience, scheduler)),
                        thread,
                        failure));
    }

    /**
     * Proposes a write again, once there may be another leader, if it was certainly not appended.
     *
     * @param asked the leader that has not taken the write, null if none was known
     * @param until when to give up
     * @param failure of the last attempt
     */
    private CompletableFuture<Outcome> repeat(
            @Nullable PeerId asked,
            Write write,
            Deadline deadline,
            Deadline until,
            Executor thread,
            Throwable failure) {
        Throwable cause = Threads.unwrap(failure);
        if (stopping || until.hasPassed() || !(cause instanceof FailureException refused) || !isOfLeader(refused)) {
            return CompletableFuture.failedFuture(cause);
        }
        return TimedRequest.timed(thread, Wait.LEADER, () -> nextLeader.await(asked, until, refused))
                .thenCompose(next -> {
                    PeerId leader = raftState.leader();
                    return proposeTo(leader, write, deadline, thread)
                            .exceptionallyCompose(again -> repeat(leader, write, deadline, until, thread, again));
                });
    }

    /** Whether another leader may take what was refused. */
    private static boolean isOfLeader(FailureException refused) {
        Cause cause = Failure.causeOf(refused);
        return cause == Cause.NO_LEADER || cause == Cause.STARTING || cause == Cause.STOPPING;
    }

    private CompletableFuture<Outcome> proposeTo(
            @Nullable PeerId leader, Write write, Deadline deadline, Executor thread) {
        if (leader == null) {
            return failed(Cause.NO_LEADER, "the cluster has no leader now");
        }
        if (leader.equals(node.getNodeId().getPeerId())) {
            return timed(thread, () -> raisedAndProposed(List.of(write), deadline, thread))
                    .thenApply(outcomes -> outcomes.get(0));
        }
        return TimedRequest.timed(
                thread,
                Wait.LEADER,
                () -> level.require(write.level(), deadline)
                        .thenCompose(known -> admitted(1, deadline, () -> forward(leader, write, deadline, thread))));
    }

    /** A write waits for the disk while this node's log is writing, and otherwise for the other members. */
    private <T> CompletableFuture<T> timed(Executor thread, Supplier<CompletableFuture<T>> proposal) {
        if (!(thread instanceof TimedRequest)) {
            return proposal.get();
        }
        long begun = scheduler.nanoTime();
        long writing = writingNanos.getAsLong();
        return proposal.get().whenComplete((outcome, failure) -> {
            long nanos = scheduler.nanoTime() - begun;
            long disk = Math.max(0, Math.min(nanos, writingNanos.getAsLong() - writing));
            TimedRequest.waited(thread, Wait.DISK, disk);
            TimedRequest.waited(thread, Wait.MAJORITY, nanos - disk);
        });
    }

    public ClusterLevel level() {
        return level;
    }

    private CompletableFuture<List<Outcome>> raisedAndProposed(List<Write> writes, Deadline deadline, Executor thread) {
        int needed = 0;
        for (Write write : writes) {
            needed = Math.max(needed, write.level());
        }
        if (needed <= level.current()) {
            return level.precedesFirstWrite() // otherwise chance would decide whether it is revision 1 or 2
                    ? level.tryToRaise()
                            .thenCompose(done -> level.precedesFirstWrite() && !level.mayRaise()
                                    ? failed(Cause.NO_LEADER, "this node does not lead yet")
                                    : proposeHere(writes, deadline, thread))
                    : proposeHere(writes, deadline, thread);
        }
        int raised = needed;
        return level.require(needed, deadline)
                .thenCompose(known -> raised <= level.current()
                        ? proposeHere(writes, deadline, thread)
                        : failed(Cause.NO_LEADER, "this node does not lead yet"));
    }

    /** A {@link #proposeHere} for another node: these writes are applied together, or none is. */
    public CompletableFuture<List<Outcome>> proposeForwarded(List<Write> writes, Deadline deadline) {
        metrics.received(writes.size());
        return raisedAndProposed(writes, deadline, Runnable::run);
    }

    /**
     * Has this node propose a command, whatever the cluster's level. Fails with {@link Failure.Unavailable} when it does not
     * lead.
     */
    public CompletableFuture<Outcome> proposeHere(Command command, Deadline deadline) {
        return proposeHere(List.of(new Write(command)), deadline, Runnable::run).thenApply(outcomes -> outcomes.get(0));
    }

    private CompletableFuture<List<Outcome>> proposeHere(List<Write> writes, Deadline deadline, Executor thread) {
        if (!node.isLeader(false)) {
            return failed(Cause.NO_LEADER, "this node does not lead");
        }
        return admitted(writes.size(), deadline, () -> proposer.propose(writes, deadline, thread));
    }

    /**
     * Places are held until the writes have really ended, not just until their clients have given up. A follower's batch
     * may have more writes than there are places; it then takes all of them.
     */
    private <T> CompletableFuture<T> admitted(int writes, Deadline deadline, Supplier<CompletableFuture<T>> begin) {
        if (stopping) {
            return failed(Cause.STOPPING, "this node is shutting down");
        }
        int places = Math.min(writes, maxInFlight);
        if (!inFlight.tryAcquire(places)) {
            return failed(Cause.OVERLOADED, "too many writes are under way on this node");
        }
        CompletableFuture<T> begun;
        try {
            begun = begin.get();
        } catch (RuntimeException | Error e) {
            inFlight.release(places);
            throw e;
        }
        CompletableFuture<T> ended = begun.whenComplete((outcome, failure) -> inFlight.release(places));
        return deadline.bound(
                ended, () -> FailureException.unknown("the deadline passed before the write was known to be applied"));
    }

    private CompletableFuture<Outcome> forward(PeerId leader, Write write, Deadline deadline, Executor thread) {
        Address address = members.raftAddress(leader);
        if (address == null) {
            return failed(Cause.NO_LEADER, "the leader " + leader + " is not a member that this node knows");
        }
        CompletableFuture<Outcome> sent = forwards.send(address, write, deadline, thread);
        if (!leader.equals(raftState.leader())) { // it was replaced meanwhile, perhaps before the write waited for it
            forwards.leaderReplaced();
        }
        return sent;
    }

    private static <T> CompletableFuture<T> failed(Cause reason, String message) {
        return CompletableFuture.failedFuture(FailureException.unavailable(reason, message));
    }

    public boolean isLeader() {
        return node.isLeader(false);
    }

    /** From now on new writes are refused; those in flight continue. */
    public void stop() {
        stopping = true;
        nextLeader.release();
    }

    public boolean isStopping() {
        return stopping;
    }
}

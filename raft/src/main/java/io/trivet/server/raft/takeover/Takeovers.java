package io.trivet.server.raft.takeover;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.IdentityRules;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.directory.NodeIdentity.State;
import io.trivet.server.raft.belonging.PresenceReport;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.PeerRequest.Kind;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.statemachine.command.TokenVersion;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's part in takeovers: the entry point of this package, which also responds to the other members.
 * Thread-safe; nothing blocks.
 */
public final class Takeovers implements AutoCloseable {
    private static final int MAX_WAITING_SURVEYS = 4;

    private final DataDirectory directory;
    private final Members members;
    private final FatalErrorHandler fatal;
    private final IncarnationSwitch succession;
    private final TakeoverCoordinator coordinator;

    /**
     * Runs the surveys, which wait for the other members. Those may be waiting for this node meanwhile, so it responds
     * to them on another thread.
     */
    private final ExecutorService surveys;

    /** Reads the log, and writes the data directory's identity. */
    private final TimerThread disk;

    private final OwnLog log;
    private final Supplier<String> restartCheck;

    /**
     * @param restartCheck says why this node could not restart now, and is empty when it could; called before a
     *     takeover is decided
     */
    public Takeovers(
            Scheduler scheduler,
            NodeConfig config,
            DataDirectory directory,
            Members members,
            PeerTransport transport,
            OwnLog log,
            Supplier<String> restartCheck,
            FatalErrorHandler fatal) {
        this.log = log;
        this.restartCheck = restartCheck;
        this.directory = directory;
        this.members = members;
        this.fatal = fatal;
        surveys = scheduler.pool("trivet-survey", 1, MAX_WAITING_SURVEYS);
        disk = scheduler.timer("trivet-takeover");
        TakeoverCalls calls =
                new TakeoverCalls(scheduler, transport::ask, config.self().raft(), this::respond);
        succession = new IncarnationSwitch(directory, calls, disk, fatal);
        coordinator = new TakeoverCoordinator(scheduler, directory, members, log::members, calls, succession);
    }

    /**
     * Must be called before this node takes part in Raft.
     *
     * @param leaveRaft stops this node from taking part in its Raft group; runs as soon as a successor is recorded
     * @throws Refusal when a takeover has left this node out
     */
    public void start(Runnable leaveRaft) {
        IdentityRules.requireIncluded(directory.identity(), directory.root());
        succession.noted().thenRun(leaveRaft);
        succession.whenDone(
                State.LEFT_OUT,
                () -> fatal.removed(String.valueOf(IdentityRules.leftOut(directory.identity(), directory.root())
                        .getMessage())));
    }

    /** Records the incarnation that has taken over, unless this node has left its own already. */
    public CompletableFuture<Void> follow(Incarnation successor) {
        return succession.follow(successor);
    }

    /** @param restart runs when this node has recorded a takeover that includes it; must not block */
    public void restartBy(Runnable restart) {
        succession.whenDone(State.TAKING_OVER, restart);
    }

    /** The cluster incarnation in which this node runs. */
    public Incarnation incarnation() {
        return members.incarnation();
    }

    /**
     * The incarnation that a takeover would create now. Fails with a {@link TakeoverRefusal}.
     *
     * @param token the operator's token, which must be valid at all members that respond; null without one
     */
    public CompletableFuture<Incarnation> plan(@Nullable TokenVersion token) {
        return TakeoverTasks.on(surveys, () -> coordinator.plan(null, token));
    }

    /**
     * Makes the members that respond take over.
     *
     * @param lost the ids of all other members
     * @return completes with the new incarnation when it is decided, even if that was earlier; fails like {@link #plan}
     */
    public CompletableFuture<Incarnation> takeOver(Set<String> lost, @Nullable TokenVersion token) {
        return TakeoverTasks.on(surveys, () -> coordinator.takeOver(lost, token));
    }

    /** Responds to a request that is part of a takeover. */
    public CompletableFuture<PeerResponse> respond(Kind kind, byte[] body) {
        CompletableFuture<byte[]> response = switch (kind) {
            case REPORT_LOG ->
                TakeoverTasks.on(
                        disk,
                        () -> log.report(TakeoverCalls.token(body), restartCheck.get())
                                .encode());
            case TAKE_OVER ->
                TakeoverTasks.on(disk, () -> NodeIdentity.decode(body))
                        .thenCompose(this::notified)
                        .thenApply(done -> presence());
            default -> CompletableFuture.completedFuture(presence());
        };
        return response.thenApply(PeerResponse::ok);
    }

    /**
     * Follows a takeover, with two exceptions: the source decides nothing if it has found a leader since the survey,
     * and a removed sender has no say.
     */
    private CompletableFuture<Void> notified(NodeIdentity bearer) {
        Incarnation planned = Objects.requireNonNull(bearer.incarnation());
        boolean isRemoved = members.current().removed().contains(bearer.instance());
        return isRemoved || (planned.hasSource(directory.identity().nodeId()) && log.hasLeader())
                ? CompletableFuture.completedFuture(null)
                : succession.follow(planned);
    }

    private byte[] presence() {
        return new PresenceReport(
                        directory.identity(), log.hasLeader(), members.current().removed())
                .encode();
    }

    @Override
    public void close() {
        surveys.shutdownNow();
        disk.executor().shutdown(); // an interrupt would close files that JRaft still uses
    }
}

package io.trivet.server.raft.read;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.leader.CachedRaftState;
import io.trivet.server.raft.node.RaftNode;
import io.trivet.server.raft.read.ReadBarrier.Result;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Runs read-index rounds, as a follower or as the leader, depending on this node's role. Thread-safe. */
final class ReadRound implements ReadBarrier.Round {
    /** A follower's round: {@link FollowerRound}, or a fake in tests. */
    interface Follower {
        /** The result is {@link Result#RETRY} when the supposed leader does not lead or cannot be reached. */
        void start(Address leader, Consumer<Result> done);
    }

    private final Scheduler scheduler;
    private final RaftNode node;
    private final CachedRaftState raftState;
    private final Follower followerRound;
    private final ReadBarrier.Round leaderRound;
    private final BooleanSupplier stopped;
    private final long leaderTimeoutNanos;

    /** The tasks that abort the running rounds. */
    private final Set<Runnable> aborts = ConcurrentHashMap.newKeySet();

    private volatile boolean hadLeader;
    private volatile long leaderlessSince;

    /**
     * @param stopped whether this node must not serve reads any more
     * @param leaderTimeout how long reads wait for an election before they fail for lack of a leader
     */
    ReadRound(
            Scheduler scheduler,
            RaftNode node,
            CachedRaftState raftState,
            Follower followerRound,
            ReadBarrier.Round leaderRound,
            BooleanSupplier stopped,
            Duration leaderTimeout) {
        this.scheduler = scheduler;
        this.node = node;
        this.raftState = raftState;
        this.followerRound = followerRound;
        this.leaderRound = leaderRound;
        this.stopped = stopped;
        this.leaderTimeoutNanos = leaderTimeout.toNanos();
        this.leaderlessSince = scheduler.nanoTime();
    }

    @Override
    public void start(Consumer<Result> done) {
        if (stopped.getAsBoolean()) {
            done.accept(Result.STOPPING);
            return;
        }
        CompletableFuture<Result> round = new CompletableFuture<>();
        Runnable abort = () -> round.complete(Result.RETRY);
        round.thenAccept(result -> {
            aborts.remove(abort);
            done.accept(stopped.getAsBoolean() ? Result.STOPPING : result);
        });
        aborts.add(abort); // before the leader is read, so that a change of leader aborts the round
        Address known = raftState.leader();
        if (known == null) {
            round.complete(withoutLeader());
            return;
        }
        hadLeader = true;
        if (!node.isLeader()) {
            followerRound.start(known, round::complete);
        } else {
            leaderRound.start(round::complete);
        }
    }

    /**
     * Aborts the running rounds, because the leader that they ask was replaced: a leader that hangs would never respond.
     */
    public void leaderReplaced() {
        List.copyOf(aborts).forEach(Runnable::run);
    }

    /** The wait begins with the first round that finds no leader: the one before may have waited for a leader that hangs. */
    private synchronized Result withoutLeader() {
        if (hadLeader) {
            hadLeader = false;
            leaderlessSince = scheduler.nanoTime();
        }
        return scheduler.nanoTime() - leaderlessSince < leaderTimeoutNanos ? Result.RETRY : Result.NO_LEADER;
    }
}

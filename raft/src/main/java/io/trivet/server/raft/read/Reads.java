package io.trivet.server.raft.read;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.failure.FailureException;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.ReplicatedLog;
import io.trivet.server.raft.leader.CachedRaftState;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.membership.VoterReconciler;
import io.trivet.server.raft.node.RaftNode;
import io.trivet.server.raft.pace.RoundTrip;
import io.trivet.server.raft.peer.ReadIndex;
import io.trivet.server.raft.peer.TermConfirmation;
import io.trivet.server.raft.status.RaftContext;
import io.trivet.server.raft.storage.CommitIndexAdvancer;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.statemachine.Store;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes reads wait until they are linearizable, and serves followers' requests for the read index. Thread-safe; no
 * method blocks.
 */
public final class Reads {
    /**
     * The slack for the nearest voters: far more than the jitter of a round trip, and far less than a read's timeout.
     */
    private static final Duration NEAREST_VOTER_TIMEOUT = Duration.ofMillis(20);

    private final RaftNode node;
    private final CachedRaftState raftState;
    private final Store store;
    private final ReadBarrier barrier;
    private final Confirmations confirmations;
    private final ReadIndexes indexes;
    private final AppliedProgress progress;
    private final CommitIndexAdvancer advancer;
    private final ReadMetrics metrics;

    /**
     * @param deadlines as in {@link FollowerRound}
     * @param voters the members that vote, while this node leads
     * @param matchesLeader as in {@link FollowerRound}
     * @param stopped whether this node must not serve reads any more
     * @param timer starts rounds that have to wait
     * @param roundTrip is measured by the rounds
     */
    public Reads(
            NodeConfig.Raft config,
            Supplier<Deadline> deadlines,
            RaftContext context,
            VoterReconciler voters,
            Store store,
            RaftStorage storage,
            AppliedProgress progress,
            LongPredicate matchesLeader,
            BooleanSupplier stopped,
            TimerThread timer,
            RoundTrip roundTrip,
            Metrics metrics) {
        this.node = context.node();
        this.raftState = context.raftState();
        this.store = store;
        this.progress = progress;
        this.advancer = storage.commitIndexAdvancer();
        this.metrics = new ReadMetrics(metrics);
        Scheduler scheduler = context.scheduler();
        Members members = context.members();
        confirmations = new Confirmations(members.instance(), context.leadership(), voters, storage);
        FollowerRound followerRound = new FollowerRound(
                confirmations,
                members,
                context.transport(),
                advancer,
                progress.indexes(),
                store::appliedIndex,
                matchesLeader,
                deadlines);
        QuorumRound quorum = new QuorumRound(scheduler, context.transport(), NEAREST_VOTER_TIMEOUT, deadlines);
        LeaderRound leaderRound = new LeaderRound(confirmations, quorum, progress.indexes(), deadlines);
        indexes = new ReadIndexes(scheduler, timer, roundTrip, confirmations, quorum, this.metrics::asked);
        ReadRound round = new ReadRound(
                scheduler, node, raftState, followerRound, leaderRound, stopped, config.electionTimeout());
        context.leadership().onSuccession(round::leaderReplaced);
        barrier = new ReadBarrier(
                scheduler, timer, roundTrip, progress.longEntries(), this.metrics.timed(scheduler, round), this::late);
    }

    /** From now on, runs a read-index round whenever none was confirmed for an interval. */
    public void keepFresh(Duration interval, TimerThread timer) {
        timer.repeat(FreshnessProbe.RETRY_INTERVAL, new FreshnessProbe(barrier, interval)::check);
    }

    /** See {@link ReplicatedLog#readBarrier}. */
    public CompletableFuture<Void> readBarrier(Deadline deadline, Executor thread) {
        return barrier.await(deadline, thread);
    }

    /**
     * The failure of a read that times out. A client should move to another node if this one has no leader, but not
     * because its own timeout was too short.
     */
    private FailureException late() {
        return raftState.leader() == null
                ? FailureException.noLeader("the cluster has no leader now")
                : FailureException.late("the leader did not confirm the read within the request's timeout");
    }

    /** See {@link ReadIndexes#of}. */
    public CompletableFuture<ReadIndex> readIndex(TermConfirmation follower, Deadline deadline) {
        return indexes.of(follower, deadline);
    }

    /** This node's instance and term, as a follower sends them. */
    public TermConfirmation confirmation() {
        return confirmations.own();
    }

    /** See {@link ReplicatedLog#revisionReached}. */
    public CompletableFuture<Void> revisionReached(long revision, Deadline deadline) {
        return progress.revisions().awaitUntil(deadline.fixed(), revision);
    }

    /**
     * See {@link ReplicatedLog#loggedRevision}. A leader has applied what it has acknowledged. A follower learns later
     * that its last entries are committed, so it asks. Another leader may replace those entries.
     */
    public CompletableFuture<Long> loggedRevision(Deadline deadline, Executor thread) {
        long term = confirmations.own().term();
        long last = advancer.lastSynced();
        if (node.isLeader() || progress.indexes().hasReached(last)) {
            return CompletableFuture.completedFuture(store.revision());
        }
        return readBarrier(deadline, thread)
                .thenCompose(confirmed -> progress.indexes().awaitUntil(deadline.fixed(), last))
                .thenApply(applied -> {
                    if (confirmations.own().term() != term) {
                        throw FailureException.noLeader("the leader has changed meanwhile");
                    }
                    return store.revisionUpTo(last);
                });
    }

    /** See {@link ReplicatedLog#staleness}. */
    public @Nullable Duration staleness() {
        return barrier.staleness();
    }

    /** See {@link ReplicatedLog#timeWithoutContact}. */
    public @Nullable Duration timeWithoutContact() {
        return barrier.timeWithoutContact();
    }
}

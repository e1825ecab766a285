package io.trivet.server.raft.read;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.CommitIndex;
import com.alipay.sofa.jraft.entity.PeerId;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.ReplicatedLog;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.membership.RaftContext;
import io.trivet.server.raft.membership.VoterReconciler;
import io.trivet.server.raft.peer.Confirmation;
import io.trivet.server.raft.peer.ReadIndex;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.statemachine.Store;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes reads wait until they are linearizable, and answers followers that ask for the read index. Thread-safe; no
 * method blocks.
 */
public final class Reads {
    /** Far more than a round trip between machines, far less than reads may wait. */
    private static final Duration VOTER_PATIENCE = Duration.ofMillis(20);

    private final Node node;
    private final Supplier<@Nullable PeerId> leader;
    private final Store store;
    private final ReadBarrier barrier;
    private final Confirmations confirmations;
    private final AppliedProgress progress;
    private final LongSupplier lastSynced;
    private final ReadMetrics metrics;

    private Reads(
            Node node,
            Supplier<@Nullable PeerId> leader,
            Store store,
            ReadBarrier barrier,
            Confirmations confirmations,
            AppliedProgress progress,
            LongSupplier lastSynced,
            ReadMetrics metrics) {
        this.node = node;
        this.leader = leader;
        this.store = store;
        this.barrier = barrier;
        this.confirmations = confirmations;
        this.progress = progress;
        this.lastSynced = lastSynced;
        this.metrics = metrics;
    }

    /**
     * @param voters the members that vote, while this node leads
     * @param stopped whether this node must not serve reads any more
     * @param timer starts the next round after one has failed
     */
    public static Reads open(
            NodeConfig.Raft config,
            RaftContext context,
            VoterReconciler voters,
            Store store,
            RaftStorage storage,
            AppliedProgress progress,
            BooleanSupplier stopped,
            TimerThread timer,
            Metrics metrics) {
        Scheduler scheduler = context.scheduler();
        Node jraft = context.jraft();
        Members members = context.members();
        CommitIndex commitIndex = new CommitIndex(jraft);
        Confirmations confirmations =
                new Confirmations(members.instance(), context.leadership(), voters, storage::term, commitIndex::get);
        FollowerRound followerRound = new FollowerRound(
                scheduler,
                confirmations::own,
                context.transport(),
                storage.commitIndexAdvancer(),
                progress.indexes(),
                config.readRoundTimeout());
        LeaderRound leaderRound = new LeaderRound(
                scheduler,
                confirmations,
                () -> members.otherVoters(context.self()),
                context.transport(),
                progress.indexes(),
                VOTER_PATIENCE,
                config.readRoundTimeout());
        JRaftRound jraftRound = new JRaftRound(
                scheduler, jraft, jraft.getNodeId().getPeerId(), context.leadership(), config.readRoundTimeout());
        ReadRound round = new ReadRound(
                scheduler,
                jraft,
                context.raftState()::leader,
                (leader, done) -> followerRound.start(members.raftAddress(leader), done),
                leaderRound,
                jraftRound,
                stopped,
                config.electionTimeout());
        context.leadership().onSuccession(round::leaderReplaced);
        ReadMetrics readMetrics = new ReadMetrics(metrics);
        ReadBarrier barrier = new ReadBarrier(scheduler, readMetrics.timed(scheduler, round), timer::soon);
        Reads reads = new Reads(
                jraft,
                context.raftState()::leader,
                store,
                barrier,
                confirmations,
                progress,
                storage.commitIndexAdvancer()::lastSynced,
                readMetrics);

        CommitProbe commitProbe = new CommitProbe(
                () -> store.isAwaited() && !jraft.isLeader(false),
                commitIndex::get,
                () -> reads.readBarrier(Deadline.after(config.readRoundTimeout(), scheduler), Runnable::run),
                timer);
        storage.commitIndexAdvancer().listen(commitProbe::synced);
        return reads;
    }

    /** Confirms a read from now on whenever none was confirmed for an interval. */
    public void keepFresh(Scheduler scheduler, Duration interval, TimerThread timer) {
        timer.repeat(FreshnessProbe.RETRY_INTERVAL, new FreshnessProbe(scheduler, this, interval)::check);
    }

    /** See {@link ReplicatedLog#readBarrier}. */
    public CompletableFuture<Void> readBarrier(Deadline deadline, Executor thread) {
        return deadline.bound(barrier.await(deadline, thread), this::late);
    }

    /** A client goes to another node if this one has no leader, but not because it gave a call too little time. */
    private FailureException late() {
        return leader.get() == null
                ? FailureException.noLeader("the cluster has no leader now")
                : FailureException.late("the leader did not confirm the read within the request's timeout");
    }

    /**
     * The index that a follower's store must reach for its reads to be linearizable; the leader's side of
     * {@link FollowerRound}. Where the follower's request does not confirm the leadership, it waits for the leader's
     * next round, which serves the leader's own reads and other followers too. A removed member also gets an index this
     * way, and serves the read if its store ever reaches it.
     *
     * @return fails as {@link #readBarrier}, and with {@link Failure.Unavailable} when this node does not lead
     */
    public CompletableFuture<ReadIndex> readIndex(Confirmation follower, Deadline deadline) {
        if (!node.isLeader(false)) {
            return CompletableFuture.failedFuture(FailureException.noLeader("this node does not lead"));
        }
        ReadIndex confirmed = confirmations.answer(follower);
        metrics.asked(confirmed != null);
        return confirmed != null
                ? CompletableFuture.completedFuture(confirmed)
                : readBarrier(deadline, Runnable::run)
                        .thenApply(done -> new ReadIndex(store.appliedIndex(), ReadIndex.UNKNOWN));
    }

    /** This node's instance and term, as a follower sends them. */
    public Confirmation confirmation() {
        return confirmations.own();
    }

    /** See {@link ReplicatedLog#revisionReached}. */
    public CompletableFuture<Void> revisionReached(long revision, Deadline deadline) {
        return progress.revisions().awaitUntil(deadline, revision);
    }

    /**
     * See {@link ReplicatedLog#loggedRevision}. A leader has applied what it has acknowledged. A follower learns later that
     * its last entries are committed, so it asks. Another leader may put other entries in their place.
     */
    public CompletableFuture<Long> loggedRevision(Deadline deadline, Executor thread) {
        long term = confirmations.own().term();
        long last = lastSynced.getAsLong();
        if (node.isLeader(false) || progress.hasApplied(last)) {
            return CompletableFuture.completedFuture(store.revision());
        }
        return readBarrier(deadline, thread)
                .thenCompose(confirmed -> progress.indexes().awaitUntil(deadline, last))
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
}

package io.trivet.server.service;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.QueueTimeout;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.config.Settings;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.ReplicatedLog;
import io.trivet.server.raft.admin.ClusterAdmin;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.takeover.Takeovers;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.StoreFigures;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports the state of the cluster and of this node, changes the membership, and transfers leadership. Thread-safe; no
 * method blocks.
 */
public final class ClusterService {

    /**
     * Whether this node can serve.
     *
     * @param reason one human-readable line
     */
    public record Health(boolean ok, String reason) {}

    private final Scheduler scheduler;
    private final NodeConfig config;
    private final ReplicatedLog log;
    private final ClusterAdmin cluster;
    private final Takeovers takeovers;
    private final Executor workers;
    private final Store store;
    private final Supplier<String> hang;

    /** Guarded by this. */
    private @Nullable CompletableFuture<Boolean> space;

    private long spaceCheckedAt;
    private volatile boolean stopping;

    /** @param hang describes the operation that hangs on this node's disk; empty when none does */
    public ClusterService(
            Scheduler scheduler,
            NodeConfig config,
            ReplicatedLog log,
            ClusterAdmin cluster,
            Takeovers takeovers,
            Executor workers,
            Store store,
            Supplier<String> hang) {
        this.scheduler = scheduler;
        this.config = config;
        this.log = log;
        this.cluster = cluster;
        this.takeovers = takeovers;
        this.workers = workers;
        this.store = store;
        this.hang = hang;
    }

    public String clusterId() {
        return config.clusterId();
    }

    /** See {@link ClusterAdmin#trySettle}. */
    public boolean trySettle() {
        return cluster.trySettle();
    }

    public String nodeId() {
        return config.nodeId();
    }

    /** The latest Raft term in which this node has seen a leader; 0 before the first. */
    public long term() {
        return cluster.term();
    }

    /** Whether this node believes that it is the leader. */
    public boolean isLeader() {
        return nodeId().equals(cluster.leader());
    }

    /** This node's own status. */
    public MemberStatus own() {
        return cluster.own();
    }

    /** The approximate size of this node's store. */
    public long storeBytes() {
        StoreFigures figures = store.figures();
        return figures.tableBytes() + figures.memoryTableBytes();
    }

    /** The members, as this node knows them. */
    public List<Member> members() {
        return cluster.members();
    }

    /** Whether a member votes, as far as this node knows. */
    public boolean hasVote(Member member) {
        return cluster.hasVote(member);
    }

    /** Collects the status of all members. Takes half a second at most, and never fails. */
    public CompletableFuture<ClusterStatus> status() {
        return onWorker(cluster.status());
    }

    /** See {@link ClusterAdmin#mayLack}. */
    public List<String> mayLack(long index) {
        return cluster.mayLack(index);
    }

    /**
     * Whether all reachable members have disk space. The result is cached for a second, as probes need no token. Never
     * fails.
     */
    public synchronized CompletableFuture<Boolean> hasSpace() {
        if (space == null || scheduler.nanoTime() - spaceCheckedAt > TimeUnit.SECONDS.toNanos(1)) {
            spaceCheckedAt = scheduler.nanoTime();
            space = status().thenApply(all -> all.members().stream()
                    .allMatch(member -> member.status().shortage().isEmpty()));
        }
        return space;
    }

    /** Whether this node votes. */
    public Health vote() {
        boolean lacksVote = members().stream().anyMatch(member -> member.id().equals(nodeId()) && !hasVote(member));
        return new Health(!lacksVote, lacksVote ? "this node is a learner" : "");
    }

    /** Whether the store has received the cluster's data since this node became a member. The data may be stale. */
    public boolean hasData() {
        return cluster.hasData() || log.staleness() != null;
    }

    /** Completes when this node {@link #hasData}. Waits only for as long as the first election of a new cluster may take. */
    public CompletableFuture<Void> awaitData(Executor thread) {
        return log.readBarrier(Deadline.after(config.raft().electionTimeout(), scheduler), thread)
                .exceptionally(failure -> {
                    if (hasData()) {
                        return null;
                    }
                    throw FailureException.unavailable(
                            Failure.Cause.STARTING,
                            "this node does not have the cluster's data yet; it is "
                                    + readiness().reason());
                });
    }

    /**
     * Makes a member the leader, and completes when the cluster has its new leader.
     *
     * @param token the client's token, here and in membership changes; null if it has none
     */
    public CompletableFuture<Void> transferLeadership(String to, @Nullable TokenVersion token, Duration timeout) {
        if (!cluster.hasMember(to)) {
            return CompletableFuture.failedFuture(
                    new FailureException(new Failure.Invalid("unknown_member", "no member has the id " + to)));
        }
        return onWorker(cluster.router().transferLeadership(to, token, Deadline.after(timeout, scheduler)));
    }

    /**
     * Adds a member, and completes when the cluster expects it. It does not vote before it runs and has caught up, and never if
     * it is an observer.
     */
    public CompletableFuture<Void> addMember(
            String id,
            String raftAddress,
            String httpAddress,
            boolean observer,
            @Nullable TokenVersion token,
            Duration timeout) {
        Member member;
        try {
            member = Settings.member(id, raftAddress, httpAddress);
        } catch (IllegalArgumentException e) {
            return invalid(e);
        }
        return onWorker(cluster.router().addMember(member, observer, token, Deadline.after(timeout, scheduler)));
    }

    /** Changes the HTTP address that a member advertises to clients. */
    public CompletableFuture<Void> updateMember(
            String id, String httpAddress, @Nullable TokenVersion token, Duration timeout) {
        NodeConfig.Address http;
        try {
            http = Settings.memberHttp(httpAddress);
        } catch (IllegalArgumentException e) {
            return invalid(e);
        }
        return onWorker(cluster.router().updateMember(id, http, token, Deadline.after(timeout, scheduler)));
    }

    private static CompletableFuture<Void> invalid(IllegalArgumentException why) {
        return CompletableFuture.failedFuture(
                new FailureException(new Failure.Invalid("invalid_member", String.valueOf(why.getMessage()))));
    }

    /** Makes a member an observer or a voter, and completes when the change has taken effect. */
    public CompletableFuture<Void> observe(
            String id, boolean observes, @Nullable TokenVersion token, Duration timeout) {
        return onWorker(cluster.router().observe(id, observes, token, Deadline.after(timeout, scheduler)));
    }

    /** Removes a member permanently, and completes when it no longer votes. */
    public CompletableFuture<Void> removeMember(String id, @Nullable TokenVersion token, Duration timeout) {
        return onWorker(cluster.router().removeMember(id, token, Deadline.after(timeout, scheduler)));
    }

    /**
     * Starts a check in which every member reads its files and compares its replica. Completes with the check's log
     * index once it has started.
     */
    public CompletableFuture<Long> check(Duration timeout, QueueTimeout queueTimeout) {
        return onWorker(log.propose(
                        new Write(new Command.Check(true)),
                        Deadline.after(timeout, queueTimeout, scheduler),
                        Runnable::run))
                .thenApply(outcome -> ((Outcome.Checked) outcome).index());
    }

    /** The cluster incarnation, which a takeover may have started. */
    public Incarnation incarnation() {
        return takeovers.incarnation();
    }

    /** See {@link Takeovers#plan}. */
    public CompletableFuture<Incarnation> planTakeover(@Nullable TokenVersion token) {
        return onWorker(takeovers.plan(token));
    }

    /** See {@link Takeovers#takeOver}. */
    public CompletableFuture<Incarnation> takeOver(Set<String> lost, @Nullable TokenVersion token) {
        return onWorker(takeovers.takeOver(lost, token));
    }

    /** Moves completion to a worker, because the cluster's futures complete on threads that must not block. */
    private <T> CompletableFuture<T> onWorker(CompletableFuture<T> operation) {
        return operation.whenCompleteAsync((result, failure) -> {}, workers);
    }

    /** From now on this node reports that it is not ready, so that load balancers choose another. */
    public void announceStop() {
        stopping = true;
    }

    /** Whether this node serves stale reads, for which it needs no other member. */
    public Health localReadiness() {
        return stopping ? new Health(false, "not ready: shutting down") : new Health(true, "ready");
    }

    /** Healthy unless this node's data is known to be corrupt, or to differ from the other replicas. */
    public Health integrity() {
        return own().isSuspect()
                ? new Health(false, "not ready: its data is damaged or differs")
                : new Health(true, "ready");
    }

    /**
     * Whether this node serves linearizable reads right now: its last confirmed read-index round is no older than the
     * probe's period allows, and its disk does not hang. Reads wait for a long entry that advances, so its time does not count.
     */
    public Health readiness() {
        if (stopping) {
            return new Health(false, "not ready: shutting down");
        }
        String hangs = hang.get();
        if (!hangs.isEmpty()) { // reads are still confirmed during a hang, unless there are writes
            return new Health(false, "not ready: " + hangs);
        }
        Duration silence = log.timeWithoutContact();
        Duration allowed = config.raft().maxStalenessForReadiness();
        if (silence != null && silence.compareTo(allowed) <= 0) {
            return new Health(true, "ready");
        }
        MemberStatus own = own();
        if (!own.fault().isEmpty()) {
            return new Health(false, "not ready: " + own.fault());
        } else if (own.loading().totalBytes() > 0) {
            return new Health(false, "not ready: loading its data, " + own.loading());
        }
        String leader = cluster.leader();
        if (leader == null) {
            String troubles = cluster.troubles();
            return new Health(false, "not ready: no leader is known" + (troubles.isEmpty() ? "" : "; " + troubles));
        }
        return new Health(false, "not ready: " + whyUnconfirmed(nodeId(), leader, log.staleness(), own.appliedIndex()));
    }

    /** @param staleness the age of the node's last confirmed read; null if it has had none */
    static String whyUnconfirmed(String node, String leader, @Nullable Duration staleness, long appliedIndex) {
        if (staleness != null) {
            return leader + " has not confirmed a read for " + staleness.toMillis() + " ms";
        }
        return "catching up with " + (leader.equals(node) ? "its own log" : leader) + ", at log index " + appliedIndex;
    }
}

package io.trivet.server.raft.health;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.Installation;
import io.trivet.server.directory.Corruption;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.storage.DiskHealth;
import io.trivet.server.raft.storage.FatalErrorHandler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node with a failing disk from stalling the cluster. A leader applies nothing that its own log has not synced,
 * and acknowledges nothing that its own store has not applied. So all writes would wait for its disk, while the
 * followers still get its heartbeats and start no election. The leader hands over:
 *
 * <ul>
 *   <li>when its log has not synced what a quorum has, for an election timeout and ten times as long as it usually takes,
 *   <li>when its store has been in one call for two election timeouts, and another voter has applied more,
 *   <li>when its syncs have been slow for five seconds, and those of a quorum are ten times as fast,
 *   <li>when its data is corrupt. Such a node exits once the others commit entries without it: its repair may take
 *       long, or fail.
 * </ul>
 *
 * <p>Has a thread of its own, which never waits for the disk.
 */
final class DiskMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(DiskMonitor.class);

    static final Duration INTERVAL = Duration.ofMillis(50);

    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);
    private static final long SLOW_FOR_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long BETWEEN_SLOW_HANDOVERS_NANOS =
            Duration.ofMinutes(1).toNanos();

    /**
     * How long the other voters must have been a quorum before a corrupt node exits. One of them may have decided to
     * exit just before, based on a response that was half a second old, and it keeps responding for another half
     * second.
     */
    private static final long DISPENSABLE_FOR_NANOS = Duration.ofSeconds(2).toNanos();

    /** The cluster, as far as this class needs it. Nothing blocks. */
    interface Cluster {

        boolean isLeader();

        /** For how many nanoseconds this node's log has been writing entries that a quorum has synced meanwhile. */
        long heldUpNanos();

        /** Asks the voters for their status. Completes within about half a second. */
        CompletableFuture<Voters> ask();

        /**
         * Hands over the leadership.
         *
         * @param to null for the best voter that responds
         * @param timeout how long the entries in flight may take
         */
        void handOver(@Nullable MemberView to, Duration timeout);
    }

    /**
     * The state of the voters.
     *
     * @param own this node's status
     * @param healthy the other voters that can acknowledge entries, and are not corrupt
     * @param responding how many other voters respond
     * @param waiting the voters that can acknowledge entries but are corrupt too; they exit only after this node, as
     *     their ids are greater
     * @param quorum the size of a quorum
     */
    record Voters(MemberStatus own, List<MemberView> healthy, int responding, List<MemberView> waiting, int quorum) {}

    /**
     * Since when the others have been a quorum without this node.
     *
     * @param committedIndex this node's commit index at that time; the others show that they acknowledge entries by
     *     reaching it
     */
    private record Dispensable(long since, long committedIndex) {}

    private final Scheduler scheduler;
    private final Cluster cluster;
    private final DiskHealth health;
    private final FatalErrorHandler fatal;
    private final Duration timeout;
    private final boolean repairs;
    private final Duration pause;
    private final Executor thread;
    private long triedAt;
    private long quickAt;
    private long syncs;
    private long syncedAt;
    private long slowHandoverAt;
    private boolean hangs;
    private @Nullable Dispensable dispensable;
    private boolean hasLoggedStay;

    /**
     * @param timeout the election timeout
     * @param repairs whether this node repairs itself at its next start
     * @param thread runs {@link #check}
     */
    DiskMonitor(
            Scheduler scheduler,
            Cluster cluster,
            DiskHealth health,
            FatalErrorHandler fatal,
            Duration timeout,
            boolean repairs,
            Executor thread) {
        this.scheduler = scheduler;
        this.cluster = cluster;
        this.health = health;
        this.fatal = fatal;
        this.timeout = timeout;
        this.repairs = repairs;
        this.pause = Collections.min(List.of(timeout, LONGEST_PAUSE));
        this.thread = thread;
        this.quickAt = scheduler.nanoTime();
        this.syncedAt = quickAt;
        this.triedAt = quickAt - timeout.toNanos();
        this.slowHandoverAt = quickAt - BETWEEN_SLOW_HANDOVERS_NANOS;
    }

    /**
     * Checks the disk, and returns the delay until the next check. That is longer for an idle disk, which cannot reach
     * the hang threshold sooner.
     */
    Duration check() {
        long now = scheduler.nanoTime();
        if (health.syncTime().compareTo(DiskHealth.SLOW_SYNC) <= 0) {
            quickAt = now;
        }
        if (health.syncs() != syncs) {
            syncs = health.syncs();
            syncedAt = now;
        }
        if (now - triedAt >= pause.toNanos() && act(now)) {
            triedAt = now;
        }
        logHang();
        boolean isBusy = health.log().isRunning() || health.apply().isRunning();
        return isBusy ? INTERVAL : pause;
    }

    /** Returns whether anything was tried. */
    private boolean act(long now) {
        Corruption corruption = health.corruption();
        long heldUp = cluster.heldUpNanos();
        if (isHang(heldUp) && cluster.isLeader()) {
            cluster.handOver(null, Duration.ZERO); // the entries in flight wait for this disk
            LOG.warn(
                    "this node's disk has synced nothing for {} ms, while others did: another is to lead",
                    TimeUnit.NANOSECONDS.toMillis(heldUp));
        } else if (isStoreStuck() && cluster.isLeader()) {
            cluster.ask().thenAcceptAsync(this::leaveStuck, thread);
        } else if (corruption != null) {
            cluster.ask().thenAcceptAsync(voters -> leaveCorrupt(voters, now, corruption), thread);
        } else if (isSlow(now) && cluster.isLeader()) {
            cluster.ask().thenAcceptAsync(this::leaveSlow, thread);
        } else {
            return false;
        }
        return true;
    }

    /**
     * Whether the log is held up for long enough to hand over. Where all disks are slow, the others often finish first.
     * An election would then only add an outage, as votes are synced too.
     */
    private boolean isHang(long heldUpNanos) {
        return heldUpNanos > timeout.toNanos() && DiskHealth.isSlow(Duration.ofNanos(heldUpNanos), health.syncTime());
    }

    private boolean isStoreStuck() {
        return health.apply().nanos() > 2 * timeout.toNanos();
    }

    /**
     * Hands over if this node's store is stuck and behind the others: an entry that is merely slow is slow on all
     * members. No response may arrive at all if this node's I/O threads wait for the store too.
     */
    private void leaveStuck(Voters voters) {
        MemberView best = best(voters.healthy());
        boolean isBehind = best == null
                ? voters.responding() == 0 && voters.quorum() > 1
                : best.status().appliedIndex() > voters.own().appliedIndex();
        if (isBehind && isStoreStuck()) {
            cluster.handOver(best, Duration.ZERO);
            LOG.warn(
                    "this node's store has applied nothing for {} ms: another is to lead",
                    TimeUnit.NANOSECONDS.toMillis(health.apply().nanos()));
        }
    }

    private void leaveCorrupt(Voters voters, long askedAt, Corruption corruption) {
        boolean getsHelp = repairs && !voters.healthy().isEmpty();
        List<MemberView> staying = new ArrayList<>(voters.healthy());
        if (getsHelp) {
            staying.addAll(voters.waiting());
        }
        boolean mayExit = isDispensable(staying, voters, askedAt);
        MemberView best = best(voters.healthy());
        if (best != null && cluster.isLeader()) {
            cluster.handOver(best, timeout);
        } else if (mayExit && getsHelp) {
            fatal.halt(
                    "this node's data is damaged; start it again, and it repairs itself: " + corruption.detail(), null);
        } else if (mayExit) {
            fatal.halt(
                    "this node's data is damaged, and storage.repair is off, so turn it on or replace the node: "
                            + corruption.detail(),
                    null);
        } else if (dispensable == null && !hasLoggedStay) {
            hasLoggedStay = true;
            LOG.warn(
                    "this node runs on with damaged data, as the others are no quorum without it; see {}",
                    Installation.file("docs/repair.md"));
        }
    }

    /**
     * Whether the cluster can do without this node. Must be called with each probe, as the others have to be a quorum
     * in every one.
     */
    private boolean isDispensable(List<MemberView> staying, Voters voters, long askedAt) {
        if (staying.size() < voters.quorum()) {
            dispensable = null;
            return false;
        } else if (dispensable == null) {
            dispensable = new Dispensable(scheduler.nanoTime(), voters.own().committedIndex());
        }
        long index = dispensable.committedIndex();
        return askedAt - dispensable.since() >= DISPENSABLE_FOR_NANOS
                && staying.stream()
                                .filter(voter -> voter.status().hasCaughtUpTo(index))
                                .count()
                        >= voters.quorum();
    }

    /**
     * Whether recent syncs have been slow. A median that has not changed for lack of writes says nothing about the
     * disk's current state.
     */
    private boolean isSlow(long now) {
        return syncedAt - quickAt >= SLOW_FOR_NANOS
                && now - syncedAt < SLOW_FOR_NANOS
                && now - slowHandoverAt >= BETWEEN_SLOW_HANDOVERS_NANOS;
    }

    /**
     * Hands over if a quorum has much faster disks. With fewer fast voters, each write would still wait for a slow one.
     */
    private void leaveSlow(Voters voters) {
        Duration own = voters.own().syncTime();
        List<MemberView> quick = voters.healthy().stream()
                .filter(voter -> !voter.status().syncTime().isZero())
                .filter(voter -> DiskHealth.isSlow(own, voter.status().syncTime()))
                .toList();
        if (quick.size() >= voters.quorum()) {
            slowHandoverAt = scheduler.nanoTime();
            cluster.handOver(best(quick), timeout.multipliedBy(2));
            LOG.warn(
                    "this node's disk takes {} ms for a sync, {} times as long as the others' or more: another is to lead",
                    own.toMillis(),
                    DiskHealth.SLOWER);
        }
    }

    private static @Nullable MemberView best(List<MemberView> voters) {
        return voters.stream()
                .max(Comparator.comparingLong(voter -> voter.status().appliedIndex()))
                .orElse(null);
    }

    private void logHang() {
        String hang = health.hang();
        if (hangs == hang.isEmpty()) {
            hangs = !hangs;
            LOG.warn("{}", hangs ? "this node cannot serve: " + hang : "this node's disk works again");
        }
    }
}

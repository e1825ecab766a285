package io.trivet.server.raft.membership;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import io.trivet.server.concurrent.Scheduler;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/**
 * A copy of what JRaft's node knows, for threads that must not wait. To read it, JRaft takes a lock that it also holds
 * while it connects to members that do not answer, and while it writes its vote. So a caller that finds the copy too old
 * updates it only if the lock is free. The copy may be outdated; JRaft checks again when it is asked to do something.
 *
 * <p>Thread-safe; nothing blocks.
 */
public final class CachedRaftState {
    /** In a node, writes may go to a leader that was replaced for as long, and reads ask it. */
    public static final Duration MAX_AGE = Duration.ofMillis(10);

    private final Scheduler scheduler;
    private final Node node;
    private final Lock lock;
    private final long maxAgeNanos;
    private volatile @Nullable PeerId leader;
    private volatile long appliedIndex;
    private volatile long committedIndex;
    private volatile long updatedAt;

    /**
     * @param lock the one that JRaft takes to read the node's state
     * @param maxAge of the copy, for a caller that can update it
     */
    public CachedRaftState(Scheduler scheduler, Node node, Lock lock, Duration maxAge) {
        this.scheduler = scheduler;
        this.node = node;
        this.lock = lock;
        this.maxAgeNanos = maxAge.toNanos();
        this.updatedAt = scheduler.nanoTime() - maxAgeNanos;
    }

    private void updateIfOld() {
        if (scheduler.nanoTime() - updatedAt >= maxAgeNanos && lock.tryLock()) {
            try {
                update();
            } finally {
                lock.unlock();
            }
        }
    }

    /** Called with the lock, or the copy of a slower thread could replace a newer one. */
    private void update() {
        updatedAt = scheduler.nanoTime();
        try {
            leader = node.getLeaderId();
            appliedIndex = node.getLastAppliedLogIndex();
            committedIndex = node.getLastCommittedIndex();
        } catch (IllegalStateException e) {
            leader = null; // JRaft has failed or is stopping, which is logged elsewhere
        }
    }

    /** The leader; null when none is known. */
    public @Nullable PeerId leader() {
        PeerId self = node.getNodeId().getPeerId();
        boolean leads = node.isLeader(false);
        updateIfOld();
        PeerId known = leader;
        if (leads) {
            return self;
        }
        return self.equals(known) ? null : known;
    }

    /** The last applied log index, counting Raft's own entries too. */
    public long appliedIndex() {
        updateIfOld();
        return appliedIndex;
    }

    /** The last log index known to be committed. */
    public long committedIndex() {
        updateIfOld();
        return committedIndex;
    }
}

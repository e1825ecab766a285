package io.trivet.server.raft.leader;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.node.RaftNode;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A copy of the node's {@link RaftNode.State}, for threads that must not wait for Raft's lock. A caller that finds the copy too old updates
 * it only if the lock is free. The copy may be outdated; Raft checks again when it is asked to do something.
 *
 * <p>Thread-safe; nothing blocks.
 */
public final class CachedRaftState {
    /**
     * The maximum age of the copy in a node. For this long, writes and reads may still go to a leader that was
     * replaced.
     */
    public static final Duration MAX_AGE = Duration.ofMillis(10);

    private final Scheduler scheduler;
    private final RaftNode node;
    private final long maxAgeNanos;
    private volatile RaftNode.State state = new RaftNode.State(null, 0, 0);
    private volatile long updatedAt;

    /** @param maxAge the age at which a caller tries to update the copy */
    public CachedRaftState(Scheduler scheduler, RaftNode node, Duration maxAge) {
        this.scheduler = scheduler;
        this.node = node;
        this.maxAgeNanos = maxAge.toNanos();
        this.updatedAt = scheduler.nanoTime() - maxAgeNanos;
    }

    private RaftNode.State state() {
        if (scheduler.nanoTime() - updatedAt >= maxAgeNanos) {
            node.tryRead(this::update);
        }
        return state;
    }

    /** Must be called with Raft's lock held, or a slower thread's copy could replace a newer one. */
    private void update(RaftNode.@Nullable State now) {
        updatedAt = scheduler.nanoTime();
        RaftNode.State before = state;
        state = now == null ? new RaftNode.State(null, before.appliedIndex(), before.committedIndex()) : now;
    }

    /** The leader; null when none is known. */
    public @Nullable Address leader() {
        boolean leads = node.isLeader();
        Address known = state().leader();
        if (leads) {
            return node.self();
        }
        return node.self().equals(known) ? null : known;
    }

    /** The last applied log index, counting Raft's own entries too. */
    public long appliedIndex() {
        return state().appliedIndex();
    }

    /** The last log index known to be committed. */
    public long committedIndex() {
        return state().committedIndex();
    }
}

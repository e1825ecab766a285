package io.trivet.server.raft.storage;

import io.trivet.server.raft.pace.Pace;
import io.trivet.server.raft.peer.ReadIndex;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Raises a follower's commit index to the read index that its leader has sent. Otherwise a JRaft follower learns it
 * only from the next entries or the next heartbeat, and reads would wait for that.
 *
 * <p>A read index comes with the term of the entry at that index. If two logs have an entry with the same index and
 * term, all entries before it are the same too (Ongaro's dissertation, 3.5), so they are committed. While the entry has
 * not arrived yet, or is not on disk, the commit index stays where it is: nothing is applied that this node could still
 * lose.
 *
 * <p>Thread-safe. Called by the one thread that appends to the log, and by the threads that receive responses.
 */
public final class CommitIndexAdvancer {
    private static final long NEVER = -1;
    private static final Synced NOTHING = new Synced(Long.MAX_VALUE, NEVER, NEVER);

    /** The entries on disk that are of the newest term and were appended since the start. */
    private record Synced(long first, long last, long term) {

        boolean has(ReadIndex entry) {
            return entry.term() == term && first <= entry.index() && entry.index() <= last;
        }
    }

    /** The last read indexes whose entries were not on disk yet, as many as rounds may wait for. Guarded by this. */
    private final Deque<ReadIndex> pending = new ArrayDeque<>();

    private volatile Synced synced = NOTHING;
    private volatile @Nullable LongConsumer raiseCommitIndex;

    /** Called once JRaft's node runs and its commit index can be raised. */
    public void started(LongConsumer raise) {
        raiseCommitIndex = raise;
    }

    /**
     * Called when the next entries of the log are on disk. Those from {@code first} to {@code last} are the ones of the
     * newest term.
     */
    void synced(long first, long last, long term) {
        Synced before = synced;
        synced = new Synced(term == before.term() ? before.first() : first, last, term);
        commit();
    }

    /** The last entry that was appended since the start, and is on disk; -1 for none. */
    public long lastSynced() {
        return synced.last();
    }

    /** Called when entries at the end of the log were removed. */
    void truncated() {
        synced = NOTHING;
    }

    /** Called when the leader has sent a read index. */
    public void committed(ReadIndex readIndex) {
        synchronized (this) {
            if (!readIndex.equals(pending.peekLast())) {
                pending.addLast(readIndex);
            }
            if (pending.size() > Pace.MAX_IN_FLIGHT) {
                pending.removeFirst();
            }
        }
        commit();
    }

    private void commit() {
        LongConsumer raise = raiseCommitIndex;
        long index = takeSynced();
        if (raise != null && index != NEVER) {
            raise.accept(index);
        }
    }

    /** Removes the read indexes whose entries are on disk, and returns the greatest; {@link #NEVER} if there is none. */
    private synchronized long takeSynced() {
        Synced onDisk = synced;
        long greatest = NEVER;
        for (ReadIndex entry : pending) {
            greatest = onDisk.has(entry) ? Math.max(greatest, entry.index()) : greatest;
        }
        pending.removeIf(onDisk::has);
        return greatest;
    }
}

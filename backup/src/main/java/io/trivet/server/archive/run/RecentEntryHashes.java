package io.trivet.server.archive.run;

import io.trivet.server.archive.Stamp;
import org.jspecify.annotations.Nullable;

/**
 * Hashes of the cluster's recent entries. They distinguish a second archiver's objects from those of a copy of the
 * cluster. Thread-safe.
 */
final class RecentEntryHashes {
    /** Enough entries for several minutes of the heaviest load, in 4 MiB. */
    private static final int SIZE = 1 << 20;

    private static final int UNKNOWN = 0;
    private static final int RAFT_INTERNAL = 2;

    /** A ring buffer, by log index. The hash of a stamp is odd, so it never equals one of the two constants above. */
    private final int[] hashes = new int[SIZE];

    private long first = Long.MAX_VALUE;
    private long last = -1;
    private long confirmedAt;
    private boolean isConfirmed;
    private boolean isForked;

    /** The furthest end of a listed object that the follower has yet to reach. */
    private @Nullable Stamp awaited;

    private long awaitedSince;

    /** Records the next entry that has writes. */
    void add(Stamp stamp) {
        advance(stamp, RAFT_INTERNAL);
    }

    void skipTo(Stamp stamp) {
        advance(stamp, UNKNOWN);
    }

    private synchronized void advance(Stamp stamp, int between) {
        first = Math.min(first, stamp.index());
        for (last = Math.max(last, stamp.index() - SIZE); last < stamp.index(); ) {
            last++;
            hashes[Math.floorMod(last, SIZE)] = last == stamp.index() ? hash(stamp) : between;
        }
    }

    private static int hash(Stamp stamp) {
        return Long.hashCode(stamp.wallMillis() + (stamp.term() << 24)) * 2 + 1;
    }

    /** Whether the cluster is proved to have another entry at that index. */
    synchronized boolean contradicts(Stamp stamp) {
        int hash = hashes[Math.floorMod(stamp.index(), SIZE)];
        return stamp.index() <= last && stamp.index() > last - SIZE && hash != UNKNOWN && hash != hash(stamp);
    }

    /** Whether the cluster is proved to have this entry. */
    synchronized boolean has(Stamp stamp) {
        return holds(stamp.index(), hash(stamp));
    }

    private boolean holds(long index, int hash) {
        return index <= last && index > last - SIZE && hashes[Math.floorMod(index, SIZE)] == hash;
    }

    /** Whether the entry at an index was compacted before the follower could read it. */
    synchronized boolean hasMissed(long index) {
        return index > first && holds(index, UNKNOWN);
    }

    /** Notes that another archiver has recorded a fork of the timeline. */
    synchronized void forked() {
        isForked = true;
    }

    /** Notes that a listed object of the timeline ends with this entry. */
    synchronized void listed(Stamp end, long nanoTime) {
        isForked |= contradicts(end);
        if (end.index() > (awaited == null ? last : awaited.index())) {
            awaited = end;
            awaitedSince = nanoTime;
        }
    }

    /** Notes that a quorum had the recorded entries at this moment, and later ones too if {@code hasMore}. */
    synchronized void confirmed(long nanoTime, boolean hasMore) {
        isConfirmed = true;
        confirmedAt = nanoTime;
        if (awaited != null && !hasMore && nanoTime - awaitedSince > 0) {
            isForked |= awaited.index() > last || contradicts(awaited);
            awaited = null;
        }
    }

    /** Whether the cluster has ever continued the timeline in this session. */
    synchronized boolean wasConfirmed() {
        return isConfirmed;
    }

    synchronized boolean isConfirmedSince(long nanoTime) {
        return isConfirmed && !isForked && confirmedAt - nanoTime >= 0;
    }

    /** Whether the timeline has an entry that the cluster lacks, or a recorded fork. */
    synchronized boolean isForked() {
        return isForked;
    }
}

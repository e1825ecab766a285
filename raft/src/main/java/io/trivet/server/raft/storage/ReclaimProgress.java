package io.trivet.server.raft.storage;

import java.time.Duration;

/**
 * Notices that a node stays beyond its limits although it has space to reclaim, for example because a backup holds on to that.
 * One thread at a time.
 */
final class ReclaimProgress {
    /** Half of the default {@code limits.max_timeout}, so that the writes that wait still learn the reason. */
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Less than this may come and go with the log and the store's bookkeeping. */
    private static final long MIN_GAIN_BYTES = 256 << 10;

    private long gainedAt;

    /** The least room since {@link #gainedAt}. */
    private long leastBytes;

    ReclaimProgress(long now) {
        gainedAt = now;
    }

    /** Records the room for large writes, and returns whether there was none, nor any gain, for the {@link #TIMEOUT}. */
    boolean hasStalled(long roomBytes, long now) {
        if (roomBytes >= 0 || leastBytes >= 0 || roomBytes - leastBytes >= MIN_GAIN_BYTES) {
            gainedAt = now;
            leastBytes = roomBytes;
        }
        leastBytes = Math.min(leastBytes, roomBytes);
        return now - gainedAt >= TIMEOUT.toNanos();
    }
}

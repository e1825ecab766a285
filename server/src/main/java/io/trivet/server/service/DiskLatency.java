package io.trivet.server.service;

/**
 * Decides whether look-ups that may have to read a file are quick. They are quick while the files are in the page cache
 * or the disk is fast; handing them to another thread then costs more than it saves. One or two look-ups that wait for
 * a slow disk are enough to rule that out, and a look-up affects the moving average for about the next {@value #READS}.
 * Thread-safe; concurrent samples may be lost.
 *
 * <p>A disk that hangs blocks the reading thread. It also blocks the log, which is on the same disk.
 */
final class DiskLatency {
    /** The highest average that counts as quick. Load alone raises the average to about 50,000. */
    private static final long QUICK_NANOS = 200_000;

    private static final int READS = 64;

    private volatile long averageNanos;

    boolean isQuick() {
        return averageNanos <= QUICK_NANOS;
    }

    /** Counts a look-up that may have read a file. */
    void record(long nanos) {
        long average = averageNanos;
        averageNanos = average + (Math.min(nanos, READS * QUICK_NANOS) - average) / READS;
    }
}

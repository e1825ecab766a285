package io.trivet.server.raft.check;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Makes a check yield to clients. The pause after each step grows with the store's load, up to a limit, so a check always finishes. Used by
 * one thread.
 */
final class CheckPace {
    /** For every this many reads and writes per second, the pause grows by the duration of one step. */
    private static final double OPERATIONS_PER_SECOND = 10;
    /** A check may always use 1/PARTS_OF_MACHINE of all cores, and a tenth of a single one. */
    private static final double PARTS_OF_MACHINE = 20;
    /** Caps the pause: a step may have taken long only because the disk or the process was stalled. */
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);

    /** @param operations counts the store's reads and writes */
    record Load(LongSupplier operations, LongSupplier storeBytes, BooleanSupplier isSpaceTight) {}

    private final LongSupplier nanoTime;
    private final Load load;
    private final long maxStoreBytes;
    private final double maxFactor;
    private long countedAt;
    private long counted;

    CheckPace(LongSupplier nanoTime, Load load, int cores) {
        this.nanoTime = nanoTime;
        this.load = load;
        this.maxStoreBytes = load.storeBytes().getAsLong() / 4 * 5;
        this.maxFactor = PARTS_OF_MACHINE / Math.max(2, cores) - 1;
        this.countedAt = nanoTime.getAsLong();
        this.counted = load.operations().getAsLong();
    }

    /**
     * The pause after a step of the digest. A running digest keeps deleted data on disk, so it does not yield while
     * space is tight, or once the store has grown by a quarter.
     */
    Duration pauseAfterDigesting(long stepNanos) {
        Duration pause = pauseAfter(stepNanos);
        return load.isSpaceTight().getAsBoolean() || load.storeBytes().getAsLong() > maxStoreBytes
                ? Duration.ZERO
                : pause;
    }

    /** The pause after a step that has just finished, based on the load since the previous step. */
    Duration pauseAfter(long stepNanos) {
        long now = nanoTime.getAsLong();
        long count = load.operations().getAsLong();
        double perSecond = 1e9 * (double) (count - counted) / (double) Math.max(1, now - countedAt);
        countedAt = now;
        counted = count;
        double factor = Math.max(0, Math.min(maxFactor, perSecond / OPERATIONS_PER_SECOND));
        return Duration.ofNanos(Math.min(LONGEST_PAUSE.toNanos(), Math.round(factor * (double) stepNanos)));
    }
}

package io.trivet.server.raft.pace;

/**
 * Whether most recent calls came right after another call, or right after a response. The first is a high rate. The
 * second is clients that call again as soon as they can: if their calls go one by one, each waits for the sync of
 * another's. In both cases a short wait gathers many calls. Not thread-safe.
 */
final class Pressure {
    /** About how many calls are remembered. A burst after a pause of the process should not count as pressure. */
    private static final int CALLS = 32;

    /** Calls at random times reach this share when their mean gap is a little shorter than that of close calls. */
    private static final double HIGH = 2.0 / 3;

    /** The moving average of the share of close calls. */
    private double share;

    private long lastEventAt;

    Pressure(long now) {
        this.lastEventAt = now;
    }

    /**
     * Records calls that arrive together.
     *
     * @param closeNanos the longest gap that counts as close
     */
    void arrived(int calls, long now, long closeNanos) {
        for (int call = 0; call < calls; call++) {
            share += ((now - lastEventAt <= closeNanos ? 1 : 0) - share) / CALLS;
            lastEventAt = now;
        }
    }

    void responded(long now) {
        lastEventAt = now;
    }

    boolean isHigh() {
        return share > HIGH;
    }
}

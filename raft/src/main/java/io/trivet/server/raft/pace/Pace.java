package io.trivet.server.raft.pace;

import io.trivet.server.concurrent.Scheduler;
import java.time.Duration;

/**
 * Decides when the next batch of calls may go, while earlier ones are in flight. <b>A call waits for an earlier one only
 * when the CPU or the disk is the limit.</b>
 *
 * <ul>
 *   <li>Without {@link Pressure} a batch goes at once.
 *   <li>Under pressure it waits for the work on the previous batch, and gathers calls meanwhile. The work is the last
 *       batch's latency without the network's round trips. If the work is the larger part, the batch waits for the
 *       response, as in Nagle's algorithm (RFC 896).
 *   <li>While responses are overdue, it waits for one. The other side has stalled, so sending gains nothing. If that is a
 *       leader that hangs, writes in flight get an unknown outcome, but those that wait go to the next leader.
 * </ul>
 *
 * <p>The owner's lock guards it.
 */
public final class Pace {
    /** The most batches in flight, apart from {@linkplain #maySendUrgent urgent} ones. */
    public static final int MAX_IN_FLIGHT = 64;

    /** Longer than a collection or a busy CPU delays a response, and far shorter than an election timeout or a TTL. */
    public static final Duration SLACK = Duration.ofMillis(50);

    /** About the CPU time that the members spend on a batch of any size. A shorter wait pays if a call joins. */
    private static final long BATCH_NANOS = 500_000;

    /** A wait of the latency divided by this number pays too, if it saves a call the wait for another sync. */
    private static final int CLOSE_DIVISOR = 12;

    /** The most batches per round trip under pressure. */
    public static final int PER_ROUND_TRIP = 16;

    /** What the batches become. */
    public enum Path {
        /** Log entries or read-index rounds. With two of them in flight, fewer calls would share the cost of each. */
        QUORUM(1, 1),

        /**
         * Messages to the leader, which then asks its quorum. With one message in flight, the leader would usually start an
         * entry while its response to the previous message is still in transit.
         */
        VIA_LEADER(2, 3);

        private final int roundTrips;

        /** How many batches may always be in flight. */
        private final int lanes;

        Path(int roundTrips, int lanes) {
            this.roundTrips = roundTrips;
            this.lanes = lanes;
        }
    }

    private final Scheduler clock;
    private final Path path;
    private final RoundTrip roundTrip;
    private final Alarm alarm;
    private final Pressure pressure;

    private int inFlight;
    private long sentAt;

    /** The latency of the last batch that got a response, in nanoseconds. */
    private long latency;

    /** The time of the last response, or of the first batch after an idle period if that is later. */
    private long silentSince;

    /** @param alarm wakes the owner when a batch that waits only for the time may go */
    public Pace(Scheduler clock, Path path, RoundTrip roundTrip, Alarm alarm) {
        this.clock = clock;
        this.path = path;
        this.roundTrip = roundTrip;
        this.alarm = alarm;
        this.pressure = new Pressure(clock.nanoTime());
    }

    /** Records calls that arrive together. */
    public void arrived(int calls) {
        pressure.arrived(calls, clock.nanoTime(), Math.max(BATCH_NANOS, latency / CLOSE_DIVISOR));
    }

    /**
     * Whether the next batch may go now. If not, the owner must ask again when a batch has ended, or the alarm wakes it.
     *
     * @param canGrow whether more calls could join the batch; if not, it has no reason to wait for them
     */
    public boolean maySend(boolean canGrow) {
        if (inFlight < path.lanes) {
            return true;
        } else if (inFlight >= MAX_IN_FLIGHT || isOverdue()) {
            return false;
        }
        return !canGrow || !pressure.isHigh() || (!takesTurns() && alarm.hasCome(sentAt + interval()));
    }

    /** Whether a batch may go that must not wait for a response. It still gathers calls for {@link #SLACK}. */
    public boolean maySendUrgent() {
        return alarm.hasCome(sentAt + SLACK.toNanos());
    }

    /** Whether batches wait for each other's responses. */
    public boolean takesTurns() {
        return pressure.isHigh() && interval() >= roundTrip.nanos();
    }

    /** Whether batches wait because no response has come for too long. */
    public boolean isOverdue() {
        return inFlight >= path.lanes && clock.nanoTime() - silentSince > 2 * latency + SLACK.toNanos();
    }

    /** The time between two batches under pressure. */
    private long interval() {
        long trip = roundTrip.nanos();
        long work = (latency - path.roundTrips * trip) / path.lanes;
        return Math.max(work, Math.max(BATCH_NANOS, trip / PER_ROUND_TRIP));
    }

    public void sent() {
        sentAt = clock.nanoTime();
        if (inFlight++ == 0) {
            silentSince = sentAt;
        }
    }

    /** Records the response to a batch, which took this long. */
    public void completed(long nanos) {
        inFlight--;
        latency = nanos;
        silentSince = clock.nanoTime();
        pressure.responded(silentSince);
    }

    /** Records that a batch has failed. */
    public void failed() {
        inFlight--;
    }

    public boolean isIdle() {
        return inFlight == 0;
    }
}

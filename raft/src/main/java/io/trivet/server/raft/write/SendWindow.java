package io.trivet.server.raft.write;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.pace.Alarm;
import io.trivet.server.raft.pace.Pace;
import io.trivet.server.raft.pace.RoundTrip;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the next batch may go to one leader: when its {@link Pace} and {@link #BYTES_IN_FLIGHT} allow it.
 *
 * <p>A renewal is urgent. Its entry must get a time before the lease expires, even while the disks stall, and its client
 * needs two renewals to complete within one TTL.
 *
 * <p>While entries take turns, the leader lingers after each. Clients usually write again as soon as they get a response;
 * without the pause they would always miss the batch with the writes that have been waiting. The pause ends once as many
 * writes wait as were in flight before, and at the latest after {@link #LINGER} of the time that the entry took. A lone
 * writer never waits.
 *
 * <p>Each new leader gets a new window, so that batches in flight to one that hangs hold nothing back. The lock of the
 * {@link WriteQueue} guards it.
 */
final class SendWindow {
    /** Limits the copies of large writes and outcomes: in messages, on the leader and in its log, which refuses all writes when its memory is full. */
    static final long BYTES_IN_FLIGHT = 4 << 20;

    /** The longest linger, as a fraction of the last entry's latency. With less, many writers miss the next batch. */
    private static final double LINGER = 0.6;

    /** Caps the linger: after a stall, the clients that were writing may have given up. */
    private static final long MAX_LINGER_NANOS = Duration.ofMillis(20).toNanos();

    /** The leader, or null while this node knows none. */
    final @Nullable Address leader;

    /** Whether the leader is this node. */
    final boolean isLocal;

    /** Why nothing is sent now: there is no leader, or it has just refused a batch. Otherwise null. */
    @Nullable FailureException closedBy;

    private final Scheduler clock;
    private final Alarm alarm;
    private final Pace pace;
    private long bytesInFlight;

    /** For how many writes the leader lingers, and until when. */
    private int expectedWrites;

    private long lingersUntil;

    /** @param alarm wakes the queue when the window opens by the time alone */
    SendWindow(@Nullable Address leader, boolean isLocal, Scheduler clock, RoundTrip roundTrip, Alarm alarm) {
        this.leader = leader;
        this.isLocal = isLocal;
        this.closedBy = leader == null ? FailureException.noLeader("the cluster has no leader now") : null;
        this.clock = clock;
        this.alarm = alarm;
        this.pace = new Pace(clock, isLocal ? Pace.Path.QUORUM : Pace.Path.VIA_LEADER, roundTrip, alarm);
    }

    void arrived(PendingWrite write) {
        pace.arrived(write.writes.size());
    }

    /** Whether the next batch of the waiting writes may be sent now. */
    boolean isOpenFor(Batch waiting) {
        boolean canGrow = waiting.canGrow();
        return !waiting.isEmpty()
                && closedBy == null
                && bytesInFlight < BYTES_IN_FLIGHT
                && (pace.maySend(canGrow) || (waiting.hasRenewal() && pace.maySendUrgent()))
                && (!canGrow || waiting.size() >= expectedWrites || alarm.hasCome(lingersUntil));
    }

    void sent(Batch batch) {
        pace.sent();
        bytesInFlight += batch.weight();
        expectedWrites = 0;
    }

    /** Records that a batch has its outcomes, and how long it took. */
    void completed(Batch batch, Batch waiting, long nanos) {
        pace.completed(nanos);
        bytesInFlight -= batch.weight();
        // An entry such as a compaction prompts no client to write again.
        boolean lingers = isLocal && pace.takesTurns() && batch.first().sharesEntry;
        expectedWrites = lingers ? batch.size() + waiting.size() : 0;
        lingersUntil = clock.nanoTime() + Math.min((long) (nanos * LINGER), MAX_LINGER_NANOS);
    }

    void failed(Batch batch) {
        pace.failed();
        bytesInFlight -= batch.weight();
        expectedWrites = 0;
    }
}

package io.trivet.server.raft.write;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.pace.Alarm;
import io.trivet.server.raft.pace.Pace;
import io.trivet.server.raft.pace.RoundTrip;
import io.trivet.statemachine.storage.ClusterTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the next {@link Flight} may go to one leader: when its {@link Pace} and {@link #BYTES_IN_FLIGHT} allow it.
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

    /** How many more batches may be in flight while a renewal waits: enough until a stall earns leases a grace period. */
    static final int RENEWAL_RESERVE = (int) (ClusterTime.MAX_SILENCE_MILLIS / Pace.SLACK.toMillis());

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
    private final List<Batch> inFlight = new ArrayList<>();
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

    /** Whether the waiting writes may be sent now. */
    boolean isOpenFor(Batch waiting) {
        boolean canGrow = !waiting.isFull();
        return !waiting.isEmpty()
                && closedBy == null
                && hasRoomFor(waiting)
                && (pace.maySend(canGrow) || (waiting.hasRenewal() && pace.maySendUrgent()))
                && (!canGrow || waiting.size() >= expectedWrites || alarm.hasCome(lingersUntil));
    }

    private boolean hasRoomFor(Batch waiting) {
        return inFlight.size() < Pace.MAX_IN_FLIGHT + (waiting.hasRenewal() ? RENEWAL_RESERVE : 0)
                && bytesInFlight < BYTES_IN_FLIGHT;
    }

    /** Takes all waiting writes for which there is room; only renewals while a response is overdue. The window must be open. */
    Flight take(Backlog backlog) {
        Flight flight = new Flight(this, clock.nanoTime());
        Batch waiting = backlog.waiting();
        boolean onlyRenewals = waiting.hasRenewal() && pace.isOverdue();
        while (hasRoomFor(waiting) && (onlyRenewals ? waiting.hasRenewal() : !waiting.isEmpty())) {
            Batch batch = onlyRenewals ? backlog.takeRenewals() : backlog.take();
            flight.batches.add(batch);
            inFlight.add(batch);
            bytesInFlight += batch.weight();
        }
        pace.sent();
        expectedWrites = 0;
        return flight;
    }

    /** The renewals of this node's clients that are in flight. */
    List<PendingWrite> renewalsInFlight() {
        List<PendingWrite> renewals = new ArrayList<>();
        inFlight.forEach(batch -> batch.forEach(renewals::add));
        renewals.removeIf(write -> write.mayBeAlive == null);
        return renewals;
    }

    /** Records that a batch has its outcomes, or has failed. */
    void ended(Flight flight, Batch batch, boolean hasFailed, Batch waiting) {
        inFlight.remove(batch);
        bytesInFlight -= batch.weight();
        flight.hasFailed |= hasFailed;
        if (flight.ended++ == 0) {
            flight.writers = flight.batches.stream().mapToInt(Batch::size).sum() + waiting.size();
        }
        if (flight.ended < flight.batches.size()) {
            return;
        }
        if (flight.hasFailed) {
            pace.failed();
            expectedWrites = 0;
            return;
        }
        long nanos = clock.nanoTime() - flight.sentAt;
        pace.completed(nanos);
        expectedWrites = isLocal && pace.takesTurns() ? flight.writers : 0;
        lingersUntil = clock.nanoTime() + Math.min((long) (nanos * LINGER), MAX_LINGER_NANOS);
    }
}

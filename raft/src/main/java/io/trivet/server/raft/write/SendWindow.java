package io.trivet.server.raft.write;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.FailureException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the next batch may go to one leader, as Nagle's algorithm (RFC 896) does for bytes: writes wait while
 * earlier batches are in flight, and then go together. Waiting costs little: the log is synced in order, so a later entry
 * is not committed before an earlier one anyway. A full batch waits only for {@link #BYTES_IN_FLIGHT}.
 *
 * <p>From the queue's next {@linkplain WriteQueue#RETRY retry} on, a renewal waits only for {@link #EARLY_IN_FLIGHT} and
 * the bytes. On slow disks each window would cost it several syncs, and its client needs two renewals to complete within
 * one TTL. Without any wait, few renewals would share an entry.
 *
 * <p>After an entry the leader lingers. Clients usually write again as soon as they get a response; without the pause
 * they would always miss the batch with the writes that have been waiting. The pause ends once as many writes wait as
 * were in flight before, and at the latest after {@link #LINGER} of the time that the entry took. A lone writer never
 * waits.
 *
 * <p>Each new leader gets a new window, so that batches in flight to one that hangs hold nothing back. The lock of the
 * {@link WriteQueue} guards it.
 */
final class SendWindow {
    /** With two entries in flight, fewer writes would share the cost of each. */
    private static final int ENTRIES_IN_FLIGHT = 1;

    /**
     * With one message in flight, the leader would usually start an entry while its response to the previous message is
     * still in transit.
     */
    static final int MESSAGES_IN_FLIGHT = 3;

    /**
     * The in-flight limit for a batch that goes early: it has a renewal, or a write that needs an entry of its own. Such
     * entries share a sync. Each may take long to apply, and have a long outcome.
     */
    static final int EARLY_IN_FLIGHT = 16;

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

    /** Whether the queue has retried since the last batch was sent. A renewal may then go early. */
    boolean isRetried;

    private int inFlight;
    private long bytesInFlight;

    /** The entry after which the leader lingers, and for how many writes. */
    private @Nullable Batch lingersAfter;

    private int expectedWrites;

    SendWindow(@Nullable Address leader, boolean isLocal) {
        this.leader = leader;
        this.isLocal = isLocal;
        this.closedBy = leader == null ? FailureException.noLeader("the cluster has no leader now") : null;
    }

    /** Whether the next batch of the waiting writes may be sent now. */
    boolean isOpenFor(Batch waiting) {
        boolean isFree = (waiting.hasSolitary() || (isRetried && waiting.hasRenewal()))
                ? inFlight < EARLY_IN_FLIGHT
                : inFlight < (isLocal ? ENTRIES_IN_FLIGHT : MESSAGES_IN_FLIGHT)
                        && (lingersAfter == null || waiting.size() >= expectedWrites);
        return closedBy == null && bytesInFlight < BYTES_IN_FLIGHT && (isFree || waiting.isFull());
    }

    void sent(Batch batch) {
        inFlight++;
        bytesInFlight += batch.weight();
        isRetried = false;
        lingersAfter = null;
    }

    /**
     * Records that a batch has its outcomes. Returns whether the leader now lingers; the caller must then call
     * {@link #endLinger} later.
     */
    boolean completed(Batch batch, Batch waiting) {
        inFlight--;
        bytesInFlight -= batch.weight();
        expectedWrites = batch.size() + waiting.size();
        // An entry such as a compaction prompts no client to write again.
        lingersAfter = isLocal && expectedWrites > 1 && !waiting.isFull() && batch.first().sharesEntry ? batch : null;
        return lingersAfter != null;
    }

    void failed(Batch batch) {
        inFlight--;
        bytesInFlight -= batch.weight();
        lingersAfter = null;
    }

    static long lingerNanos(long entryNanos) {
        return Math.min((long) (entryNanos * LINGER), MAX_LINGER_NANOS);
    }

    /** Stops lingering after this batch. Does nothing if the leader now lingers after a later one. */
    void endLinger(Batch after) {
        if (after.equals(lingersAfter)) {
            lingersAfter = null;
        }
    }
}

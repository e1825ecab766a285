package io.trivet.server.raft.write;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Timer;
import io.trivet.server.failure.Failure;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.storage.WriteMetrics;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** How long writes wait in the {@link WriteQueue}, and in what batches they leave it. Thread-safe. */
public final class QueueMetrics {
    private static final String FORWARDS = "trivet.forwards";
    private static final String FORWARDS_HELP = "Writes that this node sent to the leader";

    private final Timer gathered;
    private final DistributionSummary entryWrites;
    private final Counter responded;
    private final Counter notApplied;
    private final Counter unknown;
    private final Counter received;
    private final DistributionSummary writes;
    private final Timer wait;

    public QueueMetrics(Metrics metrics) {
        gathered = WriteMetrics.stage(metrics, "gathered");
        entryWrites = metrics.sizes("trivet.log.entry.writes", "Writes in each log entry that this node proposed");
        responded = metrics.counter(FORWARDS, FORWARDS_HELP, "outcome", "answered");
        notApplied = metrics.counter(FORWARDS, FORWARDS_HELP, "outcome", "not_applied");
        unknown = metrics.counter(FORWARDS, FORWARDS_HELP, "outcome", "unknown");
        received = metrics.counter("trivet.forwards.received", "Writes that other nodes sent to this one");
        writes = metrics.sizes("trivet.forward.writes", "Writes in each message to the leader");
        wait = metrics.timer(
                "trivet.forward.wait", "How long writes waited until the leader had responded to those before them");
    }

    /**
     * Records how long the writes of a batch were queued. Writes that waited for a leader are left out, as these timers
     * measure load.
     */
    void waited(Batch batch, boolean isAppended, long now) {
        for (PendingWrite write : batch) {
            if (write.leaderDeadline == null) {
                (isAppended ? gathered : wait).record(now - write.queuedAt, TimeUnit.NANOSECONDS);
            }
        }
    }

    /** Records the number of writes in a proposed entry. */
    void appending(int count) {
        entryWrites.record(count);
    }

    /** Records the number of writes in a message to the leader. */
    void forwarding(int count) {
        writes.record(count);
    }

    /** @param failure null when the leader has responded to the message */
    void forwarded(int count, @Nullable Throwable failure) {
        (failure == null ? responded : Failure.causeOf(failure) != null ? notApplied : unknown).increment(count);
    }

    /** Counts writes that another node has forwarded to this one. */
    void received(int count) {
        received.increment(count);
    }
}

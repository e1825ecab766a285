package io.trivet.server.raft.write;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Timer;
import io.trivet.server.failure.Failure;
import io.trivet.server.metrics.Metrics;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Writes that go to the leader. Thread-safe. */
final class ForwardMetrics {
    private static final String FORWARDS = "trivet.forwards";
    private static final String FORWARDS_IS = "Writes that this node sent to the leader";

    private final Counter answered;
    private final Counter notApplied;
    private final Counter unknown;
    private final Counter received;
    private final DistributionSummary writes;
    private final Timer wait;

    ForwardMetrics(Metrics metrics) {
        answered = metrics.counter(FORWARDS, FORWARDS_IS, "outcome", "answered");
        notApplied = metrics.counter(FORWARDS, FORWARDS_IS, "outcome", "not_applied");
        unknown = metrics.counter(FORWARDS, FORWARDS_IS, "outcome", "unknown");
        received = metrics.counter("trivet.forwards.received", "Writes that other nodes sent to this one");
        writes = metrics.sizes("trivet.forward.writes", "Writes in each message to the leader");
        wait = metrics.timer(
                "trivet.forward.wait", "How long writes waited until those before them were answered by the leader");
    }

    /** A write has waited this long before it was sent. */
    void waited(long nanos) {
        wait.record(nanos, TimeUnit.NANOSECONDS);
    }

    /** A message with this many writes is sent. */
    void sending(int count) {
        writes.record(count);
    }

    /**
     * A forwarded write has ended.
     *
     * @param failure null when the leader answered
     */
    void ended(@Nullable Throwable failure) {
        if (failure == null) {
            answered.increment();
        } else if (Failure.of(failure) instanceof Failure.Unavailable) {
            notApplied.increment();
        } else {
            unknown.increment();
        }
    }

    /** Another node has sent this many writes. */
    void received(int count) {
        received.increment(count);
    }
}

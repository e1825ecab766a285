package io.trivet.server.service;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.metrics.Metrics;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Times the stages of reads and the last stage of writes, and counts failures by cause. Thread-safe. */
final class KeyValueMetrics {
    private static final String STAGE = "trivet.read.stage";
    private static final String STAGE_IS =
            "The parts of a read: the wait for a read barrier, and the look-up in the store";

    private final Scheduler scheduler;
    private final Timer barrier;
    private final Timer memory;
    private final Timer disk;
    private final Timer responded;
    private final Map<Cause, Counter> refused = new EnumMap<>(Cause.class);
    private final Counter behind;
    private final Counter unknown;

    KeyValueMetrics(Scheduler scheduler, Metrics metrics) {
        this.scheduler = scheduler;
        barrier = metrics.timer(STAGE, STAGE_IS, "stage", "barrier");
        memory = metrics.timer(STAGE, STAGE_IS, "stage", "memory");
        disk = metrics.timer(STAGE, STAGE_IS, "stage", "disk");
        responded = metrics.timer("trivet.write.stage", "The parts of a write", "stage", "answered");
        for (Cause cause : Cause.values()) {
            refused.put(cause, refused(metrics, cause.name().toLowerCase(Locale.ROOT)));
        }
        behind = refused(metrics, "behind");
        unknown = metrics.counter("trivet.writes.unknown", "Writes whose response reported an unknown outcome");
        metrics.count(
                "etcd.server.proposals.failed",
                "Writes that were proposed, and got no result",
                unknown,
                Counter::count);
    }

    private static Counter refused(Metrics metrics, String reason) {
        return metrics.counter(
                "trivet.operations.refused", "Reads and writes that were refused, and had no effect", "reason", reason);
    }

    /** Records that a read has passed its barrier. */
    void barrier(long begun) {
        barrier.record(scheduler.nanoTime() - begun, TimeUnit.NANOSECONDS);
    }

    /** Records a look-up on the I/O thread, whether or not it found the key's record in time. */
    void memory(long begun) {
        memory.record(scheduler.nanoTime() - begun, TimeUnit.NANOSECONDS);
    }

    void disk(long begun) {
        disk.record(scheduler.nanoTime() - begun, TimeUnit.NANOSECONDS);
    }

    /**
     * Records that the response to a write is about to be sent.
     *
     * @param known when this node learned of the outcome, by {@link Scheduler#nanoTime}
     */
    void responding(long known) {
        responded.record(scheduler.nanoTime() - known, TimeUnit.NANOSECONDS);
    }

    void failed(Throwable cause) {
        Failure failure = Failure.of(cause);
        if (failure instanceof Failure.Unavailable unavailable) {
            Objects.requireNonNull(refused.get(unavailable.cause())).increment();
        } else if (failure instanceof Failure.Late) {
            behind.increment();
        } else if (failure instanceof Failure.Unknown) {
            unknown.increment();
        }
    }
}

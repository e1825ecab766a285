package io.trivet.server.monitor;

import java.time.Duration;
import java.time.Instant;
import java.util.OptionalDouble;
import java.util.function.Function;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;

/**
 * The best that archivers have reported to any member.
 *
 * @param complete the archive has every write that was acknowledged until then; null if it has never been complete
 * @param age the time since then, or else since the first report
 */
public record ArchiveStatus(@Nullable Instant complete, Duration age) {
    static final Measure COMPLETE = Measure.gauge("trivet.archive.complete.timestamp.seconds");
    static final Measure FIRST_REPORT = Measure.gauge("trivet.archive.first.report.timestamp.seconds");

    /** The {@link #age} in seconds. */
    static final String AGE_PROMQL =
            "time() - (max(" + COMPLETE.promql() + " > 0) or min(" + FIRST_REPORT.promql() + " > 0))";

    /**
     * Null if no member has a report.
     *
     * @param gauges gives the value of each member, which may be 0 or NaN
     */
    static @Nullable ArchiveStatus of(Instant now, Function<Measure, DoubleStream> gauges) {
        OptionalDouble complete =
                gauges.apply(COMPLETE).filter(time -> time > 0).max();
        OptionalDouble seconds = complete.isPresent()
                ? complete
                : gauges.apply(FIRST_REPORT).filter(time -> time > 0).min();
        if (seconds.isEmpty()) {
            return null;
        }
        Instant since = Instant.ofEpochMilli(Math.round(seconds.getAsDouble() * 1000));
        Duration age = since.isAfter(now) ? Duration.ZERO : Duration.between(since, now); // by another member's clock
        return new ArchiveStatus(complete.isPresent() ? since : null, age);
    }
}

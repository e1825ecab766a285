package io.trivet.server.monitor;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The archive according to the member with the latest time. Other members may have missed reports.
 *
 * @param complete every write that was acknowledged until then can be restored; null if the archive is not complete
 * @param age the time since it was last complete, or else since the first report
 */
public record ArchiveStatus(@Nullable Instant complete, Duration age) {
    static final Measure COMPLETE = Measure.gauge("trivet.archive.complete.timestamp.seconds");
    static final Measure FIRST_REPORT = Measure.gauge("trivet.archive.first.report.timestamp.seconds");

    /** A member whose time is further in the future is ignored, as its clock would silence the alert. */
    static final Duration MAX_AHEAD = Duration.ofMinutes(1);

    /** Times that are closer than this may stem from the same report. "Not complete" then wins. */
    static final Duration PRECISION = Duration.ofSeconds(1);

    /** The {@link #age} in seconds. */
    static final String AGE_PROMQL = "time() - "
            + ClusterPromql.perCluster(
                    "max",
                    "(" + COMPLETE.promql() + " > 0 or " + FIRST_REPORT.promql() + " > 0) < time() + "
                            + MAX_AHEAD.toSeconds());

    /** The gauges of one member, which may be 0 or NaN. */
    record Gauges(double complete, double firstReport) {
        static Gauges of(ToDoubleFunction<Measure> value) {
            return new Gauges(value.applyAsDouble(COMPLETE), value.applyAsDouble(FIRST_REPORT));
        }
    }

    /** Combines the members' gauges; null if no member knows of an archive. */
    static @Nullable ArchiveStatus of(Instant now, List<Gauges> members) {
        long limit = now.plus(MAX_AHEAD).toEpochMilli();
        long latest = 0;
        long incomplete = 0;
        for (Gauges member : members) {
            boolean isComplete = member.complete() > 0;
            long millis = Math.round((isComplete ? member.complete() : member.firstReport()) * 1000); // 0 for NaN
            if (millis < limit) {
                latest = Math.max(latest, millis);
                incomplete = Math.max(incomplete, isComplete ? 0 : millis);
            }
        }
        if (latest == 0) {
            return null;
        }
        Instant time = Instant.ofEpochMilli(latest);
        return new ArchiveStatus(latest - incomplete > PRECISION.toMillis() ? time : null, age(time, now));
    }

    /** The age of a time; zero if it is from a clock that is ahead. */
    static Duration age(Instant time, Instant now) {
        return time.isAfter(now) ? Duration.ZERO : Duration.between(time, now);
    }
}

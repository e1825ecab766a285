package io.trivet.server.monitor;

import io.trivet.server.metrics.Selector;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The last report of a member, and how its counters and histograms have grown from report to report. Times are those of
 * {@link io.trivet.server.concurrent.Scheduler#nanoTime} on this node. Not thread-safe.
 */
final class MemberMetrics {
    /** A gauge survives two missed reports, so that its alert does not restart. */
    private static final long STALE_NANOS =
            FigureHistory.INTERVAL.multipliedBy(3).toNanos();

    private static final double[] NOTHING = {};

    private final List<Measure> measures;
    private final Map<Measure, Deque<Growth>> growths = new HashMap<>();
    private final Map<String, Double> highest = new HashMap<>();
    private @Nullable MonitorReport last;
    private long time;

    /** The time between the last two reports; NaN if there was one only. */
    private double seconds = Double.NaN;

    @SuppressWarnings("ArrayRecordComponent") // it is never compared
    private record Growth(long time, double[] amounts) {}

    /** @param measures all measures that will be queried */
    MemberMetrics(List<Measure> measures) {
        this.measures = measures;
    }

    void add(MonitorReport report, long now) {
        long elapsed = last == null ? STALE_NANOS : now - time;
        long uptime = Duration.ofMillis(report.uptimeMillis()).toNanos();
        boolean hasRestarted = uptime < elapsed;
        if (hasRestarted || last != null) {
            Map<String, double[]> before = hasRestarted || last == null ? Map.of() : last.metrics();
            seconds = Math.max(1, Math.min(uptime, elapsed) / 1e9);
            measures.stream()
                    .filter(Measure::isOfGrowth)
                    .filter(this::coversLastReport)
                    .forEach(measure -> grow(measure, before, report, now));
        }
        report.metrics().forEach((selector, values) -> highest.merge(selector, first(values), Math::max));
        last = report;
        time = now;
    }

    /**
     * Whether a measure's window spans the time between the last two reports. After a longer gap it is unknown when the
     * counters grew, so their growth must not raise an alert.
     */
    private boolean coversLastReport(Measure measure) {
        return seconds <= seconds(measure);
    }

    private void grow(Measure measure, Map<String, double[]> before, MonitorReport report, long now) {
        double[] old = before.getOrDefault(measure.selector().toString(), NOTHING);
        double[] amounts = report.metrics()
                .getOrDefault(measure.selector().toString(), NOTHING)
                .clone();
        for (int i = 0; i < Math.min(old.length, amounts.length); i++) {
            amounts[i] = Math.max(0, amounts[i] - old[i]);
        }
        Deque<Growth> all = growths.computeIfAbsent(measure, absent -> new ArrayDeque<>());
        all.removeIf(growth -> now - growth.time() >= measure.window().toNanos());
        if (Arrays.stream(amounts).anyMatch(amount -> amount > 0)) {
            all.add(new Growth(now, amounts));
        }
    }

    /**
     * By how much a counter, or each bucket of a histogram, has grown in a measure's window; empty if it has not grown.
     */
    double[] growth(Measure measure, long now) {
        double[] sum = NOTHING;
        for (Growth growth : growths.getOrDefault(measure, new ArrayDeque<>())) {
            if (now - growth.time() <= measure.window().toNanos()) {
                sum = Arrays.copyOf(sum, Math.max(sum.length, growth.amounts().length));
                for (int i = 0; i < growth.amounts().length; i++) {
                    sum[i] += growth.amounts()[i];
                }
            }
        }
        return sum;
    }

    /** How long a measure's window is; without one, the time between the last two reports. */
    double seconds(Measure measure) {
        return measure.window().isZero() ? seconds : (double) measure.window().toSeconds();
    }

    /** The gauge's last value; NaN if the member lacks it, or has not reported for a while. */
    double gauge(Selector selector, long now) {
        return last == null || now - time > STALE_NANOS
                ? Double.NaN
                : first(last.metrics().getOrDefault(selector.toString(), NOTHING));
    }

    /** The highest value of a gauge in any report; NaN before the first. */
    double highest(Selector selector) {
        return highest.getOrDefault(selector.toString(), Double.NaN);
    }

    private static double first(double[] values) {
        return values.length == 0 ? Double.NaN : values[0];
    }

    @Nullable MonitorReport last() {
        return last;
    }

    /** When the last report arrived. */
    long time() {
        return time;
    }
}

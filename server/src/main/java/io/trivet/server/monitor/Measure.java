package io.trivet.server.monitor;

import io.trivet.server.metrics.Metrics;
import io.trivet.server.metrics.Selector;
import java.time.Duration;

/**
 * A number that is derived from the metrics of one member. Each kind has its PromQL beside its arithmetic, so that a
 * node and Prometheus get the same result.
 *
 * @param window how far it looks back; zero for a gauge, and for the time between the last two reports
 */
record Measure(Kind kind, Selector selector, Duration window) {
    private static final double P99 = 0.99;

    enum Kind {
        GAUGE,
        /** The growth of a counter. */
        INCREASE,
        /** The growth of a counter per second. */
        RATE,
        /** The events of a histogram per second. */
        FREQUENCY,
        /** The 99th percentile of a histogram. */
        PERCENTILE
    }

    static Measure gauge(String name) {
        return new Measure(Kind.GAUGE, Selector.of(name), Duration.ZERO);
    }

    boolean isOfGrowth() {
        return kind != Kind.GAUGE;
    }

    String promql() {
        String range = "[" + promql(window) + "]";
        return switch (kind) {
            case GAUGE -> selector.promql("");
            case INCREASE -> "increase(" + selector.promql("_total") + range + ")";
            case RATE -> "rate(" + selector.promql("_total") + range + ")";
            case FREQUENCY ->
                "sum without (method, route, status) (rate(" + selector.promql("_seconds_count") + range + "))";
            case PERCENTILE ->
                "histogram_quantile(" + P99 + ", rate(" + selector.promql("_seconds_bucket") + range + "))";
        };
    }

    /** Formats a duration in the largest unit of which it is a multiple. */
    static String promql(Duration time) {
        long seconds = time.toSeconds();
        return seconds % 3600 == 0 ? seconds / 3600 + "h" : seconds % 60 == 0 ? seconds / 60 + "m" : seconds + "s";
    }

    /** Computes the measure for a member; NaN if it has no value. */
    double of(MemberMetrics member, long now) {
        double[] growth = member.growth(this, now);
        double count = growth.length == 0 ? 0 : growth[growth.length - 1];
        return switch (kind) {
            case GAUGE -> member.gauge(selector, now);
            case INCREASE -> count;
            case RATE, FREQUENCY -> count / member.seconds(this);
            case PERCENTILE -> Metrics.quantile(P99, growth);
        };
    }
}

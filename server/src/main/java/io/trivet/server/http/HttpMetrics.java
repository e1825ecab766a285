package io.trivet.server.http;

import io.micrometer.core.instrument.Timer;
import io.trivet.server.metrics.Metrics;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Metrics of requests: how many are in flight, and how long the completed ones took, by status. Thread-safe. */
final class HttpMetrics {
    /** All other methods are counted together; otherwise a client could create any number of meters. */
    private static final Set<String> METHODS = Set.of("GET", "HEAD", "PUT", "POST", "DELETE", "OPTIONS");

    /** Each request looks up its timer. A record's own methods are slow for that until the second compiler has them. */
    private record Labels(String route, String method, int status) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Labels that
                    && status == that.status
                    && route.equals(that.route)
                    && method.equals(that.method);
        }

        @Override
        public int hashCode() {
            return (route.hashCode() * 31 + method.hashCode()) * 31 + status;
        }
    }

    private final Metrics metrics;
    private final Map<Labels, Timer> timers = new ConcurrentHashMap<>();

    HttpMetrics(Metrics metrics, AtomicInteger inFlight) {
        this.metrics = metrics;
        metrics.gauge(
                "trivet.http.requests.in.flight",
                "Requests that have arrived and have no response yet",
                inFlight,
                AtomicInteger::get);
    }

    /**
     * Records a completed request.
     *
     * @param route the path of the {@link Route}, or {@code none}
     * @param nanos from the head of the request to the end of the response
     */
    void recordResponse(String route, String method, int status, long nanos) {
        timers.computeIfAbsent(new Labels(route, METHODS.contains(method) ? method : "other", status), this::timer)
                .record(nanos, TimeUnit.NANOSECONDS);
    }

    private Timer timer(Labels labels) {
        return metrics.timer(
                "trivet.http.request",
                "From the head of a request to the end of its response",
                "route",
                labels.route(),
                "method",
                labels.method(),
                "status",
                String.valueOf(labels.status()));
    }
}

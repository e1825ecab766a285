package io.trivet.server;

import io.trivet.server.http.message.PercentEncoding;
import io.trivet.server.metrics.Metrics;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.quota.Quota;
import java.util.List;
import java.util.function.Predicate;

/**
 * Metrics of the quotas, read from the store on the thread of each scrape. A prefix is part of a key, so only a client that may read its keys
 * gets its series. All clients get one ratio, for the alert.
 */
final class QuotaMetrics {
    private final Store store;

    QuotaMetrics(Store store) {
        this.store = store;
    }

    void register(Metrics metrics) {
        metrics.gauge(
                "trivet.quota.fullest.ratio", "The highest usage of any quota's limit", this, QuotaMetrics::fullest);
        metrics.setPrefixMeters(this::addSeries);
    }

    private double fullest() {
        return quotas().stream()
                .mapToDouble(
                        quota -> Math.max(ratio(quota.bytes(), quota.maxBytes()), ratio(quota.keys(), quota.maxKeys())))
                .max()
                .orElse(0);
    }

    /** A limit of 0 closes a prefix on purpose. It would raise the alert for good, and so hide other quotas. */
    private static double ratio(long used, long limit) {
        return limit == 0 || limit == Quota.UNLIMITED ? 0 : (double) used / (double) limit;
    }

    private void addSeries(Metrics scrape, Predicate<byte[]> isReadable) {
        for (Quota quota : quotas()) {
            if (isReadable.test(quota.prefix())) {
                String prefix = PercentEncoding.encodePath(quota.prefix());
                add(scrape, "trivet.quota.used.bytes", "Keys and values under the prefix", prefix, quota.bytes());
                add(scrape, "trivet.quota.limit.bytes", "The limit on keys and values", prefix, quota.maxBytes());
                add(scrape, "trivet.quota.used.keys", "Records under the prefix", prefix, quota.keys());
                add(scrape, "trivet.quota.limit.keys", "The limit on records", prefix, quota.maxKeys());
            }
        }
    }

    private static void add(Metrics scrape, String name, String description, String prefix, long value) {
        if (value != Quota.UNLIMITED) {
            scrape.gauge(name, description, value, Long::doubleValue, "prefix", prefix);
        }
    }

    private List<Quota> quotas() {
        try {
            return store.view(StoreView::quotas);
        } catch (StoreException e) {
            return List.of(); // the store is closed or has failed, which is reported elsewhere
        }
    }
}

package io.trivet.server;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.metrics.Metrics;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.storage.StoreFigures;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Metrics of what the store holds and uses, read at each scrape. */
final class StoreMetrics {
    private static final long SAME_SCRAPE_NANOS = 100_000_000;

    private final Scheduler scheduler;
    private final Metrics metrics;
    private final Store store;
    private @Nullable StoreFigures figures;
    private long figuresAt;

    StoreMetrics(Scheduler scheduler, Metrics metrics, Store store) {
        this.scheduler = scheduler;
        this.metrics = metrics;
        this.store = store;
    }

    /** @param maxBytes {@code limits.max_store} */
    void register(long maxBytes) {
        metrics.gauge("trivet.store.revision", "The store's revision", store, Store::revision);
        metrics.gauge(
                "trivet.store.compacted.revision", "The oldest revision to be read", store, Store::compactedRevision);
        metrics.gauge("trivet.store.keys", "Keys that have a record", store, Store::keys);
        new QuotaMetrics(store).register(metrics);
        figure("trivet.store.memory.tables.bytes", "Changes in memory", StoreFigures::memoryTableBytes);
        figure("trivet.store.block.cache.bytes", "Blocks of table files in memory", StoreFigures::blockCacheBytes);
        cache(
                "trivet.store.row.cache.lookups",
                "Look-ups of current records in the cache of short ones",
                Store::rowCacheHits,
                Store::rowCacheMisses);
        cache(
                "trivet.store.value.cache.lookups",
                "Look-ups of long values in their cache",
                Store::valueCacheHits,
                Store::valueCacheMisses);
        figure(
                "trivet.store.tables.bytes",
                "Table files and blob files that make up the present state",
                StoreFigures::tableBytes);
        figure(
                "etcd.mvcc.db.total.size.in.bytes",
                "Table files and blob files that make up the present state",
                StoreFigures::tableBytes);
        metrics.gauge(
                "etcd.server.quota.backend.bytes",
                "How large the table files may get together",
                maxBytes,
                Long::doubleValue);
        figure("trivet.store.compaction.pending.bytes", "To be rewritten by RocksDB", StoreFigures::compactionBytes);
        figure("trivet.store.flushes.running", "Flushes under way", StoreFigures::runningFlushes);
        figure("trivet.store.compactions.running", "Compactions under way", StoreFigures::runningCompactions);
        figure(
                "trivet.store.writes.stopped",
                "1 while writes wait for a flush or a compaction",
                figures -> figures.writesStopped() ? 1 : 0);
    }

    /** Registers the gauges of ages, once the cluster's time is available. */
    void registerAges(LongSupplier clusterMillis) {
        metrics.gauge(
                "trivet.idempotency.oldest.seconds",
                "The age of the oldest result that is kept for a repeated write; 0 without any",
                store,
                known -> known.oldestOutcomeAge(clusterMillis.getAsLong()) / 1000.0);
    }

    private void cache(String name, String description, ToDoubleFunction<Store> hits, ToDoubleFunction<Store> misses) {
        metrics.count(name, description, store, hits, "result", "hit");
        metrics.count(name, description, store, misses, "result", "miss");
    }

    private void figure(String name, String description, ToDoubleFunction<StoreFigures> figure) {
        metrics.gauge(name, description, this, self -> {
            try {
                return figure.applyAsDouble(self.figures());
            } catch (StoreException e) {
                return Double.NaN; // it is closed or has failed, which is reported elsewhere
            }
        });
    }

    /** The store is read once for all gauges of a scrape. */
    private synchronized StoreFigures figures() {
        StoreFigures known = figures;
        if (known == null || scheduler.nanoTime() - figuresAt > SAME_SCRAPE_NANOS) {
            known = store.figures();
            figures = known;
            figuresAt = scheduler.nanoTime();
        }
        return known;
    }
}

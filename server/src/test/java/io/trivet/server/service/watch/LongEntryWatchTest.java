package io.trivet.server.service.watch;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.flow.Quota;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.service.AppliedLog;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No read is confirmed while a long entry is applied, although the node has a leader. */
class LongEntryWatchTest {
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration TICK = Duration.ofMillis(500);
    private static final Duration ENTRY = TICK.multipliedBy(20);

    private final ManualScheduler scheduler = new ManualScheduler();

    @Test
    void when_aLargeDeletionOutlastsTheLeaderTimeout_then_watchesStay_butNotAfterIt(@TempDir Path folder) {
        try (Store store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 64 << 10, 1 << 20))) {
            long confirmedAt = scheduler.nanoTime();
            AppliedLog log = new AppliedLog(store) {
                @Override
                public Duration staleness() {
                    return Duration.ofNanos(scheduler.nanoTime() - confirmedAt);
                }

                @Override
                public Duration timeWithoutContact() {
                    return staleness().compareTo(ENTRY) < 0
                            ? Duration.ZERO
                            : staleness().minus(ENTRY);
                }
            };
            Watch watch = watch(log, store);

            for (int i = 0; i < ENTRY.dividedBy(TICK); i++) {
                scheduler.advance(TICK);
            }
            assertFalse(watch.hasFailed());

            for (int i = 0; i < 10; i++) {
                scheduler.advance(TICK);
            }
            assertTrue(watch.hasFailed());
        }
    }

    private Watch watch(AppliedLog log, Store store) {
        WatchService service = new WatchService(
                scheduler, log.access(scheduler, 100), store, new WatchQuota(1, 1), LEADER_TIMEOUT, new Metrics());
        WatchRequest request =
                new WatchRequest(WatchedKeys.of(KeyRange.ALL), WatchRequest.Start.NOW, 0, false, Long.MAX_VALUE);
        return service.openHere(
                        request,
                        new Watcher(() -> true, false, new Quota(Long.MAX_VALUE)),
                        LEADER_TIMEOUT,
                        CompletableFuture.completedFuture(store.revision()))
                .join();
    }
}

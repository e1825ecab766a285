package io.trivet.server.service.watch;

import static io.trivet.testing.Utf8.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.flow.Quota;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.read.AppliedProgress;
import io.trivet.server.service.AppliedLog;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No read is confirmed while a long entry is applied, although the node has a leader. */
class LongEntryWatchTest {
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration TICK = Duration.ofMillis(500);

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
            };
            log.apply(List.of(new Command.RaiseLevel(Level.NEWEST)));
            for (int i = 0; i < 20; i++) {
                log.apply(List.of(new Command.Put(bytes("key" + i), new byte[0], "", Condition.ALWAYS)));
            }
            AppliedProgress applied = new AppliedProgress(scheduler, store);
            Watch watch = watch(log, store);

            store.apply(List.of(deletion(store.appliedIndex() + 1)), entry -> true, () -> {
                scheduler.advance(TICK);
                assertEquals(scheduler.nanoTime(), applied.advancedAt());
            });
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

    private static Entry deletion(long index) {
        Command all = new Command.Transaction(List.of(), List.of(new Operation.DeleteRange(KeyRange.ALL, 0)), List.of())
                .large(Long.MAX_VALUE);
        return new Entry(index, 1, ByteBuffer.wrap(ProposalCodec.encode(new Proposal(0, all))));
    }
}

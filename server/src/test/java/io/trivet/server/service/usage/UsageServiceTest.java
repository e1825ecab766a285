package io.trivet.server.service.usage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.failure.FailureException;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.service.AppliedLog;
import io.trivet.server.service.KeyValueService;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.WaitingClient;
import io.trivet.server.service.usage.UsageService.Scanned;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.storage.StoreOptions;
import io.trivet.statemachine.usage.UsageQuery;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UsageServiceTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @TempDir
    private Path folder;

    private final ManualScheduler scheduler = new ManualScheduler();
    private final CompletableFuture<Void> departure = new CompletableFuture<>();
    private CompletableFuture<Void> barrier = CompletableFuture.completedFuture(null);
    private Store store;
    private UsageService service;

    @BeforeEach
    void open() throws Exception {
        store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        AppliedLog log = new AppliedLog(store) {
            @Override
            public CompletableFuture<Void> readBarrier(Deadline deadline, Executor thread) {
                return barrier;
            }
        };
        KeyValueService keys = new KeyValueService(
                scheduler, log, store, Runnable::run, 100, bytes -> true, (why, cause) -> {}, new Metrics());
        service = new UsageService(scheduler, keys, store, ConfigLoader.load(null, List.of()));
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void when_tooManyScansWait_then_furtherOnesAreRefused_untilTheseAreDone() {
        barrier = new CompletableFuture<>();
        List<CompletableFuture<Scanned>> all =
                Stream.generate(() -> scan(() -> true)).limit(5).toList();
        assertFails("too many", all.get(4));
        barrier.complete(null);
        assertEquals(0, all.get(3).getNow(null).report().usage().revision());
        assertEquals(0, scan(() -> true).getNow(null).report().usage().revision());
    }

    @Test
    void when_clientLeavesOrLosesItsToken_orTheNodeStops_then_theScanEnds() {
        int[] steps = {0};
        assertFails(FailureException.tokenEnded().getMessage(), scan(() -> steps[0]++ == 0));
        assertFails("not ready", scan(() -> departure.complete(null)));
        service.close();
        assertFails(FailureException.stopping().getMessage(), scan(() -> true));
    }

    @Test
    void when_timeIsUp_then_theScanTakesNoFurtherStep() {
        int[] steps = {0};
        assertFails("not ready", scan(() -> {
            steps[0]++;
            scheduler.advance(TIMEOUT.plusSeconds(1));
            return true;
        }));
        assertEquals(1, steps[0]);
    }

    /** @param allowed is asked before each step */
    private CompletableFuture<Scanned> scan(BooleanSupplier allowed) {
        return service.scan(
                new UsageQuery(new byte[0], List.of(KeyRange.ALL), 1, 1),
                ReadOptions.linearizable(TIMEOUT),
                new WaitingClient(departure, allowed),
                Runnable::run);
    }

    private void assertFails(String why, CompletableFuture<Scanned> scan) {
        Throwable failure =
                assertThrows(CompletionException.class, () -> scan.getNow(null)).getCause();
        assertTrue(
                assertInstanceOf(FailureException.class, failure).getMessage().contains(why), failure::toString);
    }
}

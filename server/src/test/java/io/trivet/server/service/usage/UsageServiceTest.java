package io.trivet.server.service.usage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.failure.FailureException;
import io.trivet.server.service.AppliedLog;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.StoreAccess;
import io.trivet.server.service.WaitingClient;
import io.trivet.server.service.usage.UsageService.Scanned;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.storage.StoreOptions;
import io.trivet.statemachine.usage.UsageQuery;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UsageServiceTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final KeyRange SOME = KeyRange.ofPrefix(new byte[] {1});

    private final ManualScheduler scheduler = new ManualScheduler();
    private final CompletableFuture<Void> departure = new CompletableFuture<>();
    private CompletableFuture<Void> barrier = CompletableFuture.completedFuture(null);
    private final List<Object> halts = new ArrayList<>();

    @AutoClose
    private Store store;

    private UsageService service;

    @BeforeEach
    void open(@TempDir Path folder) throws Exception {
        store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        AppliedLog log = new AppliedLog(store) {
            @Override
            public CompletableFuture<Void> readBarrier(Deadline deadline, Executor thread) {
                return barrier;
            }
        };
        StoreAccess access = log.access(scheduler, 100, (why, cause) -> halts.add(why));
        service = new UsageService(scheduler, access, store, ConfigLoader.load(null, List.of()));
    }

    @Test
    void when_scansOfSomeKeysFillTheirQueue_then_furtherOnesAreRefused_butNoneOfAllKeys() {
        List<CompletableFuture<Scanned>> others = new ArrayList<>();
        // The pools run a task at once, so each scan begins while those before it are under way.
        whileScanning(4, () -> others.addAll(List.of(scan(SOME, () -> true), scan(() -> true))));
        assertFails("too many", others.get(0));
        assertEquals(0, revision(others.get(1)));
        assertEquals(0, revision(scan(SOME, () -> true)));
    }

    private void whileScanning(int scans, Runnable action) {
        if (scans == 0) {
            action.run();
        } else {
            scan(SOME, () -> {
                whileScanning(scans - 1, action);
                return false;
            });
        }
    }

    @Test
    void when_requestsWaitForAQuorum_then_theyKeepNoScanOut_andFailForThatReason() {
        CompletableFuture<Void> quorum = new CompletableFuture<>();
        barrier = quorum;
        List<CompletableFuture<Scanned>> waiting =
                Stream.generate(() -> scan(() -> true)).limit(4).toList();
        barrier = CompletableFuture.completedFuture(null);
        assertEquals(0, revision(scan(() -> true)));
        scheduler.advance(TIMEOUT);
        quorum.completeExceptionally(FailureException.late("no quorum"));
        assertFails("no quorum", waiting.get(0));
    }

    @Test
    void when_scanGetsItsTurnAfterTheStoreIsClosed_then_itIsNoFailureOfTheStore() {
        service.close();
        store.close();
        assertFails(FailureException.stopping().getMessage(), scan(() -> true));
        assertEquals(List.of(), halts);
    }

    @Test
    void when_clientLeavesOrLosesItsToken_orTheNodeStops_then_theScanEnds() {
        int[] steps = {0};
        assertFails(FailureException.tokenInvalidated().getMessage(), scan(() -> steps[0]++ < 2));
        assertFails(WaitingClient.departed().getMessage(), scan(() -> departure.complete(null)));
        service.close();
        assertFails(FailureException.stopping().getMessage(), scan(() -> true));
    }

    @Test
    void when_timeIsUp_then_theScanTakesNoFurtherStep() {
        int[] steps = {0};
        assertFails("not ready", scan(() -> {
            scheduler.advance(steps[0]++ < 2 ? Duration.ZERO : TIMEOUT.plusSeconds(1));
            return true;
        }));
        assertEquals(3, steps[0]);
    }

    /** @param allowed is asked at the start, and before each step */
    private CompletableFuture<Scanned> scan(BooleanSupplier allowed) {
        return scan(KeyRange.ALL, allowed);
    }

    private CompletableFuture<Scanned> scan(KeyRange readable, BooleanSupplier allowed) {
        return service.scan(
                new UsageQuery(new byte[0], List.of(readable), 1, 1),
                ReadOptions.linearizable(TIMEOUT),
                new WaitingClient(departure, allowed, () -> true),
                Runnable::run);
    }

    private static long revision(CompletableFuture<Scanned> scan) {
        return scan.getNow(null).report().usage().revision();
    }

    private void assertFails(String why, CompletableFuture<Scanned> scan) {
        Throwable failure =
                assertThrows(CompletionException.class, () -> scan.getNow(null)).getCause();
        assertTrue(
                assertInstanceOf(FailureException.class, failure).getMessage().contains(why), failure::toString);
    }
}

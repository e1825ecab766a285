package io.trivet.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.trivet.testing.BusyCommonPool;
import io.trivet.testing.Poll;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** The client needs only its own threads, whose number is bounded. */
@Isolated("it blocks the common pool, and counts the JVM's threads")
class ThreadsTest {
    private static final int CALLBACK_THREADS = 256;
    private static final Duration STALL = Duration.ofSeconds(1);
    private static final Duration TTL = Duration.ofSeconds(6);

    private final ManualClock clock = new ManualClock();
    private final Queue<String> requests = new ConcurrentLinkedQueue<>();
    private final Queue<HttpExchange> held = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
    private HttpServer node;
    private TrivetClient client;

    @BeforeEach
    void start() throws IOException {
        node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 2_000);
        node.createContext("/", this::serve);
        node.start();
        client = Clients.of(
                clock,
                Duration.ofHours(1),
                URI.create("http://127.0.0.1:" + node.getAddress().getPort()));
    }

    @AfterEach
    void stop() {
        unblocked.complete(null);
        client.close();
        node.stop(0);
    }

    /** Requests for the key {@code held} wait for {@link #respondToHeld}. */
    private void serve(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        exchange.getRequestBody().readAllBytes();
        exchange.getResponseHeaders().add("ETag", "\"7\"");
        exchange.getResponseHeaders().add("Kv-Revision", "4");
        // This server drops idle connections beyond 200, and the retry would wait for the test's clock.
        exchange.getResponseHeaders().add("Connection", "close");
        requests.add(exchange.getRequestMethod() + " " + path);
        if (path.endsWith("/held")) {
            held.add(exchange);
        } else {
            respond(exchange);
        }
    }

    private static void respond(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        if (path.startsWith("/v1/kv")) {
            exchange.sendResponseHeaders(204, -1);
        } else {
            String change = "{\"revision\":5,\"changes\":[{\"type\":\"delete\",\"key\":\"a\"}]}\n";
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write((path.equals("/v1/watch") ? change : "{\"token\":43}").getBytes(UTF_8));
        }
        exchange.close();
    }

    private void respondToHeld(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            Poll.until(() -> !held.isEmpty());
            respond(held.remove());
        }
    }

    private static long startedThreads() {
        return ManagementFactory.getThreadMXBean().getTotalStartedThreadCount();
    }

    /** A renewal is scheduled only once the response to the last one has been handled. */
    private void assertRenewed(Lock lock) {
        for (int i = 0; i < 4; i++) {
            clock.advance(TTL.dividedBy(3));
            Poll.until(() -> clock.hasTimerIn(TTL.dividedBy(3)));
        }
        assertTrue(lock.isHeld());
    }

    @Test
    void when_theCommonPoolIsBusy_then_callsWatchesAndRenewalsGoOn() {
        BusyCommonPool.during(() -> {
            assertEquals(7, client.put("a", "1"));
            assertEquals(7, client.async().put("a", "1").join());
            CompletableFuture<WatchEvent> event = new CompletableFuture<>();
            client.watch(Range.all(), event::complete);
            assertEquals(5, event.join().revision());
            assertRenewed(client.lock("job", o -> o.ttl(TTL)));
        });
    }

    @Test
    void when_manyCallsAreMadeOrWait_then_theyStartNoThreadEach() {
        long before = startedThreads();
        IntStream.range(0, 200).forEach(i -> client.put("a", "1"));
        IntStream.range(0, 300).forEach(i -> client.async().get("held", o -> o.waitFor(Duration.ofMinutes(1))));
        Poll.until(() -> held.size() == 300);
        assertTrue(startedThreads() - before < 20, startedThreads() - before + " threads");
    }

    private void blockAllCallbackThreads() throws IOException {
        AtomicInteger blocked = new AtomicInteger();
        for (int i = 0; i < CALLBACK_THREADS; i++) {
            client.async().put("held", "1").thenRun(() -> {
                blocked.incrementAndGet();
                unblocked.join();
            });
        }
        respondToHeld(CALLBACK_THREADS);
        Poll.until(() -> blocked.get() >= CALLBACK_THREADS);
    }

    @Test
    void when_allCallbacksBlock_then_blockingCallsAndRenewalsGoOn_andNoMoreThreadsStart() throws Exception {
        long before = startedThreads();
        Lock lock = client.lock("job", o -> o.ttl(TTL));
        blockAllCallbackThreads();

        assertEquals(7, client.put("a", "1"));
        assertRenewed(lock);
        lock.close();
        assertTrue(startedThreads() - before < CALLBACK_THREADS + 20, startedThreads() - before + " threads");
    }

    @Test
    @Tag("gate:api")
    void when_resultsPileUpBehindBlockedCallbacks_then_furtherCallsFail() throws Exception {
        blockAllCallbackThreads();
        Poll.until(() -> {
            IntStream.range(0, 1_000).forEach(i -> client.async().put("a", "1"));
            client.put("a", "1"); // queued behind those
            return client.async().put("a", "1").isCompletedExceptionally();
        });
        Throwable failure = assertThrows(
                        CompletionException.class, client.async().put("a", "1")::join)
                .getCause();
        assertTrue(assertInstanceOf(TrivetException.class, failure).detail().contains("blocked callbacks"));
    }

    @Test
    void when_aLockIsCancelledWhileItWaitsForACallbackThread_then_itIsReleased() throws Exception {
        blockAllCallbackThreads();
        CompletableFuture<?> lock = client.async().tryLock("job", Duration.ZERO, o -> o.ttl(TTL));
        Poll.until("the result waits for a thread", () -> clock.hasTimerIn(STALL));
        assertTrue(lock.cancel(false));
        unblocked.complete(null);
        Poll.until(() -> requests.contains("DELETE /v1/locks/job"));
    }

    @Test
    void when_aCallbackHasWaitedForALock_then_cancellingItsFutureDoesNothing() throws Exception {
        CompletableFuture<Boolean> wasCancelled = client.async()
                .put("held", "1")
                .thenApply(revision -> {
                    unblocked.join();
                    CompletableFuture<?> lock = client.async().tryLock("job", Duration.ZERO);
                    lock.join();
                    return lock.cancel(false);
                });
        respondToHeld(1);
        CompletableFuture<Void> others = new CompletableFuture<>();
        for (int i = 0; i < CALLBACK_THREADS; i++) {
            client.async().put("held", "1").thenRun(others::join);
        }
        respondToHeld(CALLBACK_THREADS);
        unblocked.complete(null);
        try {
            assertFalse(wasCancelled.join());
        } finally {
            others.complete(null);
        }
    }

    /** Returns the ends of more callbacks than there are threads, which all wait in the same way. */
    private List<CompletableFuture<Void>> blockCallbacksIn(Runnable wait) throws IOException {
        int callbacks = 300;
        AtomicInteger running = new AtomicInteger();
        List<CompletableFuture<Void>> ends = IntStream.range(0, callbacks)
                .mapToObj(i -> client.async().put("held", "1").thenRun(() -> {
                    running.incrementAndGet();
                    unblocked.join();
                    wait.run();
                }))
                .toList();
        respondToHeld(callbacks);
        Poll.until(() -> running.get() == CALLBACK_THREADS);
        unblocked.complete(null);
        return ends;
    }

    private void advanceUntilDone(CompletableFuture<?> future) {
        Poll.until(() -> {
            clock.advance(STALL);
            return future.isDone();
        });
    }

    @Test
    void when_moreCallbacksThanThreadsWaitForSeveralCalls_then_allFinishWithoutDelay() throws Exception {
        List<CompletableFuture<Void>> ends = blockCallbacksIn(() -> CompletableFuture.allOf(
                        client.async().put("a", "1"), client.async().put("b", "1"))
                .join());
        for (CompletableFuture<Void> end : ends) {
            end.get();
        }
    }

    @Test
    void when_allCallbacksBlock_then_watchesGoOn_andTimeoutsFire() throws Exception {
        Semaphore released = new Semaphore(0);
        List<CompletableFuture<Void>> ends = blockCallbacksIn(released::acquireUninterruptibly);
        try {
            CompletableFuture<WatchEvent> event = new CompletableFuture<>();
            client.watch(Range.all(), event::complete);
            advanceUntilDone(event);

            CompletableFuture<?> late = client.async().get("held", o -> o.timeout(Duration.ofSeconds(1)));
            advanceUntilDone(late);
            assertInstanceOf(
                    TrivetException.class,
                    assertThrows(CompletionException.class, late::join).getCause());
        } finally {
            released.release(ends.size());
        }
    }

    @Test
    void when_allCallbacksWaitForACall_andTheClientIsClosed_then_allFinish() throws Exception {
        CompletableFuture<?> slow = client.async().get("held", o -> o.waitFor(Duration.ofMinutes(1)));
        Poll.until(() -> held.poll() != null);
        List<CompletableFuture<Void>> ends = blockCallbacksIn(slow.exceptionally(failure -> null)::join);

        client.close();

        for (CompletableFuture<Void> end : ends) {
            end.exceptionally(failure -> null).get();
        }
    }

    @Test
    void when_moreCallbacksThanThreadsWaitForFutures_then_allFinish() throws Exception {
        int callbacks = 2 * CALLBACK_THREADS;
        AtomicInteger running = new AtomicInteger();
        List<CompletableFuture<Long>> nested = IntStream.range(0, callbacks)
                .mapToObj(i -> client.async().put("held", "1").thenApply(revision -> {
                    running.incrementAndGet();
                    unblocked.join();
                    return client.async().put("a", "1").join();
                }))
                .toList();
        respondToHeld(callbacks);
        Poll.until(() -> running.get() == CALLBACK_THREADS);
        unblocked.complete(null);
        nested.forEach(revision -> assertEquals(7, revision.join()));
    }
}

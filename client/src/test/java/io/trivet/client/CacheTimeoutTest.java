package io.trivet.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.Poll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The first load of a cache. The test plays a proxy, which passes the watch's body on as it likes. */
class CacheTimeoutTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final Duration STALE_AFTER = Duration.ofDays(1);

    /** A watch starts a timer of this length whenever it has handled a piece of its body. */
    private static final Duration SILENCE = Duration.ofSeconds(30);

    private static final String RECORD =
            "{\"revision\":4,\"initial\":true,\"changes\":[{\"type\":\"put\",\"key\":\"a\",\"value\":\"v\"}]}\n";
    private static final String SYNCED = "{\"revision\":4,\"synced\":true}\n";

    private final ManualClock clock = new ManualClock();
    private ServerSocket proxy;
    private TrivetClient client;

    @BeforeEach
    void start() throws IOException {
        proxy = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        client = Clients.of(clock, TIMEOUT, URI.create("http://127.0.0.1:" + proxy.getLocalPort()));
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        proxy.close();
    }

    private FutureTask<Cache> open(Consumer<WatchEvent> onChange) {
        FutureTask<Cache> cache = new FutureTask<>(
                () -> client.cache(Range.all(), o -> o.staleAfter(STALE_AFTER).onChange(onChange)));
        new Thread(cache).start();
        Poll.until("it waits for the load", () -> clock.hasTimerIn(STALE_AFTER.dividedBy(4)));
        return cache;
    }

    private Socket acceptWatch() throws IOException {
        Socket watch = proxy.accept();
        FakeNode.read(watch.getInputStream());
        pass(watch, FakeNode.lines());
        return watch;
    }

    /** Sends a piece, waits until the client has handled it, and lets a second pass. */
    private void pass(Socket watch, String piece) throws IOException {
        watch.getOutputStream().write(piece.getBytes(UTF_8));
        Poll.until(() -> clock.hasTimerIn(SILENCE));
        clock.advance(Duration.ofSeconds(1));
    }

    private static void assertTimesOut(FutureTask<Cache> cache) {
        Throwable failure = assertThrows(ExecutionException.class, cache::get).getCause();
        String message = assertInstanceOf(TrivetException.class, failure).detail();
        assertTrue(message.contains("proxy"), message);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void when_theBodyIsHeldBack_then_itTimesOut_andClosesItsWatch(boolean hasBegun) throws Exception {
        FutureTask<Cache> cache = open(event -> {});
        try (Socket watch = acceptWatch()) {
            if (hasBegun) {
                pass(watch, RECORD);
            }
            clock.advance(TIMEOUT.minusSeconds(1));

            assertTimesOut(cache);
            assertEquals(-1, watch.getInputStream().read());
        }
    }

    @Test
    void when_theBodyIsAlwaysCutAtTheSamePlace_then_itTimesOut() throws Exception {
        FutureTask<Cache> cache = open(event -> {});
        try (Socket watch = acceptWatch()) {
            pass(watch, RECORD);
        }
        Poll.until("it pauses before it reconnects", () -> clock.hasTimerWithin(Duration.ofSeconds(1)));
        clock.advance(Duration.ofSeconds(1));
        try (Socket watch = acceptWatch()) {
            pass(watch, RECORD);
            clock.advance(TIMEOUT.minusSeconds(4));

            assertTimesOut(cache);
        }
    }

    @Test
    void when_theLinkIsSlow_then_evenOneLineMayTakeLongerThanTheTimeout() throws Exception {
        FutureTask<Cache> cache = open(event -> {});
        try (Socket watch = acceptWatch()) {
            for (String piece : RECORD.split(",", -1)) {
                pass(watch, piece.endsWith("\n") ? piece : piece + ",");
                clock.advance(TIMEOUT.dividedBy(2));
            }
            pass(watch, SYNCED);

            assertEquals("v", cache.get().get("a").orElseThrow().text());
        }
    }

    @Test
    void when_theListenerIsSlowWithTheFirstRecords_then_thatIsNoTimeout() throws Exception {
        CompletableFuture<Void> called = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        FutureTask<Cache> cache = open(event -> {
            called.complete(null);
            released.join();
        });
        try (Socket watch = acceptWatch()) {
            watch.getOutputStream().write((RECORD + SYNCED).getBytes(UTF_8));
            called.get();
            clock.advance(TIMEOUT);
            Poll.until("the load is checked again", () -> clock.hasTimerIn(TIMEOUT));
            released.complete(null);

            assertEquals(4, cache.get().revision());
        }
    }
}

package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.client.Cache;
import io.trivet.client.KeyValue;
import io.trivet.client.Lock;
import io.trivet.client.LockLostException;
import io.trivet.client.Page;
import io.trivet.client.Range;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.client.Watch;
import io.trivet.client.WatchEvent;
import io.trivet.statemachine.command.Level;
import io.trivet.testing.Poll;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Another cluster takes a cluster's address. It has its data before any client reaches it, so it has used the same numbers. */
@Tag("gate")
class IncarnationTest {
    private static final Range CONFIG = Range.prefix("config/");
    private static final Duration LONG = Duration.ofHours(1);
    private static final int FORMER_WRITES = 3;

    @TempDir
    private Path directory;

    private TestNode node;
    private TrivetClient client;

    @BeforeEach
    void start() throws Exception {
        node = TestNode.settled(directory);
        client = connect();
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    private TrivetClient connect() {
        return TrivetClient.builder("http://127.0.0.1:" + node.port())
                .timeout(Duration.ofMinutes(1))
                .build();
    }

    /** Fills the cluster that {@link #replace} will start, and leaves an empty one running. */
    private void prepareSuccessor(Consumer<TrivetClient> fill) throws Exception {
        try (TrivetClient other = connect()) {
            fill.accept(other);
        }
        node.abandon();
        Files.move(node.config().dataDir(), directory.resolve("successor"));
        node.start();
        node.awaitLevel(Level.NEWEST);
    }

    private void replace() throws Exception {
        node.abandon();
        TestNode.deleteTree(node.config().dataDir());
        Files.move(directory.resolve("successor"), node.config().dataDir());
        node.start();
        node.awaitReady();
    }

    private static void write(TrivetClient writer, String key, int times) {
        IntStream.range(0, times).forEach(i -> writer.put(key, "1"));
    }

    private static void assertFails(String code, Executable call) {
        assertEquals(code, assertThrows(TrivetException.class, call).code());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, FORMER_WRITES, 2 * FORMER_WRITES})
    void when_clientsFollowARange_then_noneResumesInTheSuccessor(int writes) throws Exception {
        prepareSuccessor(other -> write(other, "config/new", writes));
        write(client, "config/old", FORMER_WRITES);
        BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
        Cache cache = client.cache(CONFIG);
        Watch plain = client.watch(CONFIG, event -> {});
        plain.ended();
        client.watch(CONFIG, o -> o.initial(), events::add);
        assertEquals("RESET, STATE config/old, SYNCED", state(events));

        replace();

        cache.awaitRevision(client.list(CONFIG).revision());
        assertEquals(
                List.of("config/new"), List.copyOf(cache.snapshot().records().keySet()));
        Poll.until(() -> cache.state() == Cache.State.CURRENT);
        assertEquals("RESET, STATE config/new, SYNCED", state(events));
        Throwable failure =
                assertThrows(ExecutionException.class, () -> plain.ended().get(1, TimeUnit.MINUTES));
        assertEquals(
                "compacted",
                assertInstanceOf(TrivetException.class, failure.getCause()).code());
    }

    @Test
    void when_theSuccessorHasTheSameRecords_then_aCacheStillReportsItsReload() throws Exception {
        prepareSuccessor(_ -> {});
        CountDownLatch reloaded = new CountDownLatch(1);
        Cache cache = client.cache(CONFIG, o -> o.onReload(reloaded::countDown));
        String former = cache.incarnation();

        replace();

        assertTrue(reloaded.await(1, TimeUnit.MINUTES));
        assertNotEquals(former, cache.incarnation());
    }

    private static String state(BlockingQueue<WatchEvent> events) throws InterruptedException {
        WatchEvent reset = events.take();
        WatchEvent state = events.take();
        return reset.kind() + ", " + state.kind() + " " + state.changes().get(0).key() + ", "
                + events.take().kind();
    }

    @Test
    void when_aProgramHasStoredItsPosition_then_itResumesAfterARestart_butNotInTheSuccessor() throws Exception {
        prepareSuccessor(other -> write(other, "config/new", 2 * FORMER_WRITES));
        long next = client.put("config/old", "1") + 1;
        String incarnation;
        try (Watch watch = client.watch(CONFIG, event -> {})) {
            incarnation = watch.incarnation();
        }
        node.restart();
        client.watch(CONFIG, o -> o.from(next, incarnation), event -> {}).close();

        replace();

        assertFails("compacted", () -> client.watch(CONFIG, o -> o.from(next, incarnation), event -> {}));
    }

    @Test
    void when_aBrowserReconnects_then_itsLastIdIsRefused_orItBeginsAnew() throws Exception {
        prepareSuccessor(other -> write(other, "config/new", 2 * FORMER_WRITES));
        String query = "until=now&from=" + (client.put("config/old", "1") + 1);
        String id;
        try (WatchClient watch = new WatchClient(node.port(), query)) {
            watch.next();
            id = watch.lastId();
        }

        replace();

        try (WatchClient watch = new WatchClient(node.port(), query, "Last-Event-ID", id)) {
            assertEquals(410, watch.status());
        }
        try (WatchClient watch = new WatchClient(node.port(), "initial=true", "Last-Event-ID", id)) {
            assertEquals("reset", watch.next().type());
            assertTrue(watch.next().data().contains("config/new"));
        }
    }

    @Test
    void when_aRecordHasTheKnownRevision_then_aLongPollStillReturnsIt() throws Exception {
        prepareSuccessor(other -> other.put("config/a", "new"));
        client.put("config/a", "old");
        KeyValue old = client.get("config/a").orElseThrow();
        assertEquals(old, client.get("config/a", o -> o.known(old)).orElseThrow());

        replace();

        KeyValue now = client.get("config/a", o -> o.known(old).waitFor(Duration.ofSeconds(5)))
                .orElseThrow();
        assertEquals(old.modRevision(), now.modRevision());
        assertEquals("new", now.text());
    }

    @Test
    void when_aRequestNamesTheFormerIncarnation_then_itIsRefused() throws Exception {
        prepareSuccessor(other -> List.of("a", "b").forEach(key -> other.put("config/" + key, "new")));
        HttpResponse<String> written = node.send("PUT", "/v1/kv/config/a", "old");
        String former = written.headers().firstValue("Kv-Incarnation").orElseThrow();
        String tag = written.headers().firstValue("ETag").orElseThrow();
        assertEquals(201, node.status("PUT", "/v1/kv/config/b", "old", "Kv-Incarnation", former));
        Page first = client.list(CONFIG, o -> o.limit(1));

        replace();

        HttpResponse<String> refused =
                node.send("PUT", "/v1/kv/config/a", "x", "If-Match", tag, "Kv-Incarnation", former);
        assertEquals(410, refused.statusCode());
        assertNotEquals(former, refused.headers().firstValue("Kv-Incarnation").orElseThrow());
        assertEquals("new", client.get("config/a").orElseThrow().text());
        assertFails("compacted", () -> client.next(first));
    }

    @Test
    void when_aPageNamesNoIncarnation_then_itsNextOneIsRead() throws Exception {
        client.put("config/a", "first");
        client.put("config/b", "second");
        String list = node.send("GET", "/v1/kv?prefix=config/&limit=1", null).body();
        String next = "1:" + new ObjectMapper().readTree(list).path("cursor").asText();

        Page second = client.next(new Page(0, List.of(), List.of(), next));

        assertEquals("second", second.items().get(0).text());
    }

    @Test
    void when_anotherHolderHasTheSameToken_then_theFormerOneCannotUseIt() throws Exception {
        prepareSuccessor(other -> other.lock("job", o -> o.ttl(LONG)));
        Lock lock = client.lock("job", o -> o.ttl(LONG));

        replace();

        assertThrows(LockLostException.class, () -> client.put("a", "1", o -> o.whileHeld(lock)));
        lock.close();
        assertEquals(lock.token(), client.get("job").orElseThrow().createRevision());
    }
}

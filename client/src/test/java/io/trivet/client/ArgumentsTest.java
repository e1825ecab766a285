package io.trivet.client;

import static io.trivet.client.FakeNode.CLOSE;
import static io.trivet.client.FakeNode.SILENCE;
import static io.trivet.client.FakeNode.answer;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.admin.LogPage;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The client shares nothing mutable with its program, and quotes no secret. */
class ArgumentsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String WRITTEN = answer(200, "{}", "ETag: \"7\"", "Location: /v1/kv/a7");

    static Stream<BiFunction<AsyncTrivetClient, byte[], CompletableFuture<?>>> callsWithBytes() {
        return Stream.of(
                (client, bytes) -> client.put("a", bytes),
                (client, bytes) -> client.append("a/", bytes),
                AsyncTrivetClient::transact);
    }

    @ParameterizedTest
    @MethodSource("callsWithBytes")
    void when_theCallerReusesItsArray_then_aRetryHasTheOriginalBytes(
            BiFunction<AsyncTrivetClient, byte[], CompletableFuture<?>> call) throws Exception {
        try (FakeNode node = new FakeNode(SILENCE, WRITTEN);
                TrivetClient client = Clients.of(TIMEOUT, node.uri())) {
            byte[] bytes = "old".getBytes(UTF_8);
            CompletableFuture<?> written = call.apply(client.async(), bytes);
            bytes[0] = 'X';
            assertEquals("old", node.take().body());
            node.respond(0, CLOSE);
            written.join();
            assertEquals("old", node.take().body());
        }
    }

    @Test
    void when_theCallerKeepsItsOptions_then_laterChangesHaveNoEffect() throws Exception {
        try (FakeNode node = new FakeNode(SILENCE);
                TrivetClient client = Clients.of(TIMEOUT, node.uri())) {
            AtomicReference<LockOptions> lock = new AtomicReference<>();
            client.async().tryLock("job", Duration.ZERO, o -> lock.set(o.value("mine")));
            node.take();
            lock.get().value("changed");
            node.respond(0, CLOSE);
            assertTrue(node.take().body().contains("mine"));

            AtomicReference<WatchOptions> watch = new AtomicReference<>();
            client.async().watch(Range.all(), watch::set, event -> {});
            node.take();
            watch.get().keys("changed");
            node.respond(2, FakeNode.lines());
            assertFalse(node.take().line().contains("changed"));
        }
    }

    @Test
    void when_aResultIsChanged_then_itStaysAsItWas() {
        byte[] bytes = "old".getBytes(UTF_8);
        KeyValue record = new KeyValue("a", bytes, "", 1, 1, 1, null, null, null);
        LogPage.Entry entry = new LogPage.Entry(1, 1, ByteBuffer.wrap(bytes));
        List<KeyValue> items = new ArrayList<>(List.of(record));
        Page page = new Page(1, items, List.of(), null);

        bytes[0] = 'X';
        record.value()[1] = 'X';
        entry.writes().put((byte) 'X');
        items.clear();

        assertEquals("old", record.text());
        assertEquals("old", UTF_8.decode(entry.writes()).toString());
        assertEquals(List.of(record), page.items());
        assertThrows(UnsupportedOperationException.class, () -> page.items().clear());
    }

    @Test
    void when_anArgumentWouldBeDroppedOrMisread_then_itIsRefused() throws Exception {
        Operation<?> get = Operation.get("a");
        KeyValue other = new KeyValue("b", new byte[0], "", 1, 1, 1, null, null, null);
        assertThrows(
                IllegalStateException.class, () -> Transaction.when().then(get).then(get));
        assertThrows(
                IllegalStateException.class,
                () -> Transaction.when().otherwise(get).otherwise(get));
        assertThrows(
                IllegalStateException.class,
                () -> new WriteOptions().whileHeld("a", 1).whileHeld("b", 2));
        assertThrows(IllegalArgumentException.class, () -> new ListOptions().limit(0));
        assertThrows(IllegalArgumentException.class, () -> Operation.list(Range.all(), o -> o.revision(1)));
        assertThrows(IllegalArgumentException.class, () -> Operation.list(Range.all(), o -> o.delimiter("/")));
        try (FakeNode node = new FakeNode(WRITTEN);
                TrivetClient client = Clients.of(TIMEOUT, node.uri())) {
            assertThrows(IllegalArgumentException.class, () -> client.get("a", o -> o.known(other)));
            assertThrows(IllegalArgumentException.class, () -> client.watch(Range.all(), o -> o.keys(), event -> {}));
            client.put("a", "1", o -> o.ifRevision(7).ifPresent());
            assertEquals("\"7\"", node.take().headers().get("if-match"));
        }
    }

    @Test
    void when_theFutureOfAWatchIsCancelled_then_theWatchGoesOn() throws Exception {
        try (FakeNode node = new FakeNode(FakeNode.lines());
                TrivetClient client = Clients.of(TIMEOUT, node.uri());
                Watch watch = client.watch(Range.all(), event -> {})) {
            watch.ended().cancel(false);
            assertFalse(watch.ended().isDone());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3cret\n", "s3cret\r\n", "\uFEFFs3cret\r\n", "  s3cret\t\n\n"})
    void when_aTokenComesFromAFile_then_itWorks(String token) throws Exception {
        try (FakeNode node = new FakeNode(WRITTEN)) {
            TrivetClientBuilder builder = TrivetClient.builder(node.uri().toString());
            try (TrivetClient fixed = builder.token(token).build();
                    TrivetClient supplied = builder.token(() -> token).build()) {
                for (TrivetClient client : List.of(fixed, supplied)) {
                    client.put("a", "1");
                    assertEquals("Bearer s3cret", node.take().headers().get("authorization"));
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3cret\nsecond line", "s3cret\0", "s3cret\u20AC"})
    void when_aSecretCannotBeSent_then_noMessageQuotesIt(String secret) throws Exception {
        TrivetClientBuilder builder = TrivetClient.builder(FakeNode.nobody().toString());
        assertHides("the token has", () -> builder.token(secret));
        try (TrivetClient plain = builder.build();
                TrivetClient supplied = builder.token(() -> secret).build()) {
            assertHides("the token has", () -> supplied.get("a"));
            assertHides("Idempotency-Key", () -> plain.put("a", "1", o -> o.idempotencyKey(secret)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"https://ann:s3cret@node1:8001", "ann:s3cret@node1", "http://node1:8001/?token=s3cret"})
    void when_aUrlHasASecret_then_itsRefusalHidesIt(String url) {
        assertHides("node1", () -> TrivetClient.builder(url));
    }

    @Test
    void when_aResponseIsCutOff_then_theFailureDoesNotQuoteIt() throws Exception {
        try (FakeNode node = new FakeNode(answer(201, "{\"id\":\"1\",\"token\":\"s3cret\","));
                TrivetClient client = Clients.of(TIMEOUT, node.uri())) {
            assertHides("no Trivet node", () -> client.createToken("billing"));
        }
    }

    private static void assertHides(String cause, Executable call) {
        StringWriter trace = new StringWriter();
        assertThrows(RuntimeException.class, call).printStackTrace(new PrintWriter(trace));
        assertTrue(trace.toString().contains(cause), trace::toString);
        assertFalse(trace.toString().contains("s3cret"), trace::toString);
    }
}

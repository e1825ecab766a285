package io.trivet.client;

import static io.trivet.client.FakeNode.answer;
import static io.trivet.client.FakeNode.lines;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Watches whose connections end at the worst moments. */
class WatchTest {
    private final BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();

    private static String put(long revision, String key, String rest) {
        return "{\"revision\":%d,\"changes\":[{\"type\":\"put\",\"key\":\"%s\",\"value\":\"v\",\"mod_revision\":%d}]%s}"
                .formatted(revision, key, revision, rest);
    }

    private List<String> take(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> {
                    try {
                        WatchEvent event = events.take();
                        return event.kind() + " " + event.revision() + " "
                                + event.changes().stream()
                                        .map(change -> change.key())
                                        .toList();
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                })
                .toList();
    }

    @Test
    void when_connectionsEnd_then_eachChangeIsToldOnce_andRevisionsAreWhole() throws Exception {
        String progress = "{\"revision\":4,\"changes\":[]}";
        try (FakeNode first = new FakeNode(lines(progress, put(5, "a", ""), put(6, "b", ",\"more\":true")));
                FakeNode second = new FakeNode(
                        answer(503, "", "Retry-After: 1"),
                        lines(put(6, "b", ",\"more\":true"), put(6, "c", ""), put(7, "d", "")),
                        FakeNode.SILENCE);
                TrivetClient client = Clients.of(Duration.ofSeconds(30), first.uri(), second.uri());
                Watch watch = client.watch(Range.prefix("x&"), events::add)) {
            assertEquals(List.of("CHANGE 5 [a]", "CHANGE 6 [b, c]", "CHANGE 7 [d]"), take(3));
            assertFalse(watch.ended().isDone());
            FakeNode.Request begin = first.take();
            assertEquals(true, begin.line().startsWith("GET /v1/watch?prefix=x%26&timeout="), begin.line());
            assertEquals(null, begin.headers().get("last-event-id"));
            assertEquals("5", second.take().headers().get("last-event-id"));
        }
        assertEquals(0, events.size());
    }

    @Test
    void when_aQuietWatchLosesItsConnection_then_itGoesOnFromWhereItBegan() throws Exception {
        try (FakeNode node = new FakeNode(lines(), lines(put(5, "a", "")), FakeNode.SILENCE);
                TrivetClient client = Clients.of(Duration.ofSeconds(30), node.uri());
                Watch watch = client.watch(Range.all(), events::add)) {
            assertEquals(List.of("CHANGE 5 [a]"), take(1));
            assertFalse(watch.ended().isDone());
            node.take();
            assertEquals("4", node.take().headers().get("last-event-id"), "the Kv-Revision of the first answer");
        }
    }

    @Test
    void when_theFirstStateIsCutOff_then_itBeginsAnew_andGoesOnOnceItIsWhole() throws Exception {
        String state = "{\"revision\":4,\"initial\":true,\"changes\":[{\"type\":\"put\",\"key\":\"a\"}]}";
        try (FakeNode node = new FakeNode(
                        lines(state),
                        lines(state, "{\"synced\":true,\"revision\":4}"),
                        lines("{\"reset\":true}", state, "{\"synced\":true,\"revision\":9}", put(10, "b", "")),
                        FakeNode.SILENCE);
                TrivetClient client = Clients.of(Duration.ofSeconds(30), node.uri());
                Watch watch = client.watch(Range.all(), o -> o.initial(), events::add)) {
            String whole = "RESET 0 [], STATE 4 [a], SYNCED ";
            assertEquals(
                    "[RESET 0 [], STATE 4 [a], " + whole + "4 [], " + whole + "9 [], CHANGE 10 [b]]",
                    take(9).toString());
            assertFalse(watch.ended().isDone());
            node.take();
            assertEquals(null, node.take().headers().get("last-event-id"));
            assertEquals("4", node.take().headers().get("last-event-id"));
        }
    }

    private static String of(String incarnation, String response) {
        return response.replaceFirst("\r\n", "\r\nKv-Incarnation: " + incarnation + "\r\n");
    }

    /** The second connection ends before its reset, and the third is to a node that names no incarnation. */
    @Test
    void when_anotherClusterResponds_then_thePositionKeepsItsIncarnation_untilTheStateIsWhole() throws Exception {
        String synced = "{\"synced\":true,\"revision\":4}";
        try (FakeNode node = new FakeNode(
                        of("old", lines(synced)),
                        of("new", lines()),
                        lines(),
                        of("new", lines("{\"reset\":true}", synced)),
                        FakeNode.SILENCE);
                TrivetClient client = Clients.of(Duration.ofSeconds(30), node.uri());
                Watch watch = client.watch(Range.all(), o -> o.initial(), events::add)) {
            for (String expected : List.of("none", "old", "old", "old", "new")) {
                assertEquals(expected, node.take().headers().getOrDefault("kv-incarnation", "none"));
            }
            assertEquals("new", watch.incarnation());
        }
    }

    @Test
    void when_thePastIsForgotten_then_theWatchFails() throws Exception {
        String forgotten =
                answer(410, "{\"code\":\"compacted\",\"detail\":\"x\"}", "Content-Type: application/problem+json");
        try (FakeNode node = new FakeNode(lines(put(5, "a", "")), forgotten);
                TrivetClient client = Clients.of(Duration.ofSeconds(30), node.uri());
                Watch watch = client.watch(Range.all(), events::add)) {
            CompletionException e =
                    assertThrows(CompletionException.class, () -> watch.ended().join());
            assertEquals("compacted", ((TrivetException) e.getCause()).code());
            assertThrows(TrivetException.class, () -> client.watch(Range.all(), o -> o.from(1), events::add));
        }
    }

    @Test
    void when_theListenerFails_then_theWatchEndsWithThat() throws Exception {
        CountDownLatch looked = new CountDownLatch(1);
        try (FakeNode node = new FakeNode(lines(put(5, "a", ""), put(6, "b", "")));
                TrivetClient client = Clients.of(Duration.ofSeconds(30), node.uri());
                Watch watch = client.watch(Range.all(), event -> {
                    events.add(event);
                    assertDoesNotThrow(() -> looked.await());
                    throw new IllegalStateException("enough");
                })) {
            CompletableFuture<Void> ended = watch.ended();
            looked.countDown();
            CompletionException e = assertThrows(CompletionException.class, ended::join);
            assertEquals("enough", e.getCause().getMessage());
            assertEquals(List.of("CHANGE 5 [a]"), take(1));
            assertEquals(0, events.size());
        }
    }

    /** The listener's failure is a {@code CancellationException}, which a watch that is closed has too. */
    @Test
    void when_nobodyLooksAtAWatchThatFails_then_theProgramIsToldAllTheSame() throws Exception {
        BlockingQueue<Throwable> uncaught = new LinkedBlockingQueue<>();
        Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> uncaught.add(failure));
        try (FakeNode node = new FakeNode(lines(put(5, "a", "")));
                TrivetClient client = Clients.of(Duration.ofSeconds(30), node.uri());
                Watch watch = client.watch(Range.all(), event -> {
                    throw new CancellationException("enough");
                })) {
            assertEquals("enough", uncaught.take().getMessage());
            assertThrows(CancellationException.class, () -> watch.ended().join());

            try (FakeNode replaced = new FakeNode(lines(), FakeNode.problem(410, "compacted", "not_applied"));
                    TrivetClient other = Clients.of(Duration.ofSeconds(30), replaced.uri())) {
                other.watch(Range.all(), events::add);
                assertEquals("compacted", ((TrivetException) uncaught.take()).code());
            }
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(before);
        }
    }

    @Test
    void when_theWatchHasAnEnd_then_itIsOver() throws Exception {
        try (FakeNode node = new FakeNode(lines(put(5, "a", "")), lines("{\"revision\":8,\"changes\":[]}"));
                TrivetClient client = Clients.of(Duration.ofSeconds(30), node.uri());
                Watch watch = client.watch(Range.all(), o -> o.from(3).until(8), events::add)) {
            watch.ended().join();
            assertEquals(1, events.size());
            assertEquals(2, node.waiting());
        }
    }
}

package io.trivet.client;

import static io.trivet.client.FakeNode.CLOSE;
import static io.trivet.client.FakeNode.SILENCE;
import static io.trivet.client.FakeNode.answer;
import static io.trivet.client.FakeNode.problem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.FakeNode.Request;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** What is sent again after a failure, and what is said of it otherwise. */
@Execution(ExecutionMode.CONCURRENT) // each test has nodes of its own, and mostly waits
class RepeatTest {
    private static final String WRITTEN = answer(204, "", "ETag: \"7\"");

    /** Half an answer: whoever waits for the rest waits for ever. */
    private static final String HALF = "HTTP/1.1 204 x\r\nContent-Le";

    private static TrivetClient client(URI... nodes) {
        return Clients.of(Duration.ofSeconds(4), nodes);
    }

    static Stream<Arguments> failures() {
        return Stream.of(
                Arguments.of("there is no leader", problem(503, "no_leader", "not_applied"), true),
                Arguments.of("the node waits for others", problem(503, "starting", "not_applied"), true),
                Arguments.of("a proxy has no node", answer(503, "no server"), false),
                Arguments.of("a proxy has lost its node", answer(502, "bad gateway"), false),
                Arguments.of("the leader has changed", problem(504, "outcome_unknown", "unknown"), false),
                Arguments.of("the node has a bug", problem(500, "internal_error", "unknown"), false),
                Arguments.of("the node dies before it answers", CLOSE, false),
                Arguments.of("the node dies while it answers", HALF, false),
                Arguments.of("the node is frozen", SILENCE, false));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("failures")
    void when_aWriteHasAKey_then_theNextNodeGetsItAgain(String name, String failure, boolean isCertain)
            throws Exception {
        try (FakeNode first = new FakeNode(failure);
                FakeNode second = new FakeNode(WRITTEN);
                TrivetClient client = client(first.uri(), second.uri())) {
            assertEquals(7, client.put("a/b", "1", o -> o.ifAbsent()));
            Request sent = first.take();
            Request again = second.take();
            assertEquals("1", again.body());
            assertEquals("*", again.headers().get("if-none-match"));
            assertEquals(sent.headers().get("idempotency-key"), again.headers().get("idempotency-key"));
            client.put("a/b", "2");
            assertNotEquals(
                    again.headers().get("idempotency-key"),
                    second.take().headers().get("idempotency-key"));
            assertEquals(0, first.waiting(), "the node that works is asked first from now on");
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("failures")
    void when_aWriteHasNoKey_then_itIsRepeatedOnlyIfItWasCertainlyNotDone(
            String name, String failure, boolean isCertain) throws Exception {
        try (FakeNode first = new FakeNode(failure);
                FakeNode second = new FakeNode(answer(204, ""));
                TrivetClient client = client(first.uri(), second.uri())) {
            if (isCertain) {
                client.removeMember("node4");
                assertTrue(second.take().line().startsWith("DELETE /v1/cluster/members/node4?"));
            } else {
                assertThrows(OutcomeUnknownException.class, () -> client.removeMember("node4"));
                assertEquals(0, second.waiting());
            }
        }
    }

    @Test
    void when_nobodyListens_then_nothingWasSent_andTheNextNodeIsAsked() throws Exception {
        try (FakeNode second = new FakeNode(answer(204, ""));
                TrivetClient client = client(FakeNode.nobody(), second.uri())) {
            client.removeMember("node4");
        }
        try (TrivetClient client = Clients.of(Duration.ofMillis(300), FakeNode.nobody())) {
            TrivetException e = assertThrows(TrivetException.class, () -> client.put("a", "1"));
            assertEquals(TrivetException.class, e.getClass(), "it was certainly not done");
            assertTrue(e.getMessage().contains("no node responds at"), e.getMessage());
        }
    }

    /** Each of these takes longer than there is time. */
    @Test
    void when_theTimeIsUpBeforeAnythingWasSent_then_theWriteWasCertainlyNotDone() throws Exception {
        try (FullPort full = new FullPort(InetAddress.getLoopbackAddress(), 0);
                ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            URI handshake = URI.create("https://127.0.0.1:" + silent.getLocalPort());
            for (URI node : List.of(full.uri(), handshake)) {
                try (TrivetClient client = Clients.of(Duration.ofMillis(300), node)) {
                    TrivetException e = assertThrows(TrivetException.class, () -> client.put("a", "1"));
                    assertEquals(TrivetException.class, e.getClass(), e.getMessage());
                }
                TrivetClient closed = client(node);
                CompletableFuture<Long> put = closed.async().put("a", "1");
                closed.close();
                ExecutionException e = assertThrows(ExecutionException.class, put::get);
                assertEquals(TrivetException.class, e.getCause().getClass(), e.getMessage());
            }
        }
    }

    /** Such as when a cluster of one node is restarted. */
    @Test
    void when_theOnlyNodeDiesWithAWrite_then_evenWhoFailsFastLearnsWhatBecameOfIt() throws Exception {
        URI node = FakeNode.nobody();
        FakeNode dying = new FakeNode(node.getPort(), CLOSE);
        try (TrivetClient client =
                TrivetClient.builder(node.toString()).failFast().build()) {
            CompletableFuture<Long> put = client.async().put("a", "1");
            String key = dying.take().headers().get("idempotency-key");
            dying.close();
            assertThrows(TimeoutException.class, () -> put.get(500, TimeUnit.MILLISECONDS));
            try (FakeNode back = new FakeNode(node.getPort(), answer(201, "", "ETag: \"5\""))) {
                assertEquals(5, put.get());
                assertEquals(key, back.take().headers().get("idempotency-key"));
            }
        }
    }

    @Test
    void when_theRepeatIsRefused_then_theFirstMayHaveBeenDone() throws Exception {
        try (FakeNode first = new FakeNode(CLOSE);
                FakeNode second = new FakeNode(problem(403, "forbidden", "not_applied"));
                TrivetClient client = client(first.uri(), second.uri())) {
            assertThrows(OutcomeUnknownException.class, () -> client.put("a", "1"));
        }
        try (FakeNode only = new FakeNode(problem(403, "forbidden", "not_applied"));
                TrivetClient client = client(only.uri())) {
            TrivetException e = assertThrows(TrivetException.class, () -> client.put("a", "1"));
            assertEquals("forbidden", e.code());
            assertEquals(TrivetException.class, e.getClass());
        }
    }

    @Test
    void when_theRepeatIsDecidedByTheLog_then_thatIsTheOutcome() throws Exception {
        String failed = answer(
                412, "{\"code\":\"precondition_failed\"}", "Content-Type: application/problem+json", "ETag: \"9\"");
        try (FakeNode first = new FakeNode(CLOSE);
                FakeNode second = new FakeNode(failed);
                TrivetClient client = client(first.uri(), second.uri())) {
            ConditionFailedException e =
                    assertThrows(ConditionFailedException.class, () -> client.put("a", "1", o -> o.ifRevision(8)));
            assertEquals(9, e.modRevision());
        }
    }

    @Test
    void when_aReadFails_then_itIsSentAgain_andNeverUnknown() throws Exception {
        try (FakeNode first = new FakeNode(SILENCE);
                FakeNode second = new FakeNode(answer(200, "x", "ETag: \"7\""));
                TrivetClient client = client(first.uri(), second.uri())) {
            assertEquals("x", client.get("a").orElseThrow().text());
        }
        try (FakeNode only = new FakeNode(SILENCE);
                TrivetClient client = Clients.of(Duration.ofMillis(300), only.uri())) {
            TrivetException e = assertThrows(TrivetException.class, () -> client.get("a"));
            assertEquals(TrivetException.class, e.getClass());
        }
    }

    @Test
    void when_theClientIsNotToRepeat_then_eachCallIsOneRequestWithoutAKey() throws Exception {
        try (FakeNode first = new FakeNode(problem(503, "no_leader", "not_applied"), WRITTEN);
                TrivetClient client = TrivetClient.builder(first.uri().toString())
                        .repeats(false)
                        .build()) {
            assertEquals(
                    "no_leader",
                    assertThrows(TrivetException.class, () -> client.put("a", "1"))
                            .code());
            assertEquals(null, first.take().headers().get("idempotency-key"));
            client.put("a", "1", o -> o.idempotencyKey("mine"));
            assertEquals("mine", first.take().headers().get("idempotency-key"));
        }
    }

    @Test
    void when_theRateIsLimited_then_theSameNodeIsAskedOnceItAllows() throws Exception {
        String slower =
                answer(429, "{\"code\":\"rate_exceeded\"}", "Content-Type: application/problem+json", "Retry-After: 1");
        try (FakeNode first = new FakeNode(slower, WRITTEN);
                FakeNode second = new FakeNode(WRITTEN);
                TrivetClient client = client(first.uri(), second.uri())) {
            client.put("a", "1");
            assertEquals(2, first.waiting());
            assertEquals(0, second.waiting());
        }
    }

    @Test
    void when_aTokenChanges_then_theNextRequestHasTheNewOne() throws Exception {
        String[] token = {"old"};
        try (FakeNode node = new FakeNode(WRITTEN);
                TrivetClient client = TrivetClient.builder(node.uri().toString())
                        .token(() -> token[0])
                        .build()) {
            client.put("a", "1");
            token[0] = "new";
            client.put("a", "1");
            assertEquals("Bearer old", node.take().headers().get("authorization"));
            assertEquals("Bearer new", node.take().headers().get("authorization"));
        }
    }

    @Test
    void when_aSuppliedTokenIsRefused_then_itIsRetriedOnlyIfTheClientWasServed() throws Exception {
        String refused = problem(401, "unauthenticated", "not_applied");
        try (FakeNode node = new FakeNode(refused, WRITTEN, refused, WRITTEN, WRITTEN, refused, WRITTEN);
                TrivetClient supplied = TrivetClient.builder(node.uri().toString())
                        .token(() -> "t")
                        .build();
                TrivetClient fixed =
                        TrivetClient.builder(node.uri().toString()).token("t").build()) {
            assertEquals(
                    401,
                    assertThrows(TrivetException.class, () -> supplied.put("a", "1"))
                            .status());
            supplied.put("a", "1");
            supplied.put("a", "1");
            fixed.put("a", "1");
            assertEquals(
                    401,
                    assertThrows(TrivetException.class, () -> fixed.put("a", "1"))
                            .status());
        }
    }

    @Test
    void when_theTokenHasChangedDuringTheFirstRequest_then_its401IsRetried() throws Exception {
        Iterator<String> tokens = List.of("old", "new", "new").iterator();
        try (FakeNode node = new FakeNode(problem(401, "unauthenticated", "not_applied"), WRITTEN);
                TrivetClient client = TrivetClient.builder(node.uri().toString())
                        .token(tokens::next)
                        .build()) {
            client.put("a", "1");
            assertEquals("Bearer old", node.take().headers().get("authorization"));
            assertEquals("Bearer new", node.take().headers().get("authorization"));
        }
    }

    @Test
    void when_theTokenIsMissingForARetry_then_theFirstAttemptMayHaveBeenDone() throws Exception {
        Iterator<String> tokens = List.of("only once").iterator();
        try (FakeNode node = new FakeNode(CLOSE);
                TrivetClient client = TrivetClient.builder(node.uri().toString())
                        .token(tokens::next)
                        .build()) {
            assertThrows(OutcomeUnknownException.class, () -> client.put("a", "1"));
        }
    }

    @Test
    void when_aTokenIsDeletedAgain_then_theFirstTimeCounts() throws Exception {
        String missing = problem(404, "token_not_found", "not_applied");
        try (FakeNode first = new FakeNode(CLOSE);
                FakeNode second = new FakeNode(missing);
                TrivetClient client = client(first.uri(), second.uri())) {
            assertTrue(client.deleteToken("17"));
            assertFalse(client.deleteToken("17"));
        }
    }

    /** Their timeout is a day. */
    @Test
    void when_peopleWaitForTheAnswer_then_nobodyIsAskedForLong() throws Exception {
        URI nobody = FakeNode.nobody();
        try (FakeNode waits = new FakeNode(problem(503, "starting", "not_applied"));
                TrivetClient client = Clients.of(Duration.ofDays(1), waits.uri(), nobody);
                TrivetClient lost = Clients.of(Duration.ofDays(1), nobody)) {
            TrivetException starting = assertThrows(TrivetException.class, client::status);
            assertEquals(waits.uri() + " is unavailable: it says why", starting.getMessage());
            assertEquals(1, waits.waiting());
            TrivetException alone = assertThrows(TrivetException.class, () -> lost.removeMember("node4"));
            assertEquals("no node responds at " + nobody, alone.getMessage());
            assertEquals(Set.of(nobody), alone.silentNodes().keySet());
        }
    }

    @Test
    void when_aNodeKnowsNoLeader_then_anotherIsAskedForTheStatus() throws Exception {
        try (FakeNode cutOff = new FakeNode(answer(200, "{\"leader\":null,\"term\":3}"));
                FakeNode other = new FakeNode(answer(404, "a web server"), answer(200, "{\"leader\":\"b\"}"));
                TrivetClient client = client(cutOff.uri(), other.uri())) {
            assertEquals(3, client.status().term(), "what there is, as nobody knows better");
            assertEquals("b", client.status().leader());
        }
    }
}

package io.trivet.client;

import static io.trivet.client.FakeNode.SILENCE;
import static io.trivet.client.FakeNode.answer;
import static io.trivet.client.FakeNode.problem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Locks that are lost in all the ways there are. */
class LockTest {
    private static final String GRANTED = answer(200, "{\"key\":\"job\",\"token\":43,\"ttl\":\"6s\"}");

    /** A grant that is older than a third of it is renewed at once, which a busy machine must not make of these. */
    private static final Duration TTL = Duration.ofSeconds(6);

    /** Loads the classes that a request needs, which takes seconds on a busy machine. */
    @BeforeAll
    static void lockOnce() throws Exception {
        try (FakeNode node = new FakeNode(GRANTED);
                TrivetClient client = Clients.of(Duration.ofSeconds(30), node.uri())) {
            client.lock("job").close();
        }
    }

    @Test
    void when_nobodyAnswersTheRenewals_then_theTaskIsInterrupted() throws Exception {
        try (FakeNode node = new FakeNode(GRANTED, SILENCE);
                TrivetClient client = Clients.of(Duration.ofSeconds(30), node.uri())) {
            Lock lock = client.lock("job", o -> o.ttl(TTL));
            assertTrue(lock.isHeld());
            LockLostException e = assertThrows(
                    LockLostException.class, () -> lock.runWhileHeld(held -> new CountDownLatch(1).await()));
            assertInstanceOf(InterruptedException.class, e.getCause());
            assertFalse(Thread.currentThread().isInterrupted(), "the interrupt was for the task alone");
            assertFalse(lock.isHeld());
        }
    }

    @Test
    void when_theClusterSaysThatItIsLost_then_theTaskIsInterruptedAtOnce() throws Exception {
        try (FakeNode node = new FakeNode(GRANTED, problem(409, "lock_lost", "not_applied"));
                TrivetClient client = Clients.of(Duration.ofSeconds(30), node.uri())) {
            Lock lock = client.lock("job", o -> o.ttl(TTL));
            assertThrows(LockLostException.class, () -> lock.runWhileHeld(held -> new CountDownLatch(1).await()));
            node.take();
            assertTrue(node.take().line().startsWith("PUT /v1/locks/job?token=43&"));
        }
    }

    @Test
    void when_theTaskIgnoresTheLoss_then_itIsToldAllTheSame() throws Exception {
        try (FakeNode node = new FakeNode(GRANTED, problem(409, "lock_lost", "not_applied"));
                TrivetClient client = Clients.of(Duration.ofSeconds(30), node.uri())) {
            Lock lock = client.lock("job", o -> o.ttl(TTL));
            assertThrows(
                    LockLostException.class,
                    () -> lock.runWhileHeld(held -> held.lost().join()));
        }
    }

    @Test
    void when_theTaskEnds_then_theLockIsReleased_andWhatItThrowsComesOut() throws Exception {
        try (FakeNode node = new FakeNode(GRANTED);
                TrivetClient client = Clients.of(Duration.ofSeconds(30), node.uri())) {
            client.lock("job").runWhileHeld(lock -> assertEquals(43, lock.token()));
            node.take();
            assertTrue(node.take().line().startsWith("DELETE /v1/locks/job?token=43&"));
            Lock lock = client.lock("job");
            assertThrows(
                    java.io.IOException.class,
                    () -> lock.runWhileHeld(held -> {
                        throw new java.io.IOException("the task's own");
                    }));
        }
    }

    @Test
    void when_theGrantMayBeOld_then_itIsRenewedBeforeAnybodyReliesOnIt() throws Exception {
        // The first request gets no answer in its third of the timeout. The lock may have been granted since then.
        try (FakeNode first = new FakeNode(SILENCE);
                FakeNode second = new FakeNode(GRANTED);
                TrivetClient client = Clients.of(TTL, first.uri(), second.uri())) {
            Lock lock = client.tryLock("job", Duration.ZERO, o -> o.ttl(TTL)).orElseThrow();
            assertEquals(
                    first.take().headers().get("idempotency-key"),
                    second.take().headers().get("idempotency-key"));
            assertTrue(second.take().line().startsWith("PUT /v1/locks/job?token=43&"));
            lock.close();
        }
    }

    private static void awaitRequest(FakeNode node) throws InterruptedException {
        while (node.waiting() == 0) {
            Thread.sleep(10);
        }
    }

    /** The first request may have been granted the lock, so the second asks with the same key, which tells. */
    private static void assertGivenBack(FakeNode node) throws InterruptedException {
        String once = node.take().headers().get("idempotency-key");
        FakeNode.Request again = node.take();
        assertEquals(once, again.headers().get("idempotency-key"));
        assertTrue(again.body().contains("\"wait\":\"0ms\""), again.body());
        assertTrue(node.take().line().startsWith("DELETE /v1/locks/job?token=43&"));
    }

    @Test
    void when_aThreadThatWaitsForALockIsInterrupted_then_theLockIsReleasedOnceItIsGranted() throws Exception {
        try (FakeNode node = new FakeNode(SILENCE, GRANTED);
                TrivetClient client = Clients.of(Duration.ofSeconds(30), node.uri())) {
            CompletableFuture<Object> end = new CompletableFuture<>();
            Thread waiter = new Thread(() -> {
                end.complete(assertThrows(OutcomeUnknownException.class, () -> client.lock("job")));
            });
            waiter.start();
            awaitRequest(node);
            waiter.interrupt();
            end.join();
            assertGivenBack(node);
        }
    }

    @Test
    void when_aLockIsNotWantedAnyMore_then_evenAClosedClientReleasesIt() throws Exception {
        try (FakeNode node = new FakeNode(SILENCE, GRANTED)) {
            TrivetClient client = Clients.of(Duration.ofSeconds(30), node.uri());
            var lock = client.async().tryLock("job", Duration.ZERO, o -> {});
            awaitRequest(node);
            lock.cancel(false);
            client.close();
            assertGivenBack(node);
        }
    }

    @Test
    void when_nobodyKnowsWhetherALockWasGranted_then_itIsReleased() throws Exception {
        try (FakeNode node = new FakeNode(FakeNode.CLOSE, GRANTED);
                TrivetClient client = TrivetClient.builder(node.uri().toString())
                        .repeats(false)
                        .build()) {
            assertThrows(OutcomeUnknownException.class, () -> client.tryLock("job", Duration.ZERO, o -> {}));
            assertGivenBack(node);
        }
    }

    /** The client asks for the token once for each request, on the calling thread. */
    @Test
    void when_aRequestFailsAtOnce_then_theLockIsGivenBackOnce() throws Exception {
        AtomicInteger requests = new AtomicInteger();
        try (FakeNode node = new FakeNode(SILENCE);
                TrivetClient client = TrivetClient.builder(node.uri().toString())
                        .timeout(Duration.ofHours(1))
                        .token(() -> requests.incrementAndGet() == 1 ? "no\nheader" : "")
                        .build()) {
            assertTrue(client.async().tryLock("job", Duration.ZERO, o -> {}).isCompletedExceptionally());
            assertEquals(2, requests.get());
        }
    }

    @Test
    void when_aLeaseIsNotWantedAnyMore_then_itIsEnded() throws Exception {
        try (FakeNode node = new FakeNode(SILENCE, answer(201, "{\"id\":\"17\"}"));
                TrivetClient client = Clients.of(Duration.ofSeconds(30), node.uri())) {
            var lease = client.async().lease(Duration.ofMinutes(1));
            String once = node.take().headers().get("idempotency-key");
            lease.cancel(false);
            assertEquals(once, node.take().headers().get("idempotency-key"));
            assertTrue(node.take().line().startsWith("DELETE /v1/leases/17?"));
        }
    }

    /** Its connection is kept alive by the server for longer than anybody would wait for this test. */
    @Test
    void when_aClientIsClosed_then_theThreadsOfTheJdksClientEndToo() throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> exchange.sendResponseHeaders(204, -1));
        server.start();
        ThreadGroup group = new ThreadGroup("one client");
        Thread program = new Thread(group, () -> {
            URI node = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
            try (TrivetClient client = Clients.of(Duration.ofSeconds(30), node)) {
                client.put("a", "1");
            }
        });
        program.start();
        program.join();
        while (group.activeCount() > 0) {
            Thread.sleep(10);
        }
        server.stop(0);
    }

    @Test
    void when_theClientIsClosed_then_itsLocksAreLost_andItsThreadsEnd() throws Exception {
        try (FakeNode node = new FakeNode(GRANTED, SILENCE)) {
            TrivetClient client = Clients.of(Duration.ofSeconds(30), node.uri());
            Lock lock = client.lock("job");
            var pending = client.async().put("a", "1", o -> {});
            node.take();
            node.take();
            client.close();
            lock.lost().join();
            assertInstanceOf(
                    OutcomeUnknownException.class,
                    assertThrows(Exception.class, pending::get).getCause());
            while (Thread.getAllStackTraces().keySet().stream()
                    .anyMatch(thread -> thread.getName().equals("trivet-client"))) {
                Thread.sleep(10);
            }
        }
    }
}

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
import io.trivet.testing.Poll;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Locks that are lost in all the ways there are. */
class LockTest {
    private static final String GRANTED = answer(200, "{\"key\":\"job\",\"token\":43,\"ttl\":\"6s\"}");

    private static final Duration TTL = Duration.ofSeconds(6);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ManualClock clock = new ManualClock();

    /** A task that lasts until it is interrupted, and lets this time pass. */
    private Lock.Task<InterruptedException> blocking(Duration time) {
        return held -> {
            clock.advance(time);
            new CountDownLatch(1).await();
        };
    }

    @Test
    void when_nobodyAnswersTheRenewals_then_theTaskIsInterrupted() throws Exception {
        try (FakeNode node = new FakeNode(GRANTED, SILENCE, answer(204, ""));
                TrivetClient client = Clients.of(clock, TIMEOUT, node.uri())) {
            Lock lock = client.lock("job", o -> o.ttl(TTL));
            clock.advance(TTL.dividedBy(3));
            node.take();
            assertTrue(node.take().line().startsWith("PUT /v1/locks/job?token=43 "));
            assertTrue(lock.isHeld());
            Duration almostTheRest = Duration.ofMillis(3_500); // the loss is reported before the TTL is over
            LockLostException e =
                    assertThrows(LockLostException.class, () -> lock.runWhileHeld(blocking(almostTheRest)));
            assertInstanceOf(InterruptedException.class, e.getCause());
            assertFalse(Thread.currentThread().isInterrupted(), "the interrupt was for the task alone");
            assertFalse(lock.isHeld());
        }
    }

    @Test
    void when_aRenewalIsSlowerThanItsShareOfTheTimeout_then_itsResponseStillCounts() throws Exception {
        try (FakeNode slow = new FakeNode(GRANTED, SILENCE, GRANTED);
                FakeNode frozen = new FakeNode(SILENCE);
                TrivetClient client = Clients.of(clock, TIMEOUT, slow.uri(), frozen.uri())) {
            Lock lock = client.lock("job", o -> o.ttl(TTL));
            slow.take();
            clock.advance(TTL.dividedBy(3));
            slow.take();
            Duration share = Duration.ofMillis(3_400).dividedBy(3); // its timer starts after the request is sent
            Poll.until(() -> clock.hasTimerIn(share));
            clock.advance(TTL.dividedBy(3));
            assertTrue(frozen.take().line().startsWith("PUT "), "the next node is asked meanwhile");

            slow.respond(1, GRANTED);
            assertTrue(frozen.take().line().startsWith("PUT "), "the next renewal is due at once");
            clock.advance(Duration.ofMillis(1_500));
            assertTrue(lock.isHeld());
        }
    }

    @Test
    void when_theClusterSaysThatItIsLost_then_theTaskIsInterruptedAtOnce() throws Exception {
        try (FakeNode node = new FakeNode(GRANTED, problem(409, "lock_lost", "not_applied"));
                TrivetClient client = Clients.of(clock, TIMEOUT, node.uri())) {
            Lock lock = client.lock("job", o -> o.ttl(TTL));
            assertThrows(LockLostException.class, () -> lock.runWhileHeld(blocking(TTL.dividedBy(3))));
            node.take();
            assertTrue(node.take().line().startsWith("PUT /v1/locks/job?token=43 "));
        }
    }

    @Test
    void when_anotherClusterRefusesTheRenewal_then_theTaskIsInterruptedAtOnce() throws Exception {
        String granted = answer(200, "{\"token\":43}", "Kv-Incarnation: former");
        try (FakeNode node = new FakeNode(granted, problem(410, "compacted", "not_applied"));
                TrivetClient client = Clients.of(clock, TIMEOUT, node.uri())) {
            Lock lock = client.lock("job", o -> o.ttl(TTL));
            assertThrows(LockLostException.class, () -> lock.runWhileHeld(blocking(TTL.dividedBy(3))));
            node.take();
            assertEquals("former", node.take().headers().get("kv-incarnation"));
        }
    }

    @Test
    void when_theTaskIgnoresTheLoss_then_itIsToldAllTheSame() throws Exception {
        try (FakeNode node = new FakeNode(GRANTED, problem(409, "lock_lost", "not_applied"));
                TrivetClient client = Clients.of(clock, TIMEOUT, node.uri())) {
            Lock lock = client.lock("job", o -> o.ttl(TTL));
            assertThrows(
                    LockLostException.class,
                    () -> lock.runWhileHeld(held -> {
                        clock.advance(TTL.dividedBy(3));
                        held.lost().join();
                    }));
        }
    }

    @Test
    void when_aNodeCannotDelayARelease_then_theMinimumHoldIsARenewal() throws Exception {
        try (FakeNode node = new FakeNode(GRANTED, problem(400, "unknown_parameter", "not_applied"), GRANTED);
                TrivetClient client = Clients.of(clock, TIMEOUT, node.uri())) {
            client.lock("job", o -> o.holdAtLeast(Duration.ofHours(1))).close();
            node.take();
            assertTrue(node.take().line().startsWith("DELETE /v1/locks/job?token=43&after="));
            assertTrue(node.take().line().startsWith("PUT /v1/locks/job?token=43&"));
        }
    }

    @Test
    void when_theTaskEnds_then_theLockIsReleased_andWhatItThrowsComesOut() throws Exception {
        try (FakeNode node = new FakeNode(GRANTED);
                TrivetClient client = Clients.of(clock, TIMEOUT, node.uri())) {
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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void when_theThreadIsInterrupted_then_closeStillWaitsForTheRelease(boolean isLease) throws Exception {
        try (FakeNode node = new FakeNode(isLease ? answer(201, "{\"id\":\"17\"}") : GRANTED, SILENCE);
                TrivetClient client = Clients.of(clock, TIMEOUT, node.uri())) {
            AutoCloseable held = isLease ? client.lease(TTL) : client.lock("job");
            FutureTask<Boolean> close = new FutureTask<>(() -> {
                Thread.currentThread().interrupt();
                held.close();
                return Thread.interrupted();
            });
            Thread closer = new Thread(close);
            closer.start();
            node.take();
            node.take();
            Poll.until(() -> close.isDone() || closer.getState() == Thread.State.TIMED_WAITING);
            assertFalse(close.isDone());
            node.respond(1, answer(204, ""));
            assertTrue(close.get(), "it stays interrupted");
        }
    }

    @Test
    void when_theGrantMayBeOld_then_itIsRenewedBeforeAnybodyReliesOnIt() throws Exception {
        // The first request gets no answer in its third of the timeout. The lock may have been granted since then.
        try (FakeNode first = new FakeNode(SILENCE);
                FakeNode second = new FakeNode(GRANTED);
                TrivetClient client = Clients.of(clock, TTL, first.uri(), second.uri())) {
            var granted = client.async().tryLock("job", Duration.ZERO, o -> o.ttl(TTL));
            String once = first.take().headers().get("idempotency-key");
            clock.advance(TTL.dividedBy(3));
            Lock lock = granted.join().orElseThrow();
            assertEquals(once, second.take().headers().get("idempotency-key"));
            assertTrue(second.take().line().startsWith("PUT /v1/locks/job?token=43&"));
            lock.close();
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
                TrivetClient client = Clients.of(clock, TIMEOUT, node.uri())) {
            FutureTask<?> end =
                    new FutureTask<>(() -> assertThrows(OutcomeUnknownException.class, () -> client.lock("job")));
            Thread waiter = new Thread(end);
            waiter.start();
            Poll.until(() -> node.waiting() > 0);
            waiter.interrupt();
            end.get();
            assertGivenBack(node);
        }
    }

    @Test
    void when_aLockIsNotWantedAnyMore_then_evenAClosedClientReleasesIt() throws Exception {
        try (FakeNode node = new FakeNode(SILENCE, GRANTED)) {
            TrivetClient client = Clients.of(clock, TIMEOUT, node.uri());
            var lock = client.async().tryLock("job", Duration.ZERO);
            Poll.until(() -> node.waiting() > 0);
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
            assertThrows(OutcomeUnknownException.class, () -> client.tryLock("job", Duration.ZERO));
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
            assertTrue(client.async().tryLock("job", Duration.ZERO).isCompletedExceptionally());
            assertEquals(2, requests.get());
        }
    }

    @Test
    void when_aLeaseIsNotWantedAnyMore_then_itIsEnded() throws Exception {
        try (FakeNode node = new FakeNode(SILENCE, answer(201, "{\"id\":\"17\"}"));
                TrivetClient client = Clients.of(clock, TIMEOUT, node.uri())) {
            var lease = client.async().lease(Duration.ofMinutes(1));
            String once = node.take().headers().get("idempotency-key");
            lease.cancel(false);
            assertEquals(once, node.take().headers().get("idempotency-key"));
            assertTrue(node.take().line().startsWith("DELETE /v1/leases/17?"));
        }
    }

    /** Its connection is kept alive by the server for longer than anybody would wait for this test. */
    @Test
    void when_aClientIsClosed_then_itsThreadsEndThoughAConnectionIsIdle() throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("ETag", "\"7\"");
            exchange.getResponseHeaders().add("Kv-Revision", "7");
            exchange.sendResponseHeaders(204, -1);
        });
        server.start();
        ThreadGroup group = new ThreadGroup("one client");
        FutureTask<Long> program = new FutureTask<>(() -> {
            URI node = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
            try (TrivetClient client = Clients.of(TIMEOUT, node)) {
                return client.put("a", "1");
            }
        });
        try {
            new Thread(group, program).start();
            assertEquals(7, program.get());
            Poll.until(() -> group.activeCount() == 0);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void when_theClientIsClosed_then_itsLocksAreLost_andItsThreadsEnd() throws Exception {
        try (FakeNode node = new FakeNode(GRANTED, SILENCE)) {
            ThreadGroup group = new ThreadGroup("one client");
            FutureTask<?> program = new FutureTask<>(() -> {
                TrivetClient client = Clients.of(TIMEOUT, node.uri());
                Lock lock = client.lock("job");
                var pending = client.async().put("a", "1");
                node.take();
                node.take();
                client.close();
                lock.lost().join();
                return assertThrows(Exception.class, pending::get).getCause();
            });
            new Thread(group, program).start();
            assertInstanceOf(OutcomeUnknownException.class, program.get());
            Poll.until(() -> group.activeCount() == 0);
        }
    }
}

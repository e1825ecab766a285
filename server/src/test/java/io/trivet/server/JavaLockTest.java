package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.trivet.client.Keys;
import io.trivet.client.Lease;
import io.trivet.client.Lock;
import io.trivet.client.LockLostException;
import io.trivet.client.Range;
import io.trivet.client.TrivetClient;
import io.trivet.client.admin.Permission;
import io.trivet.client.admin.Token;
import io.trivet.testing.Poll;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The Java client's locks work alike with a TTL and on a lease. Only the client's time is skipped, so nothing expires in the node. */
@Tag("gate")
class JavaLockTest {
    private static final String ROOT = "root-token-of-the-tests";
    private static final Duration TTL = Duration.ofHours(1);
    private static final Duration RENEWAL = TTL.dividedBy(3);

    @TempDir
    private static Path folder;

    private static TestNode node;
    private static TrivetClient other;

    private final String key = UUID.randomUUID() + Keys.of(new byte[] {' ', (byte) 0xFF});
    private final SkippingClock clock = new SkippingClock();
    private final AtomicInteger requests = new AtomicInteger();
    private Token.Created token;
    private Relay network;
    private TrivetClient client;
    private Lease lease;

    enum Lifetime {
        TTL,
        LEASE
    }

    enum End {
        CLOSED,
        CLOSED_IN_AN_OUTAGE,
        DELETED,
        TAKEN_BY_ANOTHER,
        TAKEN_AGAIN,
        CUT_OFF,
        TOKEN_REVOKED,
        CLIENT_CLOSED,
        LEASE_CLOSED,
        LEASE_REVOKED
    }

    @BeforeAll
    static void start() throws Exception {
        node = new TestNode(folder, "auth.root_token=" + ROOT, "limits.max_operations=16");
        node.awaitReady();
        other = TrivetClient.builder("http://127.0.0.1:" + node.port())
                .token(ROOT)
                .build();
    }

    @AfterAll
    static void stop() {
        other.close();
        node.close();
    }

    @BeforeEach
    void connect() throws Exception {
        token = other.createToken("", Permission.writeKey(key), Permission.writePrefix(key + "/"));
        network = new Relay(List.of(node.port()));
        client = clock.client(network.port(), () -> {
            requests.incrementAndGet();
            return token.secret();
        });
        lease = client.lease(TTL);
    }

    @AfterEach
    void disconnect() throws Exception {
        client.close();
        network.close();
    }

    private Lock lock(Lifetime lifetime) {
        return client.lock(key, lifetime == Lifetime.TTL ? o -> o.ttl(TTL) : o -> o.lease(lease));
    }

    private void skipUntil(Poll.Check<RuntimeException> condition) {
        Poll.until(() -> {
            clock.skip(Duration.ofSeconds(1));
            return condition.holds();
        });
    }

    static Stream<Arguments> ends() {
        return Stream.of(End.values())
                .flatMap(end -> Stream.of(Lifetime.values())
                        .filter(lifetime ->
                                lifetime == Lifetime.LEASE || !end.name().startsWith("LEASE"))
                        .map(lifetime -> Arguments.of(lifetime, end)));
    }

    @ParameterizedTest
    @MethodSource("ends")
    void when_aLockEnds_then_itIsNotHeld_andItsTaskIsInterrupted(Lifetime lifetime, End end) throws Exception {
        Lock lock = lock(lifetime);
        CompletableFuture<Void> running = new CompletableFuture<>();
        Future<Void> ending = running.thenRunAsync(() -> end(lock, lifetime, end), OwnThread::run);

        LockLostException lost = assertThrows(
                LockLostException.class,
                () -> lock.runWhileHeld(held -> {
                    assertTrue(held.isHeld());
                    running.complete(null);
                    new CountDownLatch(1).await();
                }));

        ending.get();
        assertInstanceOf(InterruptedException.class, lost.getCause());
        assertFalse(lock.isHeld());
        assertEquals(
                end != End.CLOSED && end != End.CLOSED_IN_AN_OUTAGE, lock.lost().isDone());
        assertNull(assertThrows(LockLostException.class, () -> lock.runWhileHeld(held -> fail()))
                .getCause());
        switch (end) {
            case TAKEN_BY_ANOTHER, TAKEN_AGAIN -> assertTrue(other.get(key).isPresent());
            case CUT_OFF, TOKEN_REVOKED, CLIENT_CLOSED -> {} // it expires
            case CLOSED, CLOSED_IN_AN_OUTAGE, DELETED, LEASE_CLOSED, LEASE_REVOKED ->
                skipUntil(() -> other.get(key).isEmpty());
        }
    }

    private void end(Lock lock, Lifetime lifetime, End end) {
        switch (end) {
            case CLOSED -> lock.close();
            case CLOSED_IN_AN_OUTAGE -> releaseInAnOutage(lock);
            case DELETED, TAKEN_BY_ANOTHER, TAKEN_AGAIN -> {
                other.delete(key);
                if (end == End.TAKEN_BY_ANOTHER) {
                    other.lock(key);
                } else if (end == End.TAKEN_AGAIN) {
                    lock(lifetime);
                }
                clock.skip(RENEWAL);
            }
            case CUT_OFF -> {
                network.freeze();
                clock.skip(TTL.dividedBy(10).multipliedBy(9));
            }
            case TOKEN_REVOKED -> {
                other.deleteToken(token.id());
                int before = requests.get();
                clock.skip(RENEWAL);
                skipUntil(() -> requests.get() > before + 2);
                clock.skip(RENEWAL.multipliedBy(2));
            }
            case CLIENT_CLOSED -> client.close();
            case LEASE_CLOSED -> lease.close();
            case LEASE_REVOKED -> {
                other.endLease(lease.id());
                clock.skip(RENEWAL);
            }
        }
    }

    private void releaseInAnOutage(Lock lock) {
        network.freeze();
        skipUntil(lock.release()::isDone);
        assertTrue(other.get(key).isPresent());
        network.thaw();
    }

    @ParameterizedTest
    @EnumSource
    void when_aReleaseFails_then_itIsRetried(Lifetime lifetime) {
        releaseInAnOutage(lock(lifetime));
        skipUntil(() -> other.get(key).isEmpty());
    }

    @ParameterizedTest
    @EnumSource
    void when_theTaskClosesItsLock_then_itGoesOn(Lifetime lifetime) {
        lock(lifetime).runWhileHeld(held -> {
            held.close();
            assertFalse(held.isHeld());
            assertTrue(client.get(key).isEmpty());
        });
    }

    @ParameterizedTest
    @EnumSource
    void when_aListenerBlocks_then_theTaskIsStillInterrupted(Lifetime lifetime) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Lock lock = lock(lifetime);
        assertThrows(
                LockLostException.class,
                () -> lock.runWhileHeld(held -> {
                    held.lost().thenRun(done::join);
                    OwnThread.run(client::close);
                    new CountDownLatch(1).await();
                }));
        done.complete(null);
    }

    /** The last lock is checked last, so its loss shows that a renewal is complete. */
    @Test
    void when_aLeaseHasManyLocks_then_fewRequestsKeepThem() throws Exception {
        List<Lock> locks = IntStream.range(0, 30)
                .mapToObj(i -> client.lock(key + "/" + i, o -> o.lease(lease)))
                .toList();
        other.put(locks.get(0).key(), "another value", o -> o.keepTtl());
        for (int renewal = 0; renewal < 4; renewal++) {
            Lock last = lock(Lifetime.LEASE);
            other.delete(key);
            requests.set(0);
            clock.skip(RENEWAL);
            last.lost().get();
            assertTrue(requests.get() < locks.size() / 2, requests::toString);
        }
        assertTrue(locks.stream().allMatch(Lock::isHeld));
        assertEquals(locks.size(), other.count(Range.prefix(key)));
    }

    @Test
    void when_aRequestForAForbiddenKeyIsCancelled_then_theOtherLocksAreStillChecked() throws Exception {
        Lock lock = lock(Lifetime.LEASE);
        network.freeze();
        client.async().tryLock("forbidden", Duration.ZERO, o -> o.lease(lease)).cancel(false);
        network.thaw();
        other.delete(key);
        clock.skip(RENEWAL);
        Poll.until(() -> !lock.isHeld());
    }

    @Test
    void when_aLockIsLostWhileItsLeaseLives_then_itIsReleased() throws Exception {
        try (TrivetClient second = new SkippingClock().client(node.port(), token::secret)) {
            second.lock(key, o -> o.lease(lease));
        }
        assertTrue(other.get(key).isPresent());
        clock.skip(TTL.dividedBy(10));
        Poll.until(() -> other.get(key).isEmpty());
    }

    @Test
    void when_aRequestArrivesAfterItsRetryWasRefused_then_theLeaseDoesNotKeepTheLock() throws Exception {
        Lock first = other.lock(key);
        network.freeze();
        var refused = client.async().tryLock(key, Duration.ZERO, o -> o.lease(lease));
        Poll.until(() -> network.dropped().endsWith("}"));
        network.thaw();
        assertTrue(refused.get().isEmpty());
        first.close();
        try (Socket late = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
            late.getOutputStream().write(network.dropped().getBytes(StandardCharsets.ISO_8859_1));
            Poll.until(() -> other.get(key).isPresent());
        }

        clock.skip(RENEWAL);

        Poll.until(() -> other.get(key).isEmpty());
    }
}

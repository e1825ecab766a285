package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.Lock;
import io.trivet.client.LockLostException;
import io.trivet.client.Operation;
import io.trivet.client.Range;
import io.trivet.client.Transaction;
import io.trivet.client.TrivetClient;
import io.trivet.client.Watch;
import io.trivet.client.WatchEvent;
import io.trivet.testing.Poll;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java client with three nodes, and connections that do not last. */
class JavaClientClusterTest {
    private static final int WRITES = 100;

    @TempDir
    private static Path folder;

    private static TestCluster cluster;
    private static List<Integer> ports;

    @BeforeAll
    static void start() throws Exception {
        cluster = new TestCluster(folder);
        ports = List.of(cluster.port(0), cluster.port(1), cluster.port(2));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static TrivetClient client(List<Integer> nodes) {
        return TrivetClient.builder(
                        nodes.stream().map(port -> "http://127.0.0.1:" + port).toArray(String[]::new))
                .build();
    }

    /** Each write is sent again when its connection ends, through another node; it counts once. */
    @Test
    @Tag("gate")
    void when_connectionsEndAllTheTime_then_eachWriteIsDoneOnce_andToldOnce() throws Exception {
        BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
        try (Relay relay = new Relay(ports);
                TrivetClient client = client(List.of(relay.port()));
                Watch watch = client.watch(Range.prefix("counter"), events::add)) {
            CompletableFuture<Void> cutting =
                    CompletableFuture.runAsync(() -> cutAgainAndAgain(relay, events), OwnThread::run);
            for (int i = 1; i <= WRITES; i++) {
                Operation<Long> add = Operation.add("counter", 1);
                assertEquals(i, client.transact(Transaction.when().then(add)).get(add));
            }
            cutting.join();
            assertFalse(watch.ended().isDone());
            List<String> values = new ArrayList<>();
            for (int i = 1; i <= WRITES; i++) {
                values.add(String.valueOf(i));
            }
            assertEquals(
                    values,
                    events.stream()
                            .flatMap(event -> event.changes().stream())
                            .map(change -> change.current().text())
                            .toList());
        }
    }

    /** Ends all connections, and does so again after ten more events. */
    private static void cutAgainAndAgain(Relay relay, BlockingQueue<WatchEvent> events) {
        try {
            while (events.size() < WRITES) {
                int next = Math.min(WRITES, events.size() + 10);
                relay.cut();
                Poll.until(() -> events.size() >= next);
            }
        } catch (Exception e) {
            throw new CompletionException(e);
        }
    }

    @Test
    @Tag("gate")
    void when_theHolderOfALockIsCutOff_then_itKnowsBeforeAnotherHasTheLock() throws Exception {
        try (Relay relay = new Relay(ports);
                TrivetClient holder = client(List.of(relay.port()));
                TrivetClient other = client(ports)) {
            Lock lock = holder.lock("job", o -> o.ttl(Duration.ofSeconds(4)));
            CompletableFuture<Lock> next = CompletableFuture.supplyAsync(() -> other.lock("job"), OwnThread::run);
            assertThrows(
                    LockLostException.class,
                    () -> lock.runWhileHeld(held -> {
                        relay.freeze();
                        try {
                            new CountDownLatch(1).await();
                        } finally {
                            assertFalse(next.isDone(), "the other has it already");
                        }
                    }));
            Lock second = next.join();
            assertTrue(second.token() > lock.token());
            second.close();
        }
    }
}

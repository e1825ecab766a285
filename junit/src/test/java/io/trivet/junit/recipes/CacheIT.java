package io.trivet.junit.recipes;

import static io.trivet.client.Cache.State.CLOSED;
import static io.trivet.client.Cache.State.CURRENT;
import static io.trivet.client.Cache.State.STALE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.Cache;
import io.trivet.client.KeyValue;
import io.trivet.client.Operation;
import io.trivet.client.Range;
import io.trivet.client.Transaction;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.client.WatchEvent;
import io.trivet.client.admin.Permission;
import io.trivet.client.admin.Token;
import io.trivet.testing.Poll;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CacheIT extends WithCluster {
    private static final Range CONFIG = Range.prefix("config/");

    private final Events<Cache.State> events = new Events<>();
    private final BlockingQueue<String> changes = new LinkedBlockingQueue<>();

    private void record(WatchEvent event) {
        changes.add(event.changes().stream()
                .map(change -> change.key() + ": " + text(change.previous()) + " to " + text(change.current()))
                .toList()
                .toString());
    }

    private static String text(KeyValue record) {
        return record == null ? "none" : record.text();
    }

    private static String cached(Cache cache, String key) {
        return text(cache.get(key).orElse(null));
    }

    private long putAll(int from, int to, String value) {
        Operation<?>[] puts = IntStream.range(from, to)
                .mapToObj(i -> Operation.put("config/" + i, value))
                .toArray(Operation<?>[]::new);
        return direct.transact(Transaction.when().then(puts)).revision();
    }

    @Test
    void when_itReturns_then_itIsComplete() {
        IntStream.range(0, 60).forEach(i -> putAll(40 * i, 40 * i + 40, "x".repeat(1_000)));
        direct.put("other", "1");
        try (Cache cache = direct.cache(CONFIG)) {
            assertEquals(
                    direct.stream(CONFIG, o -> o.limit(1_000)).toList(),
                    List.copyOf(cache.snapshot().records().values()));
            assertEquals(Optional.empty(), cache.get("config/missing"));
            assertEquals(CURRENT, cache.state());
        }
    }

    /** The watch alone would take ten seconds for each revision outside the range. */
    @Test
    void when_itWaitsForARevision_then_itHasItsOwnWrites_whereverTheyAre() {
        try (Cache cache = linked.cache(CONFIG)) {
            for (int i = 0; i < 5; i++) {
                cache.awaitRevision(linked.put("config/a", "" + i));
                assertEquals("" + i, cached(cache, "config/a"));
                linked.put("config/b", "" + i);
                long outside = linked.put("other", "" + i);
                cache.awaitRevision(outside);
                assertEquals("" + i, cached(cache, "config/b"));
                assertEquals(outside, cache.revision());
                linked.delete("config/a");
                cache.sync();
                assertEquals("none", cached(cache, "config/a"));
            }
            assertFalse(cache.awaitRevision(cache.revision() + 1, Duration.ofMillis(100)));
        }
    }

    @Test
    void when_itIsCutOffUntilItsChangesAreCompacted_then_itIsStale_andReloadsAtOnce() throws Exception {
        trivet.set("retention.revisions", 10).set("retention.min_age", "0ms");
        trivet.leader().restart();
        putAll(0, 3, "old");
        try (Cache cache =
                linked.cache(CONFIG, o -> events.listenTo(o).staleAfter(TTL).onChange(this::record))) {
            assertEquals("[config/0: none to old, config/1: none to old, config/2: none to old]", changes.poll());
            long before = cache.revision();

            link.cut();
            direct.put("config/0", "new");
            direct.delete("config/1");
            long written = System.nanoTime();
            Poll.until(() -> isCompacted(before + 2));

            events.expect(CURRENT);
            events.expect(STALE);
            assertInstanceOf(TrivetException.class, events.nextFailure());
            assertTrue(System.nanoTime() - written < cache.staleness().toNanos());
            assertEquals("old", cached(cache, "config/1"));
            assertThrows(TrivetException.class, cache::sync);

            link.heal();

            assertEquals("[config/0: old to new, config/1: old to none]", changes.take());
            events.expect(CURRENT);
            assertEquals(2, cache.snapshot().records().size());
        }
        events.expect(CLOSED);
    }

    /** The link stands for the frozen node. The watch alone would leave it after 30 s. */
    @Test
    void when_itsNodeFreezes_then_aWaitMovesItToAnother_withoutAReload() throws Exception {
        direct.put("config/a", "1");
        try (TrivetClient client = builder(link.endpoints()[0], trivet.endpoints()[0])
                        .inOrder()
                        .build();
                Cache cache = client.cache(CONFIG, o -> o.onChange(this::record))) {
            link.cut();
            direct.put("config/a", "2");
            direct.put("config/a", "3");

            cache.sync();

            for (String change : List.of("none to 1", "1 to 2", "2 to 3")) {
                assertEquals("[config/a: " + change + "]", changes.take());
            }
        }
    }

    private boolean isCompacted(long revision) {
        IntStream.range(0, 20).forEach(i -> direct.put("other", "1"));
        try {
            direct.count(CONFIG, o -> o.revision(revision));
            return false;
        } catch (TrivetException e) {
            assertEquals("compacted", e.code());
            return true;
        }
    }

    @Test
    void when_transactionsAndReloadsRace_then_eachSnapshotIsOfOneRevision() throws Exception {
        long first = putAll(0, 40, "0");
        Token.Created token = direct.createToken("config", Permission.readPrefix("config/"));
        try (TrivetClient reader =
                        builder(trivet.endpoints()).token(token.secret()).build();
                Cache cache = reader.cache(CONFIG, events::listenTo)) {
            FutureTask<Long> writer = new FutureTask<>(() -> {
                IntStream.range(0, 100).forEach(i -> putAll(0, 40, "before"));
                direct.changeToken(token.id(), Permission.readKey("other"));
                assertEquals(403, ((TrivetException) events.nextFailure()).status());
                direct.changeToken(token.id(), Permission.readPrefix("config/"));
                return putAll(0, 40, "after");
            });
            new Thread(writer).start();
            long last = first;
            while (!writer.isDone() || last < writer.get()) {
                Cache.Snapshot snapshot = cache.snapshot();
                assertTrue(snapshot.revision() >= last);
                last = snapshot.revision();
                assertEquals(40, snapshot.records().size());
                assertEquals(
                        1,
                        snapshot.records().values().stream()
                                .map(KeyValue::modRevision)
                                .distinct()
                                .count());
            }
        }
    }

    @Test
    void when_anEmptyClusterTakesTheAddresses_then_itShowsThatCluster() {
        IntStream.range(0, 20).forEach(i -> direct.put("config/a", "old"));
        try (Cache cache = direct.cache(CONFIG, events::listenTo)) {
            trivet.close();
            trivet.start();
            direct.put("config/b", "new");
            Poll.until(() -> cached(cache, "config/b").equals("new"));
            assertEquals("none", cached(cache, "config/a"));
        }
    }

    @Test
    void when_itsListenerThrows_then_thatIsReported_andItGoesOn() throws Exception {
        RuntimeException bug = new IllegalStateException("a bug in the listener");
        try (Cache cache = direct.cache(
                CONFIG,
                o -> events.listenTo(o).onChange(event -> {
                    throw bug;
                }))) {
            direct.put("config/a", "1");
            assertEquals(bug, events.nextFailure());
            cache.awaitRevision(direct.put("config/a", "2"));
            assertEquals("2", cached(cache, "config/a"));
        }
    }

    @Test
    void when_theFirstLoadFails_then_theCallThrows() {
        try (TrivetClient stranger = TrivetClient.builder(trivet.endpoints()).build()) {
            assertEquals(
                    401,
                    assertThrows(TrivetException.class, () -> stranger.cache(CONFIG))
                            .status());
        }
        link.cut();
        assertThrows(TrivetException.class, () -> linked.cache(CONFIG));
    }

    @Test
    void when_itsClientIsClosed_then_itKeepsItsRecords_andNoWaitHangs() {
        direct.put("config/a", "1");
        Cache cache = linked.cache(CONFIG);
        linked.close();
        assertEquals(CLOSED, cache.state());
        assertEquals("1", cached(cache, "config/a"));
        assertFalse(cache.awaitRevision(Long.MAX_VALUE, Duration.ofDays(1)));
    }
}

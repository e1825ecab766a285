package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.Cache;
import io.trivet.client.Compare;
import io.trivet.client.Compare.Relation;
import io.trivet.client.ConditionFailedException;
import io.trivet.client.KeyValue;
import io.trivet.client.Keys;
import io.trivet.client.Lease;
import io.trivet.client.Lock;
import io.trivet.client.LockLostException;
import io.trivet.client.Operation;
import io.trivet.client.Page;
import io.trivet.client.Range;
import io.trivet.client.Transaction;
import io.trivet.client.TransactionResult;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.client.Watch;
import io.trivet.client.WatchEvent;
import io.trivet.client.WatchEvent.Type;
import io.trivet.client.WriteOptions;
import io.trivet.client.admin.ClusterHistory;
import io.trivet.client.admin.ClusterStatus;
import io.trivet.client.admin.LeaseStatus;
import io.trivet.client.admin.LockList;
import io.trivet.statemachine.command.Level;
import io.trivet.testing.Poll;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every call of the Java client, with a node. Each test has keys of its own. */
class JavaClientTest {
    private static final byte[] NO_TEXT = {(byte) 0xC3, 0x28, '/', (byte) 0xFF};

    @TempDir
    private static Path folder;

    private static TestNode node;
    private static TrivetClient client;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.settled(folder.resolve("node"));
        client = TrivetClient.builder("http://127.0.0.1:" + node.port() + "/").build();
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    @Test
    void when_aRecordIsWritten_then_itIsReadAsItWas() {
        long created = client.put("records/a", "one");
        long written = client.put("records/a", "é€", o -> o.ifRevision(created));
        KeyValue record = client.get("records/a").orElseThrow();
        assertEquals("é€", record.text());
        assertEquals("text/plain; charset=utf-8", record.contentType());
        assertEquals(
                List.of(written, created, 2L),
                List.of(record.modRevision(), record.createRevision(), record.version()));
        assertNull(record.ttl());
        assertEquals(
                "one",
                client.get("records/a", o -> o.revision(created)).orElseThrow().text());
        assertEquals(
                record,
                client.get("records/a", o -> o.stale().minRevision(written)).orElseThrow());
        assertEquals(record, client.list(Range.prefix("records/")).items().get(0));

        ConditionFailedException e =
                assertThrows(ConditionFailedException.class, () -> client.put("records/a", "x", o -> o.ifAbsent()));
        assertEquals(written, e.modRevision());
        assertThrows(ConditionFailedException.class, () -> client.delete("records/b", o -> o.ifPresent()));
        assertTrue(client.delete("records/a"));
        assertFalse(client.delete("records/a"));
        assertEquals(Optional.empty(), client.get("records/a"));
        assertEquals(
                "invalid_parameter",
                assertThrows(TrivetException.class, () -> client.get("a", o -> o.revision(-1)))
                        .code());
    }

    @Test
    void when_keysAreNoTextOrLookLikePaths_then_theyAreTakenLiterally() {
        for (String name : List.of(Keys.of(NO_TEXT), "//x/../. ;,%2F+?#é", "..", "/")) {
            String key = name + "odd";
            client.put(key, NO_TEXT, o -> o.contentType("image/x-odd"));
            KeyValue record = client.get(key).orElseThrow();
            assertArrayEquals(NO_TEXT, record.value());
            assertEquals(record, client.list(Range.prefix(key)).items().get(0));
            assertEquals("image/x-odd", record.contentType());
            Operation<Optional<KeyValue>> get = Operation.get(key);
            assertEquals(
                    Optional.of(record),
                    client.transact(Transaction.when(Compare.value(key, NO_TEXT))
                                    .then(get))
                            .get(get));
            String appended = client.append(key, "x");
            assertTrue(appended.startsWith(key), appended);
            assertEquals("x", client.get(appended).orElseThrow().text());
            assertEquals(2, client.delete(Range.prefix(key)));
        }
    }

    @Test
    void when_somebodyWaitsForAChange_then_itComes() throws Exception {
        var first = client.async().get("waits/a", o -> o.waitFor(Duration.ofMinutes(2)));
        client.put("waits/a", "1");
        KeyValue one = first.join().orElseThrow();
        var second = client.async().get("waits/a", o -> o.known(one).waitFor(Duration.ofMinutes(2)));
        assertEquals(Optional.of(one), client.get("waits/a", o -> o.known(one)), "nothing is new");
        assertEquals(Optional.of(one), client.get("waits/a", o -> o.known(one).waitFor(Duration.ofMillis(1))));
        assertFalse(second.isDone());
        client.delete("waits/a");
        assertEquals(Optional.empty(), second.join());
    }

    @Test
    void when_theKnownRecordWasListedWithoutItsValue_then_theValueIsRead() {
        client.put("bare/a", "1");
        KeyValue bare =
                client.list(Range.prefix("bare/"), o -> o.keysOnly()).items().get(0);
        assertEquals("1", client.get("bare/a", o -> o.known(bare)).orElseThrow().text());
        Optional<KeyValue> unchanged = client.get("bare/a", o -> o.known(bare).waitFor(Duration.ofMillis(1)));
        assertEquals("1", unchanged.orElseThrow().text());
    }

    @Test
    void when_aValueIsNotUtf8_then_itsTextIsWrittenBackUnchanged() {
        byte[] latin = "käse".getBytes(StandardCharsets.ISO_8859_1);
        client.put("latin/read", latin);
        String text = client.get("latin/read").orElseThrow().text();

        client.put("latin/put", text);
        client.append("latin/", text);
        client.transact(Transaction.when(Compare.value("latin/read", text))
                .then(Operation.put("latin/txn", text), Operation.append("latin/txn-", text)));
        List<KeyValue> records = client.list(Range.prefix("latin/")).items();
        assertEquals(5, records.size());
        records.forEach(record -> assertArrayEquals(latin, record.value(), record.key()));
        assertThrows(IllegalArgumentException.class, () -> client.put("latin/half", "😀".substring(0, 1)));
    }

    @Test
    void when_aListIsLong_then_itsPagesAreOfOneRevision() {
        IntStream.range(0, 25).forEach(i -> client.put("lists/%02d/x".formatted(i), "" + i));
        Page page = client.list(Range.prefix("lists/"), o -> o.limit(10).keysOnly());
        client.delete("lists/15/x");
        List<String> keys = new ArrayList<>();
        page.items().forEach(item -> keys.add(item.key()));
        while (page.hasMore()) {
            Page next = client.next(page);
            assertEquals(page.revision(), next.revision());
            page = next;
            page.items().forEach(item -> keys.add(item.key()));
            assertTrue(page.items().size() <= 10);
        }
        assertEquals(25, keys.size());
        assertEquals(24, client.count(Range.between("lists/", "lists0")));
        long revision = page.revision();
        assertEquals(25, client.count(Range.prefix("lists/"), o -> o.revision(revision)));
        assertEquals(2, client.deleteFirst(2, Range.prefix("lists/")));
        assertEquals(
                List.of("24", "23"),
                client.stream(Range.prefix("lists/"), o -> o.reverse().limit(1))
                        .limit(2)
                        .map(KeyValue::text)
                        .toList());
        assertEquals(
                List.of("lists/02/", "lists/03/"),
                client.list(Range.prefix("lists/"), o -> o.delimiter("/").limit(2))
                        .folders());
    }

    @Test
    void when_aTransactionListsAndDeletes_then_theListHasAllRecords() {
        Range jobs = Range.prefix("jobs/");
        for (String part : List.of("jobs/a", "jobs/b")) {
            client.transact(Transaction.when()
                    .then(IntStream.range(0, 600)
                            .mapToObj(i -> Operation.put(part + i, "1"))
                            .toArray(Operation<?>[]::new)));
        }
        Operation<List<KeyValue>> all = Operation.list(jobs);
        Operation<List<KeyValue>> some = Operation.list(jobs, o -> o.limit(7));
        TransactionResult result = client.transact(Transaction.when().then(all, some, Operation.delete(jobs)));
        assertEquals(1_200, result.get(all).size());
        assertFalse(result.hasMore(all));
        assertEquals(7, result.get(some).size());
        assertTrue(result.hasMore(some));
    }

    @Test
    void when_aTransactionsListIsTooLong_then_nothingIsDeleted() {
        Range jobs = Range.prefix("long-jobs/");
        for (int part = 0; part < 3; part++) {
            String prefix = "long-jobs/" + part + "/";
            client.transact(Transaction.when()
                    .then(IntStream.range(0, 100)
                            .mapToObj(i -> Operation.put(prefix + i, "x".repeat(30_000)))
                            .toArray(Operation<?>[]::new)));
        }
        Transaction drain = Transaction.when().then(Operation.list(jobs), Operation.delete(jobs));
        assertEquals(
                "answer_too_large",
                assertThrows(TrivetException.class, () -> client.transact(drain))
                        .code());
        assertEquals(300, client.delete(jobs));
    }

    @Test
    void when_aKeyIsOutsideACache_then_getThrows() {
        try (Cache prefix = client.cache(Range.prefix("cache/"));
                Cache between = client.cache(Range.between("cache/b", "cache/\uFFFF"))) {
            assertEquals(Optional.empty(), prefix.get("cache/"));
            assertEquals(Optional.empty(), between.get("cache/b"));
            for (String key : List.of("cache", "db", "cache0")) {
                assertThrows(IllegalArgumentException.class, () -> prefix.get(key), key);
            }
            // In UTF-16, the last of these would sort before the end.
            for (String key : List.of("cache/a", "cache/\uFFFF", "cache/\uD83D\uDE00")) {
                assertThrows(IllegalArgumentException.class, () -> between.get(key), key);
            }
        }
    }

    @Test
    void when_aTransactionIsDone_then_eachOperationHasItsResult() {
        Operation<Long> put = Operation.put("txn/a", "1", o -> o.ttl(Duration.ofHours(1)));
        Operation<String> append = Operation.append("txn/b/", "2");
        Operation<Long> add = Operation.add("txn/n", 7);
        Operation<List<KeyValue>> list =
                Operation.list(Range.prefix("txn/"), o -> o.reverse().limit(1));
        Operation<Boolean> deleted = Operation.delete("txn/a");
        Operation<Long> all = Operation.delete(Range.prefix("txn/"));
        Operation<Optional<KeyValue>> other = Operation.get("txn/a");
        Transaction transaction = Transaction.when(
                        Compare.absent("txn/a"),
                        Compare.modRevision("txn/n", Relation.LE, 0),
                        Compare.version("txn/n", Relation.EQ, 0))
                .then(put, append, add, list, deleted, all)
                .otherwise(other);
        TransactionResult result = client.transact(transaction);
        assertTrue(result.succeeded());
        assertEquals(result.revision(), result.get(put));
        assertTrue(result.get(append).startsWith("txn/b/000"));
        assertEquals(7, result.get(add));
        assertEquals("7", result.get(list).get(0).text());
        assertTrue(result.get(deleted));
        assertEquals(2, result.get(all));
        assertThrows(IllegalArgumentException.class, () -> result.get(other));

        client.put("txn/a", "now");
        assertEquals(
                "now", client.transact(transaction).get(other).orElseThrow().text());
        assertThrows(IllegalArgumentException.class, () -> Operation.put("a", "b", o -> o.ifAbsent()));
    }

    @Test
    void when_recordsChange_then_aWatchTells() throws Exception {
        BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
        client.put("watch/a", "1");
        try (Watch watch = client.watch(Range.prefix("watch/"), o -> o.previous(), events::add)) {
            long put = client.put("watch/a", "2");
            WatchEvent event = events.take();
            assertEquals(put, event.revision());
            assertEquals("2", event.changes().get(0).current().text());
            assertEquals("1", event.changes().get(0).previous().text());
            client.put("watch/b", "3", o -> o.ttl(Duration.ofMillis(1)));
            events.take();
            assertEquals(Type.EXPIRE, events.take().changes().get(0).type());
            long last = client.put("elsewhere", "");
            List<WatchEvent> history = new ArrayList<>();
            client.watch(
                            Range.all(),
                            o -> o.keys("watch/a")
                                    .prefixes("nothing/")
                                    .from(put)
                                    .until(last),
                            history::add)
                    .ended()
                    .join();
            assertFalse(watch.ended().isDone());
            assertEquals(
                    List.of(put), history.stream().map(WatchEvent::revision).toList());
        }
    }

    @Test
    @Tag("gate")
    void when_aLeaseIsKeptAlive_then_itsRecordsStayUntilItIsClosed() throws Exception {
        BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
        Lease lease = client.lease(Duration.ofSeconds(10));
        client.put("leases/a", "1", o -> o.lease(lease));
        TrivetClient forgetful =
                TrivetClient.builder("http://127.0.0.1:" + node.port()).build();
        try (Watch watch = client.watch(Range.prefix("leases/"), events::add)) {
            Lease abandoned = forgetful.lease(Duration.ofSeconds(3));
            client.put("leases/b", "1", o -> o.lease(abandoned));
            events.take();
            forgetful.close();
            assertEquals("leases/b", events.take().changes().get(0).key(), "the one that nobody renews");
            awaitRenewal(lease);
            assertTrue(client.get("leases/a").isPresent());
            assertFalse(lease.lost().isDone());
            assertFalse(watch.ended().isDone());
            lease.close();
            assertEquals(Type.DELETE, events.take().changes().get(0).type());
        }
    }

    /** Blocks until more is left of a lease than a moment before. */
    private static void awaitRenewal(Lease lease) throws Exception {
        AtomicReference<Duration> left = new AtomicReference<>(Duration.ofDays(1));
        Poll.until(() -> {
            Duration now = client.leaseStatus(lease.id()).orElseThrow().ttl();
            return now.compareTo(left.getAndSet(now)) > 0;
        });
    }

    @Test
    void when_anotherHasALease_then_itCanBeLookedAt_used_andEnded() {
        try (Lease lease = client.lease(Duration.ofMinutes(1))) {
            client.put("others/a", "1", o -> o.lease(lease.id()));
            LeaseStatus status = client.leaseStatus(lease.id()).orElseThrow();
            assertEquals(List.of("others/a"), status.keys());
            assertTrue(status.ttl().compareTo(Duration.ofSeconds(50)) > 0, status::toString);
            assertTrue(client.leases().stream().anyMatch(one -> one.id().equals(lease.id())));
            assertTrue(client.endLease(lease.id()));
            assertFalse(client.endLease(lease.id()));
            assertEquals(Optional.empty(), client.leaseStatus(lease.id()));
            assertEquals(Optional.empty(), client.get("others/a"));
        }
    }

    /** Sometimes before the request is sent, sometimes when the lock is granted already. */
    @Test
    void when_aRequestForALockIsCancelled_then_nobodyHoldsTheLock() {
        for (int i = 0; i < 20; i++) {
            String key = "locks/cancelled-" + i;
            CompletableFuture<Optional<Lock>> lock =
                    client.async().tryLock(key, Duration.ofMinutes(i % 2), o -> o.ttl(Duration.ofHours(1)));
            LockSupport.parkNanos(i * 50_000L);
            if (!lock.cancel(false)) {
                lock.join().orElseThrow().close();
            }
            client.tryLock(key, Duration.ofSeconds(30)).orElseThrow().close();
        }
    }

    @Test
    void when_aLockIsHeld_then_othersWaitForIt_andWritesCanDependOnIt() {
        Lock lock = client.lock("locks/a", o -> o.value("ann").ttl(Duration.ofSeconds(10)));
        assertEquals("ann", client.get("locks/a").orElseThrow().text());
        assertEquals(Optional.empty(), client.tryLock("locks/a", Duration.ZERO));
        CompletableFuture<Optional<Lock>> next =
                client.async().tryLock("locks/a", Duration.ofMinutes(5), o -> o.value("bob"));
        client.put("locks/done", "by ann", o -> o.whileHeld("locks/a", lock.token()));
        lock.close();
        Lock second = next.join().orElseThrow();
        assertTrue(second.token() > lock.token());
        assertThrows(LockLostException.class, () -> client.put("locks/done", "by ann", o -> o.whileHeld(lock)));
        second.runWhileHeld(
                held -> assertEquals("bob", client.get("locks/a").orElseThrow().text()));
        assertEquals(Optional.empty(), client.get("locks/a"));
        try (Lease lease = client.lease(Duration.ofSeconds(10));
                Lock third = client.lock("locks/a", o -> o.lease(lease))) {
            assertTrue(third.isHeld());
            assertEquals(lease.id(), client.get("locks/a").orElseThrow().lease());
        }
    }

    @Test
    void when_locksAreListed_then_theyHaveHoldersAndWaiters() throws Exception {
        Range range = Range.prefix("listed/");
        CompletableFuture<Optional<Lock>> next;
        try (Lock first = client.lock("listed/a", o -> o.value("ann"));
                Lock second = client.lock("listed/b", o -> o.value("x".repeat(300)))) {
            next = client.async().tryLock("listed/a", Duration.ofMinutes(5), o -> o.value("bob"));
            Poll.until(() -> client.locks(range).locks().get(0).waiting() == 1);
            LockList all = client.locks(range);
            assertTrue(all.complete());
            assertFalse(all.more());
            assertTrue(all.revision() >= second.token());
            LockList.Entry lock = all.locks().get(0);
            assertEquals("lock", lock.kind());
            assertEquals("listed/a", lock.key());
            assertEquals("ann", lock.holder().value());
            assertEquals(first.token(), lock.holder().token());
            assertEquals(List.of(new LockList.Client("bob", 3, 0, null, null, null, null, null)), lock.waiters());
            assertEquals(300, all.locks().get(1).holder().valueBytes());

            LockList limited = client.locks(range, o -> o.limit(1).stale());
            assertEquals(1, limited.locks().size());
            assertTrue(limited.more());
        }
        next.join().orElseThrow().close();
        assertEquals(List.of(), client.locks(range).locks());
    }

    @Test
    void when_aLeaseIsRenewedById_then_theResultSaysWhetherItExists() {
        Lease lease = client.lease(Duration.ofMinutes(5));
        assertTrue(client.renewLease(lease.id()));
        lease.close();
        assertFalse(client.renewLease(lease.id()));
    }

    @Test
    void when_aPrefixEndsInALetter_then_appendWorksWithAllItsOptions() {
        try (Lease lease = client.lease(Duration.ofMinutes(5))) {
            Consumer<WriteOptions> options =
                    o -> o.lease(lease).contentType("image/png").idempotencyKey("word-end");
            String key = client.append("word/job", NO_TEXT, options);
            assertTrue(key.matches("word/job[0-9]{20}"), key);
            assertEquals(key, client.append("word/job", NO_TEXT, options));
            KeyValue appended = client.get(key).orElseThrow();
            assertArrayEquals(NO_TEXT, appended.value());
            assertEquals(List.of(lease.id(), "image/png"), List.of(appended.lease(), appended.contentType()));
        }
    }

    @Test
    void when_aTransactionAddsAndAppendsWithALease_then_bothRecordsHaveIt() {
        try (Lease lease = client.lease(Duration.ofMinutes(5))) {
            Operation<Long> add = Operation.add("attached/count", 2, o -> o.lease(lease));
            Operation<String> append = Operation.append("attached/log/", NO_TEXT, o -> o.lease(lease));
            TransactionResult result = client.transact(Transaction.when().then(add, append));
            KeyValue appended = client.get(result.get(append)).orElseThrow();
            assertArrayEquals(NO_TEXT, appended.value());
            assertEquals(lease.id(), appended.lease());
            assertEquals(lease.id(), client.get("attached/count").orElseThrow().lease());
        }
    }

    /** The first sample takes ten seconds, so AdminJsonTest covers the samples. */
    @Test
    void when_theHistoryIsRequested_then_itHasTheMembers() {
        String leader = client.status().leader(); // the monitor learns the members from a status
        ClusterHistory history = client.history();
        assertEquals(leader, history.node());
        assertEquals(Duration.ofSeconds(10), history.interval());
        assertEquals(leader, client.history(Instant.MIN).members().get(0).id());
        ClusterHistory future = client.history(history.now().plus(Duration.ofHours(1)));
        assertEquals(List.of(), future.leaders());
        assertEquals(List.of(new ClusterHistory.Member(leader, List.of())), future.members());
    }

    @Test
    void when_theOperatorAsks_then_theClusterAnswers() throws Exception {
        assertEquals("solo", client.status().leader());
        assertEquals("http://127.0.0.1:" + node.port(), client.status().node().toString());
        ClusterStatus.Member member = client.status().members().get(0);
        assertEquals("leader", member.role());
        assertTrue(member.votes());
        assertEquals(Level.NEWEST, member.level());
        assertEquals(
                "unknown_member",
                assertThrows(TrivetException.class, () -> client.removeMember("nobody"))
                        .code());
        assertEquals(
                "unknown_member",
                assertThrows(TrivetException.class, () -> client.transferLeadership("nobody"))
                        .code());
        long revision = client.put("backups/a", "1");
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        assertTrue(client.backup(backup) >= revision);
        assertTrue(backup.toString(StandardCharsets.ISO_8859_1).startsWith("trivet-backup 1\n"));
    }
}

package io.trivet.server.http.etcd;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.ResponseHeader;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.MemoryBudget;
import io.trivet.server.failure.FailureException;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.flow.NodeMemory;
import io.trivet.server.flow.Pool;
import io.trivet.server.http.etcd.rpc.GrpcMessages;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.response.PartMemory;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.service.AppliedLog;
import io.trivet.server.service.ListService;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.server.service.StoreAccess;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.storage.GarbageCollector.Urgency;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ranges of a real store, without a connection. */
class LongRangeTest {
    private static final int RECORDS = 200;
    private static final int VALUE_BYTES = 5_000;
    private static final int PLENTY = 1_300_000;
    private static final int MOST = 680_000;
    private static final int LEASE = 7;
    private static final int SOME = 300_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final RangeRequest ALL =
            RangeRequest.newBuilder().setKey(key(0)).build();

    private final Random random = new Random(1);
    private final List<String> halts = new ArrayList<>();
    private final NodeMemory node = new NodeMemory(SystemScheduler.INSTANCE, MemoryBudget.ofHeap(40 << 20));

    @AutoClose
    private Store store;

    private AppliedLog log;
    private ListService lists;

    /** Changes with each header, as if there were elections all the time. */
    private long term;

    @BeforeEach
    void open(@TempDir Path folder) {
        store = Store.open(folder, "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        log = new AppliedLog(store);
        StoreAccess access = new StoreAccess(
                SystemScheduler.INSTANCE,
                log,
                store,
                Runnable::run,
                10,
                node,
                (message, cause) -> halts.add(message),
                new Metrics());
        lists = new ListService(SystemScheduler.INSTANCE, access, store, 1);
        // Every tenth value stays in its row, as before level 8.
        log.apply(IntStream.range(0, RECORDS)
                .filter(i -> i % 10 == 0)
                .mapToObj(this::put)
                .toList());
        log.apply(List.of(new Command.RaiseLevel(Level.NEWEST)));
        log.apply(List.of(new Command.GrantLease(LEASE, 60_000, "60s")));
        log.apply(IntStream.range(0, RECORDS)
                .filter(i -> i % 10 != 0)
                .mapToObj(this::put)
                .toList());
    }

    @Test
    void when_thereIsMemory_then_aRangeIsReadOnce() {
        Body.Parts parts = parts(ALL, memory(PLENTY));
        assertTrue(valuesRead() < RECORDS * 0.6, "only those that tell whether it is short");
        assertEquals(RECORDS, decode(rest(parts)).getKvsCount());
        assertEquals(RECORDS * 9 / 10, valuesRead());
    }

    private long valuesRead() {
        return store.valueCacheHits() + store.valueCacheMisses();
    }

    @Test
    void when_valuesAreCompactedAfterTheFirstPass_then_theyAreStillSent() {
        byte[] expected = rest(parts(ALL, memory(0)));
        Body.Parts parts = parts(ALL, memory(PLENTY));
        for (int i = 0; i < 2; i++) { // so that the cache has none of them
            log.apply(IntStream.range(0, RECORDS).mapToObj(this::put).toList());
        }
        log.apply(List.of(new Command.Compact(store.revision())));
        store.flush();
        store.collectGarbage(Urgency.HIGHEST);
        assertArrayEquals(expected, rest(parts));
    }

    @Test
    void when_aSnapshotIsInstalledAfterTheFirstPass_then_theBytesAreTheSame(@TempDir Path other) {
        byte[] expected = rest(parts(ALL, memory(0)));
        Body.Parts parts = parts(ALL, memory(PLENTY));
        reinstall(other);
        assertArrayEquals(expected, rest(parts));
    }

    @Test
    void when_aValueIsFoundCorruptAfterTheLengthWasSent_then_theAnswerFailsAndTheNodeHalts(@TempDir Path other)
            throws IOException {
        reinstall(other); // which empties the cache
        Body.Parts parts = parts(ALL, memory(PLENTY));
        parts.next();
        for (Path file : store.files()) {
            if (file.toString().endsWith(".blob")) {
                Files.write(file, new byte[(int) Files.size(file)]);
            }
        }
        assertThrows(FailureException.class, () -> rest(parts));
        assertEquals(1, halts.size());
    }

    private void reinstall(Path folder) {
        store.checkpoint(folder.resolve("checkpoint"));
        store.replaceWith(folder.resolve("checkpoint"));
    }

    @Test
    void when_memoryIsShort_andRecordsChange_then_theBytesAreTheSame() {
        for (RangeRequest request : List.of(
                ALL,
                ALL.toBuilder().setLimit(RECORDS - 30).setRevision(RECORDS).build(),
                ALL.toBuilder()
                        .setSortOrder(RangeRequest.SortOrder.DESCEND)
                        .setMinCreateRevision(9)
                        .build())) {
            List<Body.Parts> answers = IntStream.of(PLENTY, MOST, SOME, 0)
                    .mapToObj(bytes -> parts(request, memory(bytes)))
                    .toList();
            log.apply(List.of(put(0), put(RECORDS / 2), put(RECORDS - 1)));
            byte[] once = rest(answers.get(0));
            assertEquals(RECORDS, decode(once).getCount());
            answers.stream().skip(1).forEach(answer -> assertArrayEquals(once, rest(answer)));
        }
    }

    @Test
    void when_aPartIsForgotten_then_itIsMadeAgainWithTheSameBytes() {
        byte[] expected = rest(parts(ALL, memory(PLENTY)));
        for (int forgotten = 0; forgotten * FlowLimits.PART_BYTES < expected.length; forgotten++) {
            Body.Parts parts = parts(ALL, memory(PLENTY));
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            for (int i = 0; i < forgotten; i++) {
                all.writeBytes(parts.next());
            }
            byte[] first = parts.next();
            assertTrue(parts.rewind());
            assertArrayEquals(first, parts.next());
            all.writeBytes(first);
            all.writeBytes(rest(parts));
            assertArrayEquals(expected, all.toByteArray());
        }
    }

    @Test
    void when_aRangeIsSorted_then_itComesInParts_andItsLongValuesStayInTheStore() {
        List<KeyValue> all = decode(rest(parts(ALL, memory(0)))).getKvsList();
        Map<RangeRequest.SortTarget, Comparator<KeyValue>> orders = Map.of(
                RangeRequest.SortTarget.MOD, Comparator.comparingLong(KeyValue::getModRevision),
                RangeRequest.SortTarget.VALUE,
                        Comparator.comparing(KeyValue::getValue, ByteString.unsignedLexicographicalComparator()));
        Pool sorts = node.sorts();
        orders.forEach((target, order) -> {
            Body.Parts parts = parts(
                    ALL.toBuilder().setSortTarget(target).setLimit(RECORDS - 1).build(), memory(SOME));

            assertTrue(parts.next().length < 2 * FlowLimits.PART_BYTES);
            assertTrue(target == RangeRequest.SortTarget.VALUE || sorts.used() < RECORDS * VALUE_BYTES / 5);
            assertTrue(parts.rewind());
            RangeResponse sorted = decode(rest(parts));
            assertEquals(all.stream().sorted(order).limit(RECORDS - 1).toList(), sorted.getKvsList());
            assertEquals(RECORDS, sorted.getCount());
            assertTrue(sorted.getMore());
            assertEquals(0, sorts.used());
        });
    }

    @Test
    void when_aSortFindsNoRoom_then_itWaits_andASlowOneGivesWay() {
        RangeRequest byValue =
                ALL.toBuilder().setSortTarget(RangeRequest.SortTarget.VALUE).build();

        Body.Parts slow = parts(byValue, memory(0));
        Pool sorts = node.sorts();
        assertTrue(sorts.used() > sorts.limit() / 2);
        sorts.new Account().take(sorts.limit() - sorts.used());

        RangeResponse sorted = decode(rest(parts(byValue, memory(0))));
        assertEquals(RECORDS, sorted.getKvsCount());
        assertEquals(sorted.getKvsList(), decode(rest(slow)).getKvsList());
    }

    @Test
    void when_slowClientsHoldSomeOfTheMemory_then_aSortThatNeedsMoreThanTheRestIsServed() {
        node.sorts().new Account().take(node.sorts().limit() / 2);
        RangeRequest byValue =
                ALL.toBuilder().setSortTarget(RangeRequest.SortTarget.VALUE).build();

        assertEquals(RECORDS, decode(rest(parts(byValue, memory(0)))).getKvsCount());
    }

    @Test
    void when_clientsReadNothingOrLeave_then_othersGetTheirMemory() {
        PartMemory memory = memory(PLENTY);
        Body.Parts quiet = parts(ALL, memory);
        quiet.next();
        quiet.rewind();
        parts(ALL, memory).close();
        Body.Parts other = parts(ALL, memory);
        long before = valuesRead();
        assertEquals(RECORDS, decode(rest(other)).getKvsCount());
        assertTrue(valuesRead() - before < RECORDS / 2, "its first parts were kept");
        lists.close();
        assertThrows(FailureException.class, quiet::next, "it has to read again");
    }

    /** The node sees every third page, as etcd's client asks three nodes in turn. */
    @Test
    void when_pagesOfAnEarlierRevisionAreLeftOut_then_theCountsAreOfThatRevision() {
        long revision = store.revision();
        List<Command> changes = new ArrayList<>(List.of(put(RECORDS), put(15), put(RECORDS - 2)));
        IntStream.of(25, 26, 150).forEach(i -> changes.add(new Command.Delete(key(i).toByteArray(), Condition.ALWAYS)));
        changes.add(put(26));
        log.apply(changes);
        for (int from : new int[] {0, 30, 40, 70, 20, 190}) {
            RangeResponse page = page(from, revision);
            assertEquals(RECORDS - from, page.getCount());
            assertEquals(from < 190, page.getMore());
            assertEquals(key(from + 9), page.getKvs(9).getKey());
        }
        assertEquals(RECORDS - 30, page(30, store.revision()).getCount(), "one more, and one less");
        assertEquals(RECORDS - 160 + 1, page(160, store.revision()).getCount());
    }

    private RangeResponse page(int from, long revision) {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(key(from))
                .setLimit(10)
                .setRevision(revision)
                .build();
        return decode(((Body.Whole) answer(request, memory(0))).bytes());
    }

    private Body.Parts parts(RangeRequest request, PartMemory memory) {
        return ((Body.InParts) answer(request, memory)).parts();
    }

    private Body answer(RangeRequest request, PartMemory memory) {
        term = 0;
        LongRange.Context context = new LongRange.Context(lists.parts(), memory, this::header, TIMEOUT);
        return lists.read(
                        new KeyRange(request.getKey().toByteArray(), null),
                        RangeFilters.of(request),
                        new ReadOptions(Consistency.STALE, null, 0, request.getRevision(), TIMEOUT),
                        Runnable::run,
                        pool -> {},
                        reader -> LongRange.read(reader, context))
                .thenCompose(RangeResult::overGrpc)
                .join()
                .body();
    }

    private ResponseHeader header(long revision) {
        return ResponseHeader.newBuilder()
                .setRevision(revision)
                .setRaftTerm(++term)
                .build();
    }

    private static PartMemory memory(int bytes) {
        return new PartMemory(bytes);
    }

    private static byte[] rest(Body.Parts parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try (parts) {
            for (byte[] part = parts.next(); part != null; part = parts.next()) {
                all.writeBytes(part);
            }
        }
        return all.toByteArray();
    }

    private static RangeResponse decode(byte[] body) {
        return assertDoesNotThrow(() -> RangeResponse.parseFrom(GrpcMessages.unframe(body, null, body.length)));
    }

    private Command put(int number) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        Lifetime lifetime = number % 10 == 3 ? new Lifetime.OfLease(LEASE) : Lifetime.FOREVER;
        return new Command.Put(key(number).toByteArray(), value, "", Condition.ALWAYS, lifetime);
    }

    private static ByteString key(int number) {
        return ByteString.copyFrom(new byte[] {'k', (byte) number});
    }
}

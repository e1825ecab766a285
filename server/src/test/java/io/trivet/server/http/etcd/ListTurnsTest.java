package io.trivet.server.http.etcd;

import static io.trivet.testing.Utf8.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.ResponseHeader;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.flow.Quota;
import io.trivet.server.http.etcd.rpc.GrpcMessages;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.Response;
import io.trivet.server.http.response.PartMemory;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.service.AppliedLog;
import io.trivet.server.service.ListService;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.server.service.watch.Watch;
import io.trivet.server.service.watch.WatchQuota;
import io.trivet.server.service.watch.WatchRequest;
import io.trivet.server.service.watch.WatchService;
import io.trivet.server.service.watch.WatchedKeys;
import io.trivet.server.service.watch.Watcher;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.list.ListRequest.Folding;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Reads that pass over many deleted keys. No task may keep its thread for more than a few pages of the store. */
@Tag("gate")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class ListTurnsTest {
    private static final int DELETED = 50_000;
    private static final int MAX_READS = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final KeyRange PREFIX = KeyRange.ofPrefix(bytes("k/"));

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Scheduler scheduler = new QueuingScheduler();
    private Store store;
    private AppliedLog log;
    private ListService lists;

    /** The prefix has only its last key. */
    private long before;

    /** The prefix has all keys. */
    private long full;

    /** Its pools leave their tasks to the test. */
    private final class QueuingScheduler implements Scheduler {
        private final ManualScheduler clock = new ManualScheduler();

        @Override
        public long nanoTime() {
            return clock.nanoTime();
        }

        @Override
        public Timeout at(long nanoTime, Runnable task) {
            return clock.at(nanoTime, task);
        }

        @Override
        public TimerThread timer(String name) {
            return clock.timer(name);
        }

        @Override
        public ExecutorService pool(String name, int threads, int maxQueued) {
            return new ThreadPoolExecutor(0, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>()) {
                @Override
                public void execute(Runnable task) {
                    tasks.add(task);
                }
            };
        }
    }

    @BeforeAll
    void createAndDelete(@TempDir Path directory) {
        store = Store.open(directory, "test", new StoreOptions(8 << 20, 1 << 20, 32 << 20));
        log = new AppliedLog(store);
        lists = new ListService(scheduler, log.access(scheduler, 10), store, 1);
        log.apply(List.of(new Command.RaiseLevel(Level.NEWEST)));
        before = transact(List.of(put("k/last")));
        full = transact(IntStream.range(0, DELETED).mapToObj(i -> put("k/" + i)).toList());
        transact(List.of(new Operation.DeleteRange(new KeyRange(bytes("k/"), bytes("k/last")), 0, false)));
        assertEquals(1, store.keys());
    }

    @AfterAll
    void close() {
        store.close();
    }

    @Test
    void when_aListFindsNothingForLong_then_itTakesTurns() {
        ListResult.Page page = list(before, Detail.RECORD);
        assertArrayEquals(bytes("k/last"), ((ListResult.Item) page.entries().getFirst()).key());
        assertEquals(before, page.revision());
    }

    @Test
    void when_aCountIsLong_then_itTakesTurns() {
        assertEquals(DELETED + 1, list(full, Detail.COUNT).count());
    }

    @Test
    void when_aRangeCountsAfterItsLimit_then_itTakesTurns() throws Exception {
        RangeResponse page =
                overGrpc(RangeRequest.newBuilder().setRevision(full).setLimit(2));
        assertEquals(2, page.getKvsCount());
        assertEquals(DELETED + 1, page.getCount());
        assertTrue(page.getMore());
    }

    @Test
    void when_aFilterLeavesNothing_then_itTakesTurns_andTheJsonHasNoRecords() {
        RangeResult range = range(RangeRequest.newBuilder().setRevision(full).setMinModRevision(full + 1));
        assertEquals("{\"header\":{},\"count\":\"50001\"}\n", new String(body(range.inJson()), StandardCharsets.UTF_8));
    }

    @Test
    void when_aSortIsLong_then_itTakesTurns() throws Exception {
        RangeResponse oldest = overGrpc(RangeRequest.newBuilder()
                .setRevision(full)
                .setSortTarget(RangeRequest.SortTarget.MOD)
                .setLimit(100));
        assertEquals("k/last", oldest.getKvs(0).getKey().toStringUtf8());
        assertEquals(DELETED + 1, oldest.getCount());
    }

    @Test
    void when_theStateOfAWatchIsEmptyForLong_then_itTakesTurns() {
        WatchRequest request =
                new WatchRequest(WatchedKeys.of(PREFIX), WatchRequest.Start.NOW, 0, true, Long.MAX_VALUE);
        Watcher watcher = new Watcher(() -> true, false, new Quota(Long.MAX_VALUE));
        try (WatchService watches = new WatchService(
                        scheduler, log.access(scheduler, 10), store, new WatchQuota(1, 1), TIMEOUT, new Metrics());
                Watch watch = watches.openHere(request, watcher, null, CompletableFuture.completedFuture(before))
                        .join()) {
            Watch.Message message = null;
            for (int polls = 0;
                    polls < 100
                            && (message == null || message instanceof Watch.Begun || message instanceof Watch.Reset);
                    polls++) {
                runTasks();
                message = watch.poll(() -> {});
            }
            assertInstanceOf(Watch.State.class, message);
        }
    }

    private ListResult.Page list(long revision, Detail detail) {
        ListRequest request = new ListRequest(PREFIX, revision, false, detail, Folding.NONE, 10, 1 << 20);
        return result(lists.list(request, at(revision), Runnable::run)).page();
    }

    private RangeResult range(RangeRequest.Builder request) {
        LongRange.Context context = new LongRange.Context(
                lists.parts(), new PartMemory(0), revision -> ResponseHeader.getDefaultInstance(), TIMEOUT);
        return result(lists.read(
                PREFIX,
                RangeFilters.of(request.build()),
                at(request.getRevision()),
                Runnable::run,
                pool -> {},
                reader -> LongRange.read(reader, context)));
    }

    private RangeResponse overGrpc(RangeRequest.Builder request) throws Exception {
        byte[] body = body(result(range(request).overGrpc()));
        return RangeResponse.parseFrom(GrpcMessages.unframe(body, null, body.length));
    }

    /** Makes each part twice, as for a client that reads slowly. */
    private byte[] body(Response response) {
        if (response.body() instanceof Body.Whole whole) {
            return whole.bytes();
        }
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try (Body.Parts parts = ((Body.InParts) response.body()).parts()) {
            for (byte[] part = turn(parts::next); part != null; part = turn(parts::next)) {
                if (part.length > 0) {
                    assertTrue(parts.rewind());
                    assertArrayEquals(part, turn(parts::next));
                }
                all.writeBytes(part);
            }
        }
        return all.toByteArray();
    }

    private <T> T result(CompletableFuture<T> future) {
        runTasks();
        return future.resultNow();
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            turn(() -> {
                tasks.remove().run();
                return null;
            });
        }
    }

    private <T> T turn(Supplier<T> task) {
        long reads = store.reads();
        T result = task.get();
        assertTrue(store.reads() - reads <= MAX_READS, store.reads() - reads + " reads in one task");
        return result;
    }

    private static ReadOptions at(long revision) {
        return new ReadOptions(Consistency.STALE, null, 0, revision, TIMEOUT);
    }

    private long transact(List<Operation> operations) {
        log.apply(List.of(new Command.Transaction(List.of(), operations, List.of())));
        return store.revision();
    }

    private static Operation put(String key) {
        return new Operation.Put(bytes(key), new byte[0], "", Lifetime.FOREVER);
    }
}

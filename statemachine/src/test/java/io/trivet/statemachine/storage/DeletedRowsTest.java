package io.trivet.statemachine.storage;

import static io.trivet.statemachine.TestLog.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.list.ListRequest.Folding;
import io.trivet.statemachine.list.ListResult.Page;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** What a read costs does not follow what was deleted before: RocksDB tells how many rows it has passed over. */
class DeletedRowsTest {
    private static final int DELETED = 20_000;
    private static final int MOST_PASSED = 1_000;
    private static final KeyRange QUEUE = KeyRange.ofPrefix(key("queue/"));

    @TempDir
    private Path folder;

    private Store store;
    private long index;
    private long time = 1_000;

    /** Its counters are those of the thread, for all databases. */
    private RocksDB counters;

    @BeforeEach
    void open() throws RocksDBException {
        store = Store.open(folder.resolve("store"), "test", new StoreOptions(8 << 20, 1 << 20, 32 << 20));
        apply(List.of(new Command.RaiseLevel(Level.TOKENS)));
        counters = RocksDB.open(folder.resolve("counters").toString());
        counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
    }

    @AfterEach
    void close() {
        counters.setPerfLevel(PerfLevel.DISABLE);
        counters.close();
        store.close();
    }

    private void apply(List<Command> commands) {
        byte[] entry = ProposalCodec.encode(
                new Proposal(1, time, commands.stream().map(Write::new).toList()));
        store.apply(List.of(new Entry(++index, 1, ByteBuffer.wrap(entry))));
    }

    private void applyMany(int count, IntFunction<Command> command) {
        for (int i = 0; i < count; ) {
            List<Command> commands = new ArrayList<>();
            for (int end = Math.min(count, i + 1_000); i < end; i++) {
                commands.add(command.apply(i));
            }
            apply(commands);
        }
    }

    private static byte[] job(int number) {
        return key(String.format("queue/%08d", number));
    }

    private static Command put(byte[] key) {
        return new Command.Put(key, new byte[0], "", Condition.ALWAYS);
    }

    private static Command delete(byte[] key) {
        return new Command.Delete(key, Condition.ALWAYS);
    }

    private static Command take() {
        return new Command.Transaction(
                List.of(),
                List.of(new Operation.ListRange(QUEUE, 1, false, true), new Operation.DeleteRange(QUEUE, 1)),
                List.of());
    }

    private ListRequest list(boolean reverse) {
        return new ListRequest(QUEUE, 0, reverse, Detail.RECORD, Folding.NONE, 10, 1 << 20);
    }

    private long passed(Runnable read) {
        PerfContext context = counters.getPerfContext();
        context.reset();
        read.run();
        return context.getInternalKeySkippedCount() + context.getInternalDeleteSkippedCount();
    }

    private void assertPassesFew(String what, Runnable read) {
        read.run(); // the first one finds out
        long passed = passed(read);
        assertTrue(passed <= MOST_PASSED, what + " passes " + passed + " rows");
    }

    @Test
    @Tag("gate")
    void when_aQueueWasEmptied_then_lookingAtItPassesFewRows() {
        apply(List.of(put(key("a")), put(key("z"))));
        applyMany(DELETED, i -> put(job(i)));
        applyMany(DELETED, i -> delete(job(i)));
        assertTrue(passed(() -> store.view(view -> view.list(list(false)))) >= DELETED, "this test counts nothing");
        assertPassesFew("a list", () -> store.view(view -> view.list(list(false))));
        assertPassesFew("a list backwards", () -> store.view(view -> view.list(list(true))));
        assertPassesFew("a transaction", () -> apply(List.of(take())));
        assertPassesFew(
                "a list from further on",
                () -> store.view(view -> view.list(list(false)
                        .rest(new Page(0, 0, List.of(), 0, new KeyRange(job(DELETED / 2), key("zz")))))));
    }

    @Test
    @Tag("gate")
    void when_jobsComeAndGo_then_takingOnePassesFewRows() {
        long passed = 0;
        for (int i = 0; i < 5_000; i++) {
            apply(List.of(put(job(i))));
            passed += passed(() -> apply(List.of(take())));
        }
        assertEquals(0, store.keys());
        assertTrue(passed / 5_000 <= MOST_PASSED, "taking a job passes " + passed / 5_000 + " rows");
    }

    @Test
    @Tag("gate")
    void when_timesWereRenewed_then_lookingForWhatIsOverPassesFewRows() {
        for (int round = 0; round < DELETED / 1_000; round++) {
            time += 100;
            applyMany(
                    1_000,
                    i -> new Command.Put(job(i), new byte[0], "", Condition.ALWAYS, new Lifetime.Ttl(3_600_000)));
        }
        assertPassesFew("looking for what is over", () -> store.view(view -> view.findDue(10)));
        applyMany(1_000, i -> delete(job(i)));
        assertPassesFew("the same with nothing left", () -> store.view(view -> view.findDue(10)));
    }
}

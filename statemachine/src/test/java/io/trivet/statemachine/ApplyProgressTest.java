package io.trivet.statemachine;

import static io.trivet.statemachine.TestLog.entry;
import static io.trivet.statemachine.TestLog.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.Keys;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An entry reports progress for each record that it changes, so that a long one is not taken for a hanging disk. */
class ApplyProgressTest {
    private static final StoreOptions OPTIONS = new StoreOptions(1 << 20, 1 << 20, 32 << 20);
    private static final int RECORDS = 2_500;
    private static final long LEASE = 7;
    private static final Command.Transaction DELETION =
            transaction(List.of(new Operation.DeleteRange(KeyRange.ALL, 0)));

    @AutoClose
    private Store store;

    private long clusterMillis = 1;

    @BeforeEach
    void open(@TempDir Path directory) {
        store = Store.open(directory.resolve("store"), "test", OPTIONS);
        store.apply(List.of(entry(1, new Command.RaiseLevel(Level.NEWEST))));
        reports(new Command.GrantLease(LEASE, 1_000, "1s"));
    }

    private int fill() {
        return reports(transaction(IntStream.range(0, RECORDS)
                .<Operation>mapToObj(i -> new Operation.Put(key("k" + i), key("v"), "", new Lifetime.OfLease(LEASE)))
                .toList()));
    }

    @Test
    void when_aTransactionHasManyOperations_then_itReportsWhileItDecidesAndWhileItChanges() {
        assertTrue(fill() > 1.9 * RECORDS);
    }

    @Test
    void when_aRangeIsDeleted_then_itReportsWhileItReadsAndWhileItChanges() {
        fill();
        assertTrue(reports(DELETION) > 1.9 * RECORDS);
        fill();
        assertTrue(reports(DELETION.large(Long.MAX_VALUE)) > 1.9 * RECORDS);
    }

    @Test
    void when_aLeaseIsRevoked_then_itReportsEachRecord_andSoDoesTheCompaction() {
        fill();

        assertTrue(reports(new Command.RevokeLease(LEASE)) >= RECORDS);
        assertEquals(0, store.keys());
        assertTrue(reports(new Command.Compact(store.revision())) >= RECORDS);
    }

    @Test
    void when_aLeaseExpires_then_itReportsEachRecord() {
        fill();
        clusterMillis += 2_000;

        assertTrue(reports(new Command.Expire(List.of(), List.of(LEASE))) >= RECORDS);
        assertEquals(0, store.keys());
    }

    @Test
    void when_oneKeyIsWritten_then_nothingIsReported() {
        assertEquals(0, reports(TestLog.put("k", "v")));
        assertEquals(0, reports(transaction(List.of(new Operation.Delete(key("k"))))));
    }

    @Test
    void when_aLargeBatchIsWritten_then_thatOneCallReportsProgress(@TempDir Path directory) {
        int rows = 400_000;
        AtomicInteger reports = new AtomicInteger();
        try (Database database = Database.create(directory, OPTIONS);
                Database.Batch batch = database.batch()) {
            for (long row = 0; row < rows; row++) {
                batch.put(Family.META, Keys.number(Long.reverse(row)), Keys.number(row));
            }

            database.write(batch, reports::incrementAndGet);

            assertTrue(reports.get() > 0);
            assertEquals(
                    rows - 1,
                    ByteBuffer.wrap(database.get(Family.META, Keys.number(Long.reverse(rows - 1))))
                            .getLong());
        }
    }

    /** Applies a command, and returns how often it has reported progress. */
    private int reports(Command command) {
        long index = store.appliedIndex() + 1;
        long time = command instanceof Command.Compact ? 0 : clusterMillis;
        byte[] data = ProposalCodec.encode(new Proposal(0, time, List.of(new Write(command))), store.level());
        List<Long> reported = new ArrayList<>();
        store.apply(List.of(new Entry(index, 1, ByteBuffer.wrap(data))), entry -> true, reported::add);
        assertTrue(Set.of(index).containsAll(reported));
        return reported.size();
    }

    private static Command.Transaction transaction(List<Operation> operations) {
        return new Command.Transaction(List.of(), operations, List.of());
    }
}

package io.trivet.statemachine;

import static io.trivet.statemachine.TestLog.entry;
import static io.trivet.statemachine.TestLog.key;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.outcome.OperationResult;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.Outcome.Reason;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What one transaction may do is bounded, as all others wait for it. */
@Tag("release:store")
class TransactionLimitsTest {
    private static final int RECORDS = 100_001;
    private static final Operation LIST = new Operation.ListRange(KeyRange.ALL, 1, false, true);

    @TempDir
    private Path folder;

    @Test
    void when_itIsTooMuchForARevision_then_nothingIsDone() {
        try (Store store = Store.open(folder.resolve("store"), "test", Rows.SMALL)) {
            TestLog.apply(
                    store,
                    List.of(entry(1, new Command.RaiseLevel(6)), entry(2, new Command.GrantLease(7, 1_000, "1s"))));
            fill(store);
            assertEquals(
                    new Outcome.NotPossible(RECORDS + 1, Reason.TOO_LARGE, 0),
                    apply(store, delete(RECORDS)),
                    "too many records");
            List<Operation> again = new ArrayList<>(Collections.nCopies(12, LIST));
            again.add(0, delete(RECORDS - 1));
            assertEquals(
                    new Outcome.NotPossible(RECORDS + 1, Reason.TOO_LARGE, 11),
                    apply(store, again.toArray(new Operation[0])),
                    "too many walks over what it has deleted");
            assertEquals(RECORDS, store.keys());
            Outcome.Transacted done = (Outcome.Transacted) apply(store, delete(RECORDS - 1), LIST);
            assertEquals(
                    new OperationResult.Deleted(RECORDS - 1), done.results().get(0));
            assertEquals(1, store.keys());
        }
    }

    /** All but one have a lease, which is full then. */
    private static void fill(Store store) {
        List<Entry> puts = new ArrayList<>();
        for (int i = 1; i < RECORDS; i++) {
            puts.add(entry(2 + i, leased("key" + i)));
            if (puts.size() == 1_000) {
                store.apply(puts);
                puts.clear();
            }
        }
        assertEquals(
                List.of(new Outcome.NotPossible(RECORDS, Reason.LEASE_FULL, 0), new Outcome.Written(RECORDS + 1, true)),
                TestLog.apply(
                        store,
                        List.of(entry(RECORDS + 2, leased("key0")), entry(RECORDS + 3, TestLog.put("key0", "")))));
    }

    private static Command leased(String key) {
        return new Command.Put(key(key), new byte[0], "", Condition.ALWAYS, new Lifetime.OfLease(7));
    }

    private static Operation delete(int limit) {
        return new Operation.DeleteRange(new KeyRange(key("key"), null), limit);
    }

    private static Outcome apply(Store store, Operation... operations) {
        Command transaction = new Command.Transaction(List.of(), List.of(operations), List.of());
        return TestLog.apply(store, List.of(entry(store.appliedIndex() + 1, transaction)))
                .get(0);
    }
}

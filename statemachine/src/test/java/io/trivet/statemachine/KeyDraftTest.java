package io.trivet.statemachine;

import static io.trivet.statemachine.TestLog.entry;
import static io.trivet.statemachine.TestLog.key;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.Outcome.Reason;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyDraftTest {
    @TempDir
    private Path folder;

    /** Earlier releases count it, and all replicas must reject the same transactions. */
    @Test
    void when_aTransactionListsItsOwnLongValueWithoutValues_then_theValueCountsAsRead() {
        List<Operation> operations = new ArrayList<>();
        operations.add(new Operation.Put(key("k"), new byte[1 << 20], "", Lifetime.FOREVER));
        operations.addAll(Collections.nCopies(64, new Operation.ListRange(KeyRange.ALL, 1, false, false)));
        try (Store store = Store.open(folder.resolve("store"), "test", Rows.SMALL)) {
            TestLog.apply(store, List.of(entry(1, new Command.RaiseLevel(Level.NEWEST))));

            assertEquals(
                    List.of(new Outcome.NotPossible(1, Reason.TOO_LARGE, 64)),
                    TestLog.apply(store, List.of(entry(2, new Command.Transaction(List.of(), operations, List.of())))));
        }
    }
}

package io.trivet.statemachine;

import static io.trivet.statemachine.TestLog.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.LockRequest;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.Outcome.Reason;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A lock sees the queue of etcd's API with its name as the entries before have left it, even if they are not written yet. */
class EtcdQueueTest {
    private static final Command JOIN =
            new Command.Put(key("job/a"), key(""), "", Condition.ALWAYS, new Lifetime.OfLease(0xa));
    private static final Command LEAVE = new Command.Delete(key("job/a"), Condition.ALWAYS);
    private static final Command LOCK = new Command.Lock(
            key("job"), new LockRequest(key("ann"), key(""), "", new Lifetime.Ttl(1_000), "1s"), false);

    private long index;

    @Test
    void when_aQueueChangesInTheSameBatch_then_theLockSeesThat(@TempDir Path folder) {
        try (Store store = Store.open(folder.resolve("store"), "test", Rows.SMALL)) {
            applyTogether(store, new Command.RaiseLevel(Level.NEWEST), new Command.GrantLease(0xa, 60_000, "60s"));

            assertEquals(new Outcome.NotPossible(2, Reason.LOCK_OF_OTHER_API, 0), applyTogether(store, JOIN, LOCK));
            assertInstanceOf(Outcome.Locked.class, applyTogether(store, LEAVE, LOCK));
        }
    }

    /** Returns the last outcome. */
    private Outcome applyTogether(Store store, Command... commands) {
        return TestLog.apply(
                        store,
                        Stream.of(commands)
                                .map(command -> TestLog.entry(++index, command))
                                .toList())
                .getLast();
    }
}

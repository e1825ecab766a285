package io.trivet.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.LockRequest;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.Outcome.Reason;
import io.trivet.statemachine.storage.Family;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How many may wait for locks, and how they are stored. {@code scripts/locks.txt} has what becomes of them. */
class LockWaitersTest {
    private static final byte[] KEY = TestLog.key("lock");

    @TempDir
    private Path folder;

    private long index;

    private Outcome lock(Store store, int ticket, boolean waits) {
        LockRequest request = new LockRequest(
                ByteBuffer.allocate(4).putInt(ticket).array(), new byte[1 << 20], "", new Lifetime.Ttl(1_000), "1s");
        return TestLog.apply(store, List.of(TestLog.entry(++index, new Command.Lock(KEY, request, waits))))
                .get(0);
    }

    private void apply(Store store, Command command) {
        TestLog.apply(store, List.of(TestLog.entry(++index, command)));
    }

    @Test
    void when_someWaitWithTokens_then_aRestartKnowsThem() {
        LockRequest request = new LockRequest(new byte[] {7}, new byte[0], "", new Lifetime.Ttl(1_000), "1s");
        Command lock = new Command.Lock(KEY, request, true);
        String asked = "00000004" + "6c6f636b" + "00000001" + "07" + "00000000" + "00000000" + "02" + "00000000000003e8"
                + "00000002" + "3173";
        Path path = folder.resolve("store");
        try (Store store = Store.open(path, "test", Rows.SMALL)) {
            apply(store, new Command.RaiseLevel(Level.NEWEST));
            lock(store, 0, false);
            apply(store, new Command.CreateToken("i", "", new byte[] {1}, List.of(), 0, ""));
            apply(store, lock);
            assertEquals("01" + asked, row(store));
            TestLog.apply(
                    store, List.of(TestLog.entry(++index, new Write(lock, new TokenVersion("i", 3), null, null))));
            assertEquals("02" + asked + "00000001" + "69" + "0000000000000003", row(store));
        }
        try (Store store = Store.open(path, "test", Rows.SMALL)) {
            apply(store, new Command.DeleteToken("i"));
            apply(store, new Command.Delete(KEY, Condition.ALWAYS));
            assertNull(store.read(KEY).record(), "it was handed over to a token that is no more");
        }
    }

    private String row(Store store) {
        return Rows.of(store, folder.resolve("copy" + index)).get(Family.META).get("06" + "0000000000000001");
    }

    @Test
    @Tag("gate")
    void when_thoseWhoWaitFillTheMemory_then_noMoreAreLetIn() {
        try (Store store = Store.open(folder.resolve("store"), "test", Rows.SMALL)) {
            lock(store, 0, false);
            for (int ticket = 1; ticket < 64; ticket++) {
                assertEquals(new Outcome.LockQueued(1), lock(store, ticket, true));
            }
            assertEquals(new Outcome.NotPossible(1, Reason.TOO_MANY_WAITERS, 0), lock(store, 64, true));
            assertEquals(new Outcome.LockQueued(1), lock(store, 5, true), "one that has a place");
            lock(store, 5, false);
            assertEquals(new Outcome.LockQueued(1), lock(store, 64, true), "in the place of one that has left");
        }
    }
}

package io.trivet.statemachine;

import static io.trivet.statemachine.TestLog.key;
import static io.trivet.statemachine.TestLog.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.KeyRecord;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Leaders whose wall clocks are wrong: nothing is decided by them. */
class LeaderClockTest {
    private static final long SECOND = 1_000;
    private static final long DAY = 86_400 * SECOND;
    private static final long NOW = 20_000 * DAY;
    private static final Write ORDER = new Write(
            new Command.Transaction(
                    List.of(), List.of(new Operation.Add(key("booked"), 1, Lifetime.FOREVER)), List.of()),
            null,
            new IdempotencyKey(key("order-17"), new byte[] {1}),
            null);

    @TempDir
    private Path folder;

    private Store store;

    @BeforeEach
    void open() {
        store = Store.open(folder.resolve("store"), "test", Rows.SMALL);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private Outcome apply(long clock, long time, Command command) {
        return apply(clock, time, new Write(command));
    }

    private Outcome apply(long clock, long time, Write write) {
        byte[] data = ProposalCodec.encode(new Proposal(clock, time, List.of(write)), store.level());
        Entry entry = new Entry(store.appliedIndex() + 1, 1, ByteBuffer.wrap(data));
        return store.apply(List.of(entry)).get(0).get(0);
    }

    private String booked() {
        return new String(record("booked").value());
    }

    private KeyRecord record(String name) {
        KeyRecord record = store.read(key(name)).record();
        assertNotNull(record);
        return record;
    }

    @Test
    void when_itIsADayAhead_then_aRepeatedOrderIsBookedOnce() {
        apply(NOW, SECOND, new Command.RaiseLevel(Level.CLUSTER_TIME));
        apply(NOW, 2 * SECOND, ORDER);
        apply(NOW + DAY + SECOND, 3 * SECOND, put("k", "v"));
        apply(NOW + DAY + SECOND, 3 * SECOND, ORDER);
        apply(NOW, 2 * SECOND + DAY, ORDER);
        assertEquals("1", booked());
        apply(NOW, 3 * SECOND + DAY, ORDER);
        assertEquals("2", booked());
    }

    @Test
    void when_aCompactionIsTheLastEntry_then_itsTimeSurvivesARestart() {
        apply(NOW, SECOND, new Command.RaiseLevel(Level.NEWEST));
        apply(NOW, SECOND, put("a", "1"));
        apply(NOW, 9 * SECOND, new Command.Compact(store.revision()));

        close();
        open();

        assertEquals(9 * SECOND, store.time().millis());
    }

    @Test
    void when_itIsRightAgain_then_recordsHaveTheRightTime() {
        apply(NOW, SECOND, new Command.RaiseLevel(Level.CLUSTER_TIME));
        apply(NOW + DAY, SECOND, put("k", "early"));
        assertEquals(NOW + DAY, record("k").modifiedMillis());
        apply(NOW + SECOND, SECOND, put("k", "right"));
        assertEquals(NOW + SECOND, record("k").modifiedMillis());
    }

    /** Until then the store's clock counts the day, on all members alike, and may be wrong. */
    @Test
    void when_theLevelRises_then_whatIsKeptStaysForAnotherDay() {
        apply(NOW, 0, new Command.RaiseLevel(Level.TOKENS));
        apply(NOW, 0, ORDER);
        apply(NOW + DAY + SECOND, 0, put("k", "v"));
        apply(NOW, 5 * DAY, new Command.RaiseLevel(Level.CLUSTER_TIME));
        store.close();
        open();
        apply(NOW, 6 * DAY, ORDER);
        assertEquals("1", booked());
        assertEquals(DAY, store.oldestOutcomeAge(6 * DAY));
        apply(NOW, 6 * DAY + SECOND, ORDER);
        assertEquals("2", booked());
        assertEquals(0, store.oldestOutcomeAge(6 * DAY + SECOND));
    }
}

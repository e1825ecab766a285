package io.trivet.statemachine.outcome;

import static io.trivet.testing.Utf8.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.Rows;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeptOutcomesTest {
    private static final long MINUTE = 60_000;
    private static final long DAY = 24 * 60 * MINUTE;
    private static final long NOW = 1_000;
    private static final int MAX_COUNT = 50;
    private static final int MAX_BYTES = 10_000;
    private static final Outcome SHORT = new Outcome.Written(7, true);
    private static final Outcome LONG =
            new Outcome.Transacted(7, true, Collections.nCopies(1_000, new OperationResult.Put(true)));

    @AutoClose
    private Database database;

    private KeptOutcomes outcomes;

    @BeforeEach
    void open(@TempDir Path folder) {
        database = Database.create(folder.resolve("store"), new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        outcomes = new KeptOutcomes(database, Level.OLDEST, MAX_COUNT, MAX_BYTES);
        write(batch -> outcomes.raiseLevel(batch, Level.OLDEST, Level.LASTING_KEYS - 1, NOW));
    }

    private void raiseLevel() {
        write(batch -> outcomes.raiseLevel(batch, Level.LASTING_KEYS - 1, Level.LASTING_KEYS, NOW));
    }

    private void write(Consumer<Batch> change) {
        try (Batch batch = database.batch()) {
            change.accept(batch);
            database.write(batch);
            outcomes.written();
        }
    }

    private void keep(String key, Outcome outcome, long now) {
        write(batch -> outcomes.keep(batch, new IdempotencyKey(bytes(key), bytes("d")), outcome, now));
    }

    private void keepOthers(int count, Outcome outcome, long now) {
        for (int i = 0; i < count; i++) {
            keep(now + "-" + i, outcome, now);
        }
    }

    private Outcome find(String key, long now) {
        KeptOutcomes.Kept kept = outcomes.find(new IdempotencyKey(bytes(key), bytes("d")), now);
        return kept == null ? null : kept.outcome();
    }

    @Test
    void when_longOutcomesFillTheSpace_then_onlyLongOutcomesGo_andTheirKeysStay() {
        raiseLevel();
        keep("short", SHORT, NOW);
        keep("long", LONG, NOW);
        assertEquals(LONG, find("long", NOW));

        keepOthers(20, LONG, NOW + DAY / 2);

        assertEquals(SHORT, find("short", NOW + DAY / 2));
        assertEquals(new Outcome.Evicted(7, true), find("long", NOW + DAY / 2));
    }

    @Test
    void when_thereAreTooManyKeys_then_noneGoesInItsFirstTenMinutes_alsoAfterARestart() {
        keep("mine", LONG, NOW);
        raiseLevel();
        keepOthers(10 * MAX_COUNT, SHORT, NOW + 1);
        outcomes = new KeptOutcomes(database, Level.LASTING_KEYS, MAX_COUNT, MAX_BYTES);
        keepOthers(1, SHORT, NOW + 10 * MINUTE - 1);
        assertEquals(LONG, find("mine", NOW + 10 * MINUTE - 1));

        keepOthers(1, SHORT, NOW + 10 * MINUTE);
        assertNull(find("mine", NOW + 10 * MINUTE));
    }

    @Test
    void when_aBurstIsOver_then_theLeaderShrinksTheKeysToTheirLimit() {
        raiseLevel();
        keepOthers(10 * MAX_COUNT, SHORT, NOW);
        assertFalse(outcomes.isOverdue(NOW + 11 * MINUTE - 1));
        assertTrue(outcomes.isOverdue(NOW + 11 * MINUTE));

        write(batch -> outcomes.expire(batch, NOW + 11 * MINUTE));

        assertFalse(outcomes.isOverdue(NOW + DAY));
        assertEquals(2 * MAX_COUNT + 2, Rows.of(database).get(Family.META).size());
    }

    @Test
    void when_aDayHasPassed_then_theRowsOfALongOutcomeGoToo() {
        raiseLevel();
        Set<String> bounds = Rows.of(database).get(Family.META).keySet();
        keep("long", LONG, NOW);
        assertTrue(outcomes.isOverdue(NOW + 2 * DAY));
        write(batch -> outcomes.expire(batch, NOW + 2 * DAY));
        assertEquals(bounds, Rows.of(database).get(Family.META).keySet());
    }

    @Test
    void when_aMemberMayBeOlder_then_keysGoAsTheyDoThere() {
        keep("mine", SHORT, NOW);
        keepOthers(20, LONG, NOW);
        assertNull(find("mine", NOW));
    }

    @Test
    void when_aLongOutcomeIsStored_then_bytesAreGolden() {
        raiseLevel();
        keep("a", LONG, NOW);
        String zero = "0000000000000000";
        String now = "00000000000003e8";
        String head = "02" + zero + now + "00000001" + "64";
        String whole = Rows.hex(OutcomeCodec.encode(List.of(LONG)));
        String size = "%016x".formatted(whole.length() / 2 + 83);
        Map<String, String> rows = Rows.of(database).get(Family.META);
        assertEquals(head + "0000000b" + "01" + "13" + "0000000000000007" + "01", rows.get("01" + "61"));
        assertEquals(head + "%08x".formatted(whole.length() / 2) + whole, rows.get("0d" + "61"));
        assertEquals("02" + now + size + "00000001" + "61", rows.get("0e" + zero));
        assertEquals("02" + zero + "0000000000000001" + size + now, rows.get(Rows.hex(bytes("kept-long"))));
    }
}

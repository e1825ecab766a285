package io.trivet.statemachine.outcome;

import static io.trivet.testing.Utf8.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.Rows;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutcomeQueueTest {
    private static final long HOUR = 3_600_000;
    private static final long NOW = 100 * HOUR;
    private static final int MAX_BYTES = 10_000;
    private static final String HOURS_100 = "0000000015752a00";
    private static final String NUMBER = "0000000000000000";

    @AutoClose
    private Database database;

    private OutcomeQueue outcomes;

    @BeforeEach
    void open(@TempDir Path folder) {
        database = Database.create(folder.resolve("store"), new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        outcomes = new OutcomeQueue(database, OutcomeQueue.Rows.KEYS, 3, MAX_BYTES);
    }

    /** Writes after each so many, as replicas do it that group entries differently. */
    private void keep(long now, int together, String... keys) {
        try (Batch batch = database.batch()) {
            for (int i = 0; i < keys.length; i++) {
                outcomes.keep(batch, bytes(keys[i]), bytes("digest"), bytes("did " + keys[i]), now);
                if ((i + 1) % together == 0 || i == keys.length - 1) {
                    database.write(batch);
                    batch.reset();
                    outcomes.written();
                }
            }
        }
    }

    private List<String> known(long now) {
        List<String> known = new ArrayList<>();
        for (String key : List.of("a", "b", "c", "d", "e", "f")) {
            OutcomeQueue.Kept kept = outcomes.find(bytes(key), now);
            if (kept != null) {
                known.add(new String(kept.outcome(), StandardCharsets.UTF_8));
            }
        }
        return known;
    }

    @Test
    void when_thereAreTooMany_then_theOldestGo_howeverTheyWereWritten() {
        keep(NOW, 1, "a", "b", "c", "d", "e");
        assertEquals(List.of("did c", "did d", "did e"), known(NOW));
        keep(NOW + 1, 5, "f", "a", "b", "c", "d");
        assertEquals(List.of("did b", "did c", "did d"), known(NOW + 1));
        outcomes = new OutcomeQueue(database, OutcomeQueue.Rows.KEYS, 3, MAX_BYTES);
        assertEquals(List.of("did b", "did c", "did d"), known(NOW + 1));
        assertEquals(NOW + 1, outcomes.oldestMillis());
    }

    @Test
    void when_aDayHasPassed_then_theyAreForgotten_andTheirRowsGo() {
        keep(NOW, 1, "a", "b");
        assertEquals(List.of("did a", "did b"), known(NOW + 24 * HOUR));
        assertEquals(List.of(), known(NOW + 24 * HOUR + 1));
        keep(NOW + 25 * HOUR, 1, "a");
        assertEquals(List.of("did a"), known(NOW + 26 * HOUR));
        assertNull(outcomes.find(bytes("b"), NOW));
        assertEquals(NOW + 25 * HOUR, outcomes.oldestMillis());
    }

    /** With all that they take, however much longer the next one is. */
    @Test
    void when_theyTakeTooMuch_then_theOldestGo() {
        outcomes = new OutcomeQueue(database, OutcomeQueue.Rows.KEYS, 1_000, MAX_BYTES);
        try (Batch batch = database.batch()) {
            outcomes.followClusterTime(batch, NOW);
            for (int i = 0; i < 100; i++) {
                outcomes.keep(batch, bytes("key " + i), new byte[32], bytes("did it"), NOW);
            }
            database.write(batch);
            outcomes.written();
        }
        assertTrue(size() > MAX_BYTES / 2 && size() < MAX_BYTES, size() + " bytes");
        keep(NOW, 1, "a", "b".repeat(2_000), "c");
        assertTrue(size() > MAX_BYTES / 2 && size() < MAX_BYTES, size() + " bytes");
        assertEquals(List.of("did a", "did c"), known(NOW));
    }

    private long size() {
        long size = 0;
        try (Cursor rows = database.rows(Family.META, new byte[0], null)) {
            for (; rows.hasRow(); rows.next()) {
                size += rows.key().length + rows.value().length;
            }
        }
        return size;
    }

    @Test
    void when_theyAreStored_then_bytesAreGolden() {
        assertEquals(
                Map.of(
                        "01" + "61",
                        "01" + NUMBER + HOURS_100 + "00000006" + "646967657374" + "00000005" + "6469642061",
                        "02" + NUMBER,
                        "01" + HOURS_100 + "0000000000000006" + "00000001" + "61",
                        "6b657074",
                        "01" + NUMBER + "0000000000000001" + "0000000000000006"),
                rows(() -> keep(NOW, 1, "a")));
        assertEquals(
                Map.of(
                        "01" + "62",
                        "02" + "0000000000000001" + HOURS_100 + "00000006" + "646967657374" + "00000005" + "6469642062",
                        "02" + "0000000000000001",
                        "02" + HOURS_100 + "000000000000005d" + "00000001" + "62",
                        "6b657074",
                        "02" + NUMBER + "0000000000000002" + "0000000000000063" + HOURS_100),
                rows(() -> {
                    try (Batch batch = database.batch()) {
                        outcomes.followClusterTime(batch, NOW);
                    }
                    keep(NOW, 1, "b");
                }));
    }

    /** What is there afterwards and was not before. */
    private Map<String, String> rows(Runnable change) {
        Map<String, String> before = Rows.of(database).get(Family.META);
        change.run();
        Map<String, String> after = Rows.of(database).get(Family.META);
        after.entrySet().removeAll(before.entrySet());
        return after;
    }
}

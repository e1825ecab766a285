package io.trivet.statemachine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ViewLookupTest {
    private static final int ROW_BYTES = 2_000;
    private static final List<byte[]> KEYS =
            IntStream.range(0, 100).mapToObj(i -> TestLog.key("k" + i)).toList();

    /** Rows from before the level of long values have their values in them, however long. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void when_keysAreLookedUpTogether_then_theRowsAreThoseOfTheView_upToALength(
            boolean isFlushed, @TempDir Path folder) {
        try (Database database = Database.create(folder.resolve("store"), Rows.SMALL)) {
            write(database, new byte[ROW_BYTES]);
            if (isFlushed) {
                database.flush();
            }
            try (View view = database.view()) {
                write(database, new byte[1]);
                List<byte[]> all = view.getSome(Family.LATEST, KEYS, Long.MAX_VALUE);
                assertEquals(KEYS.size(), all.size());
                all.forEach(row -> assertArrayEquals(new byte[ROW_BYTES], row));

                long read = view.getSome(Family.LATEST, KEYS, 3 * ROW_BYTES).stream()
                        .filter(Objects::nonNull)
                        .count();
                assertTrue(read <= 4, read + " rows");
            }
        }
    }

    private static void write(Database database, byte[] row) {
        try (Batch batch = database.batch()) {
            KEYS.forEach(key -> batch.put(Family.LATEST, key, row));
            database.write(batch);
        }
    }
}

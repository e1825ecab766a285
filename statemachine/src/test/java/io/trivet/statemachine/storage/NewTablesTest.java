package io.trivet.statemachine.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.storage.Database.Batch;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("gate")
class NewTablesTest {
    private static final int OLD_ROWS = 100;
    private static final int FLUSHES = 18;

    private final byte[] row = new byte[40 << 10];

    /** The new tables are not so small beside the old one that RocksDB itself would merge them. */
    @Test
    void when_theirCompactionDoesNotFit_then_newTablesAreMerged_andDeletedRowsStayDeleted(@TempDir Path folder) {
        new Random(1).nextBytes(row);
        try (Database database = Database.create(folder.resolve("db"), new StoreOptions(1 << 20, 1 << 20, 8 << 20))) {
            try (Batch batch = database.batch()) {
                for (byte key = 0; key < OLD_ROWS; key++) {
                    batch.put(Family.LATEST, new byte[] {key}, row);
                }
                database.write(batch);
            }
            database.flush();
            database.files().compact(Family.LATEST);

            for (byte key = 0; key < FLUSHES; key++) {
                database.files().limitCompactions(() -> 3 << 20);
                try (Batch batch = database.batch()) {
                    batch.delete(Family.LATEST, new byte[] {key});
                    batch.put(Family.LATEST, new byte[] {OLD_ROWS}, row);
                    batch.put(Family.LATEST, new byte[] {OLD_ROWS + 1}, row);
                    database.write(batch);
                }
                database.flush();
                database.files().reclaim();
            }

            assertTrue(
                    database.files().immutable().size() < 12, database.files().immutable()::toString);
            for (byte key = 0; key < FLUSHES; key++) {
                assertNull(database.get(Family.LATEST, new byte[] {key}));
            }
            assertArrayEquals(row, database.get(Family.LATEST, new byte[] {FLUSHES}));
        }
    }
}

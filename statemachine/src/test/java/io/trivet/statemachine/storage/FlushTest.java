package io.trivet.statemachine.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Raft log is cut behind a snapshot, so a flush that returns early would lose writes. */
class FlushTest {
    private static final int ROUNDS = 5;
    private static final int WRITE_BUFFER_BYTES = 4 << 20;
    private static final StoreOptions OPTIONS = new StoreOptions(1 << 20, 1 << 20, WRITE_BUFFER_BYTES);
    private static final byte[] KEY = {1};

    @TempDir
    private Path folder;

    /** Only long values are being flushed, as after the garbage collector has written. */
    @Test
    @Tag("gate")
    void when_otherFamilyIsBeingFlushed_then_flushWaitsForItsOwnWrites() {
        byte[] filling = new byte[2 * WRITE_BUFFER_BYTES];
        new Random(1).nextBytes(filling);
        for (byte round = 0; round < ROUNDS; round++) {
            Path store = folder.resolve("db" + round);
            byte[] last = {round};
            try (Database database = Database.create(store, OPTIONS)) {
                // RocksDB numbers the memtables of each family; those of META get ahead.
                for (int i = 0; i < 3; i++) {
                    Rows.put(database, Family.META, KEY, new byte[0]);
                    database.flush();
                }
                Rows.put(database, Family.VALUES, KEY, filling);
                Rows.put(database, Family.META, KEY, last); // finds the write buffer full, and starts its flush
                database.flush();
                assertFalse(database.files().isFlushing(), "flush returned early");
            }
            try (Database database = Database.open(store, OPTIONS)) {
                assertArrayEquals(last, database.get(Family.META, KEY));
            }
        }
    }
}

package io.trivet.statemachine.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.storage.Database.Batch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ImmutableFilesTest {
    private static final int OPEN_FILES = 20;
    private static final int TABLES = 60;

    @Test
    @Tag("gate")
    @EnabledOnOs(OS.LINUX)
    void when_thereAreMoreTableFilesThanMayBeOpen_then_allAreRead_andFewStayOpen(@TempDir Path parent)
            throws IOException {
        Path folder = parent.toRealPath().resolve("store");
        try (Database database = Database.create(folder, new StoreOptions(1 << 20, 1 << 20, 0, 1 << 20, OPEN_FILES))) {
            for (byte i = 0; i < TABLES; i++) { // RocksDB does not merge files whose keys do not overlap
                try (Batch batch = database.batch()) {
                    batch.put(Family.CHANGES, new byte[] {i}, new byte[] {i});
                    database.write(batch);
                }
                database.flush();
            }
            for (byte i = 0; i < TABLES; i++) {
                assertArrayEquals(new byte[] {i}, database.get(Family.CHANGES, new byte[] {i}));
            }
            long tables = tablesOf(folder, folder);
            assertTrue(tables > 2 * OPEN_FILES, tables + " table files are too few for this test");
            long open = tablesOf(folder, Path.of("/proc/self/fd"));
            assertTrue(open <= OPEN_FILES, open + " are open");
        }
    }

    /** How many entries of a folder are table files of the store, or links to them. */
    private static long tablesOf(Path store, Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.filter(entry -> isTableOf(store, entry)).count();
        }
    }

    private static boolean isTableOf(Path store, Path entry) {
        try {
            Path file = entry.toRealPath();
            return file.startsWith(store) && file.toString().endsWith(".sst");
        } catch (IOException e) {
            return false; // a socket, or closed by now
        }
    }
}

package io.trivet.statemachine.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.storage.Database.Batch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** RocksDB pauses all compactions of the process for a second after one is refused. */
@Tag("gate")
class CompactionLimitTest {
    private static final StoreOptions OPTIONS = new StoreOptions(1 << 20, 1 << 20, 8 << 20);
    private static final int TABLE_BYTES = 100 << 10;

    private final Random random = new Random(1);
    private Path folder;

    @AutoClose
    private Database database;

    @BeforeEach
    void create(@TempDir Path temporary) {
        folder = temporary.resolve("db");
        database = Database.create(folder, OPTIONS);
    }

    @Test
    void when_aSnapshotKeepsTheReplacedFiles_then_theirSpaceIsNotUsedAgain() {
        writeOverlappingTables(Family.LATEST);
        Path replaced = database.files().immutable().get(0);
        writeOverlappingTables(Family.CHANGES);
        database.checkpoint(folder.resolveSibling("snapshot"));
        database.files().limitCompactions(() -> TABLE_BYTES * 5 / 2);

        database.files().compact(Family.LATEST);
        assertThrows(StoreException.class, () -> database.files().compact(Family.CHANGES));

        database.files().limitCompactions(() -> {
            assertFalse(Files.exists(replaced), "it is deleted before the space is measured");
            return TABLE_BYTES * 5 / 2;
        });
        database.files().compact(Family.CHANGES);
        database.close();
        assertEquals(2, folder.toFile().list((parent, name) -> name.endsWith(".sst")).length);
    }

    @Test
    void when_itIsOpenedOnAFullDisk_then_noCompactionStarts() {
        writeOverlappingTables(Family.LATEST);
        database.close();
        database = Database.open(folder, OPTIONS, () -> TABLE_BYTES);
        assertThrows(StoreException.class, () -> database.files().compact(Family.LATEST));
    }

    /** One option governs the manifest and the output of compactions. Java cannot count a file's blocks. */
    @Test
    void when_aFileIsBeingWritten_then_nothingIsPreallocated() throws IOException {
        Process du = new ProcessBuilder("du", "-k", manifest().toString()).start();
        String output = new String(du.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertTrue(Long.parseLong(output.substring(0, output.indexOf('\t'))) < 1024, output);
    }

    /** The manifest has the first and the last key of each table, so a long key stands in for many flushes. */
    @Test
    void when_theManifestIsLong_then_aNewOneReplacesIt() throws IOException {
        Path first = manifest();
        writeTable(Family.LATEST, new byte[1 << 20]);
        writeTable(Family.LATEST, new byte[1]);
        assertNotEquals(first, manifest());
    }

    private Path manifest() throws IOException {
        return folder.resolve(Files.readString(folder.resolve("CURRENT")).strip());
    }

    private void writeOverlappingTables(Family family) {
        writeTable(family, new byte[1]);
        writeTable(family, new byte[1]);
    }

    private void writeTable(Family family, byte[] key) {
        byte[] row = new byte[TABLE_BYTES];
        random.nextBytes(row);
        try (Batch batch = database.batch()) {
            batch.put(family, key, row);
            batch.put(family, new byte[] {1}, new byte[0]);
            database.write(batch);
        }
        database.flush();
    }
}

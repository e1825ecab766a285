package io.trivet.statemachine.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.testing.Poll;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TableMergerTest {
    private static final int FLUSHES = 24;

    @AutoClose
    private Database database;

    private TableMerger merger;
    private byte next;

    @BeforeEach
    void create(@TempDir Path folder) {
        database = Database.create(folder.resolve("db"), new StoreOptions(1 << 20, 1 << 20, 32 << 20));
        merger = new TableMerger(database);
    }

    @ParameterizedTest
    @EnumSource(Family.class)
    void when_keysAscend_then_theirTablesAreMerged_andNoRowChanges(Family family) {
        for (int round = 0; round < 2; round++) {
            flushEach(family, FLUSHES, 10);
            assertTrue(tables().size() >= FLUSHES, "RocksDB merges none by itself");
            Object rows = io.trivet.statemachine.Rows.of(database);

            // The end of a view makes RocksDB rewrite each table alone, which may get in a merge's way.
            Poll.until(() -> merger.step() == 0 && tables().size() <= 3 + 7);

            assertEquals(rows, io.trivet.statemachine.Rows.of(database));
        }
    }

    @Test
    void when_aTableIsLarge_then_onlyThoseAroundItAreMerged() {
        flushEach(Family.LATEST, FLUSHES, 10);
        flushEach(Family.LATEST, 1, 9 << 20);
        Path large = Collections.max(tables());
        flushEach(Family.LATEST, FLUSHES, 10);

        mergeAll();

        assertTrue(tables().size() <= 6 && tables().contains(large), tables()::toString);
    }

    /** A merge holds several copies of all indexes in memory. */
    @Test
    @Tag("gate")
    void when_smallTablesHaveLargeIndexes_then_theyAreNotMerged() {
        for (int table = 0; table < 12; table++) {
            try (Batch batch = database.batch()) {
                for (int row = 0; row < 50; row++) {
                    byte[] key = ByteBuffer.allocate(32_000)
                            .putInt(31_996, table * 50 + row)
                            .array();
                    batch.put(Family.LATEST, key, new byte[0]);
                }
                database.write(batch);
            }
            flush(Family.CHANGES, new byte[] {1}, new byte[0]);
            Poll.until(
                    () -> database.files().levels(Family.LATEST).get(0).files().size() < 4);
        }

        assertEquals(0, merger.step());
    }

    @Test
    void when_theDiskHasNoSpace_then_theMergeWaitsForSome() {
        flushEach(Family.CHANGES, FLUSHES, 10);
        database.files().limitCompactions(() -> 0);
        assertEquals(0, merger.step());

        database.files().limitCompactions(() -> 1 << 20);
        assertTrue(merger.step() > 0);
    }

    @Test
    void when_aScrubReachesMergedTables_then_onlyAMissingLiveOneIsDamage() throws IOException {
        flushEach(Family.CHANGES, FLUSHES, 10);
        List<Path> before = tables();
        mergeAll();
        before.forEach(database.files()::scrub);

        Path merged = Collections.max(tables());
        Files.delete(merged);
        assertThrows(CorruptException.class, () -> database.files().scrub(merged));
    }

    @Test
    void when_aTableIsCorrupt_then_theMergeReportsIt() throws IOException {
        flushEach(Family.CHANGES, FLUSHES, 100);
        Path table = Collections.min(tables());
        byte[] bytes = Files.readAllBytes(table);
        bytes[50] ^= 1;
        Files.write(table, bytes);

        assertThrows(CorruptException.class, merger::step);
    }

    /** Each checkpoint copies the manifest. Long keys make it as long as thousands of tables would. */
    @Test
    @Tag("gate")
    void when_anAgedStoreIsMerged_then_itsManifestShrinks() throws IOException {
        for (int i = 0; i < 60; i++) {
            flush(Family.LATEST, Arrays.copyOf(new byte[] {next++}, 12_000), new byte[0]);
        }
        mergeAll();
        for (int i = 0; i < 2; i++) {
            flush(Family.LATEST, Arrays.copyOf(new byte[] {next++}, 12_000), new byte[0]);
        }

        Path manifest = database.directory()
                .resolve(Files.readString(database.directory().resolve("CURRENT"))
                        .strip());
        assertTrue(Files.size(manifest) < 512 << 10, Files.size(manifest) + " bytes");
    }

    private void flushEach(Family family, int rows, int bytes) {
        byte[] value = new byte[bytes];
        new Random(1).nextBytes(value);
        for (int i = 0; i < rows; i++) {
            flush(family, new byte[] {next++}, value);
        }
    }

    private void flush(Family family, byte[] key, byte[] value) {
        try (Batch batch = database.batch()) {
            batch.put(family, key, value);
            database.write(batch);
        }
        database.flush();
        Poll.until(() -> database.files().levels(family).get(0).files().size() < 4);
    }

    private void mergeAll() {
        for (int steps = 0; merger.step() > 0; steps++) {
            assertTrue(steps < 5, "it does not end");
        }
    }

    private List<Path> tables() {
        return database.files().immutable().stream()
                .filter(file -> file.toString().endsWith(".sst"))
                .toList();
    }
}

package io.trivet.statemachine.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.disk.WriteThrottle;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compactions that are behind may slow the apply thread. If they stop it, its node does not serve. */
@Tag("gate")
class WriteStallTest {
    private static final StoreOptions OPTIONS = new StoreOptions(1 << 20, 1 << 20, 8 << 20);
    private static final byte[] KEY = {1};

    @TempDir
    private Path directory;

    private Database database;

    @BeforeEach
    void open() {
        database = Database.create(directory.resolve("db"), OPTIONS);
    }

    @AfterEach
    void close() {
        database.close();
    }

    @ParameterizedTest
    @CsvSource({"LATEST, 19", "HISTORY, 25", "VALUES, 63"})
    void when_compactionsAreBehind_then_aCheckpointDoesNotWaitForThem(Family family, byte tables) throws Exception {
        addTables(family, tables);

        try (Database copy = Database.openToRead(checkpoint(), OPTIONS)) {
            assertArrayEquals(new byte[] {tables}, copy.get(family, KEY));
        }
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void when_aCheckpointHasPassedCompactions_then_writesAreThrottledAsBefore(boolean isThrottled) throws Exception {
        database.files().throttle().set(isThrottled);
        addTables(Family.LATEST, 36);

        checkpoint();

        assertEquals(isThrottled, database.files().figures().writesStopped());
    }

    /** The thread that switches it also allows the compactions that a checkpoint may need. */
    @ParameterizedTest
    @CsvSource({"true", "false"})
    void when_throttlingIsSwitchedDuringACheckpoint_then_neitherWaits(boolean isOn) throws Exception {
        WriteThrottle throttle = database.files().throttle();
        throttle.set(!isOn);
        addTables(Family.LATEST, 36);
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> switched = begun.thenRunAsync(() -> throttle.set(isOn));

        try {
            throttle.liftFor(() -> {
                begun.complete(null);
                assertDoesNotThrow(() -> switched.get(20, TimeUnit.SECONDS));
                assertFalse(database.files().figures().writesStopped());
            });
        } finally {
            begun.complete(null);
            switched.join();
        }

        assertEquals(isOn, database.files().figures().writesStopped());
    }

    @Test
    void when_checkpointsOverlap_then_throttlingResumesAfterTheLast() throws Exception {
        addTables(Family.LATEST, 36);

        database.files().throttle().liftFor(() -> {
            database.files().throttle().liftFor(() -> {});
            assertFalse(database.files().figures().writesStopped());
        });

        assertTrue(database.files().figures().writesStopped());
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void when_compactionsRun_then_theyHaveThePriorityOfOtherThreads() throws IOException {
        addTable(Family.LATEST, 1);
        database.files().compact(Family.LATEST);

        Set<String> priorities = new HashSet<>();
        for (File thread : new File("/proc/self/task").listFiles()) {
            try {
                String stat = Files.readString(thread.toPath().resolve("stat"));
                if (stat.contains("(rocksdb:low)")) {
                    priorities.add(niceValue(stat));
                }
            } catch (IOException e) {
                // The thread has ended.
            }
        }
        assertEquals(Set.of(niceValue(Files.readString(Path.of("/proc/self/stat")))), priorities);
    }

    private static String niceValue(String stat) {
        return stat.split(" ", -1)[18];
    }

    private Path checkpoint() throws Exception {
        Path target = directory.resolve("checkpoint");
        CompletableFuture<Void> made = CompletableFuture.runAsync(() -> database.checkpoint(target));
        try {
            made.get(20, TimeUnit.SECONDS);
        } finally {
            if (!made.isDone()) { // closing the database under it would crash the JVM
                database.files().throttle().set(false);
                made.join();
            }
        }
        return target;
    }

    private void addTables(Family family, int tables) {
        database.files().limitCompactions(() -> 0);
        for (int i = 1; i <= tables; i++) {
            addTable(family, i);
        }
        assertTrue(database.files().immutable().size() >= tables, "they were compacted");
    }

    private void addTable(Family family, int value) {
        Rows.put(database, family, KEY, new byte[] {(byte) value});
        database.flush();
    }
}

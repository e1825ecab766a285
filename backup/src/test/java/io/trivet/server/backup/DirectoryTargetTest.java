package io.trivet.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.OwnThread;
import io.trivet.server.backup.BackupException.Kind;
import io.trivet.server.backup.Target.Saved;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A folder of backups: their names, and several processes that save there. */
class DirectoryTargetTest {
    private static final Clock CLOCK = Clock.fixed(Instant.parse("2026-12-20T17:04:21.123Z"), ZoneId.of("Asia/Tokyo"));
    private static final String NAME = "test-20261220T170421.123Z-0.trivet";

    @TempDir
    private Path temporary;

    private Path folder() {
        return temporary.resolve("new/backups");
    }

    @BeforeEach
    void createDirectory() throws IOException {
        Files.createDirectories(folder());
    }

    private EmptyStore store(String clusterId) {
        return EmptyStore.in(temporary.resolve("store"), clusterId);
    }

    private List<String> names() throws IOException {
        return Disk.list(folder()).stream()
                .map(file -> file.getFileName().toString())
                .toList();
    }

    @Test
    void when_backupIsSaved_then_itsNameHasClusterTimeAndRevision() throws Exception {
        Saved saved = store("test").saveTo(new DirectoryTarget(folder(), CLOCK));
        assertEquals(folder().resolve(NAME), saved.file());
        assertEquals(saved.backup(), BackupFile.verify(saved.file(), bytes -> {}));
        assertEquals(List.of(NAME), names());
    }

    @Test
    void when_anotherProcessSaves_then_itsPartStaysAndAbandonedOnesGo() throws Exception {
        CountDownLatch writing = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        EmptyStore store = store("test");
        EmptyStore slow = store.after(() -> {
            writing.countDown();
            assertTrue(goOn.await(30, TimeUnit.SECONDS));
        });
        Target target = new DirectoryTarget(folder(), CLOCK);
        CompletableFuture<Saved> first = CompletableFuture.supplyAsync(() -> slow.saveTo(target), OwnThread::run);
        assertTrue(writing.await(30, TimeUnit.SECONDS));
        Files.writeString(folder().resolve("trivet-" + UUID.randomUUID() + ".part"), "half a backup");
        Files.writeString(folder().resolve("trivet-film.part"), "of another program");

        Clock later = Clock.offset(CLOCK, Duration.ofMillis(1));
        Saved second = store.saveTo(new DirectoryTarget(folder(), later));
        goOn.countDown();
        BackupFile.verify(first.get(30, TimeUnit.SECONDS).file(), bytes -> {});
        BackupFile.verify(second.file(), bytes -> {});
        assertEquals(List.of(NAME, "test-20261220T170421.124Z-0.trivet", "trivet-film.part"), names());
    }

    @Test
    void when_theSourceFails_then_nothingIsLeft() throws Exception {
        Target target = new DirectoryTarget(folder(), CLOCK);
        Source broken = new Source() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                out.write("trivet-backup 1\n".getBytes(StandardCharsets.US_ASCII));
            }

            @Override
            public Kind blame() {
                return Kind.NODE;
            }
        };
        BackupException failed = assertThrows(BackupException.class, () -> target.save(broken, Progress.NONE));
        assertEquals(Kind.NODE, failed.kind());
        assertEquals(List.of(), names());
    }

    /** The id comes from whoever answers. */
    @Test
    void when_theClustersIdIsAPath_then_nothingIsSavedElsewhere() throws Exception {
        EmptyStore store = store("../test");
        Target target = new DirectoryTarget(folder(), CLOCK);
        assertThrows(BackupException.class, () -> target.save(store, Progress.NONE));
        assertEquals(List.of(), names());
        assertEquals(List.of(folder()), Disk.list(temporary.resolve("new")));
    }

    @Test
    void when_theFolderIsAFile_then_itIsRefused() throws Exception {
        Path file = Files.writeString(temporary.resolve("file"), "precious");
        BackupException refused = assertThrows(BackupException.class, () -> new DirectoryTarget(file, CLOCK));
        assertEquals(Kind.IN_THE_WAY, refused.kind());
        assertEquals(file + " is no directory, and --keep needs one", refused.getMessage());
        BackupException below =
                assertThrows(BackupException.class, () -> new DirectoryTarget(file.resolve("backups"), CLOCK));
        assertEquals(Kind.DISK, below.kind());
    }

    @Test
    void when_theDirectoryIsMissing_then_itIsNotCreated() {
        Path missing = temporary.resolve("missing");

        BackupException refused = assertThrows(BackupException.class, () -> new DirectoryTarget(missing, CLOCK));

        assertEquals("there is no directory " + missing + "; mount its disk, or create it", refused.getMessage());
        assertTrue(Files.notExists(missing));
    }
}

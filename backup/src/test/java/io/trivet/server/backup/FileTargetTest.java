package io.trivet.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.OwnThread;
import io.trivet.server.backup.BackupException.Kind;
import io.trivet.server.backup.Target.Saved;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.disk.Disk;
import io.trivet.testing.JavaProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A name for a backup, when more than one wants it or something else has it. */
class FileTargetTest {
    @TempDir
    private Path folder;

    private EmptyStore store;
    private Path file;

    @BeforeEach
    void makeStore() {
        file = folder.resolve("saved");
        store = EmptyStore.in(folder.resolve("store"), "test");
    }

    /** The second would otherwise write into what the first has verified and is about to name. */
    @Test
    void when_anotherSavesTheSameFile_then_itIsRefusedAndTheFirstIsWhole() throws Exception {
        CountDownLatch writing = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        EmptyStore slow = store.after(() -> {
            writing.countDown();
            assertTrue(goOn.await(30, TimeUnit.SECONDS));
        });
        Target target = new FileTarget(file, false);
        CompletableFuture<Saved> first = CompletableFuture.supplyAsync(() -> slow.saveTo(target), OwnThread::run);
        assertTrue(writing.await(30, TimeUnit.SECONDS));
        Target second = new FileTarget(file, false);
        BackupException refused = assertThrows(BackupException.class, () -> second.save(store, Progress.NONE));
        assertEquals(Kind.IN_THE_WAY, refused.kind());
        assertEquals("another process is saving " + file + " just now", refused.getMessage());
        goOn.countDown();
        assertEquals(first.get(30, TimeUnit.SECONDS).backup(), BackupFile.verify(file, bytes -> {}));
    }

    /** A process loses its lock on a file when it closes any descriptor of it, which only another process can see. */
    @Test
    void when_anotherProcessSavesTheSameFileWhileItIsVerified_then_itIsRefused() throws Exception {
        List<String> refusals = new ArrayList<>();

        Saved saved = new FileTarget(file, true).save(store, pass -> {
            if (pass.equals("audited")) {
                refusals.add(OtherProcess.run(file));
            }
            return bytes -> {};
        });

        assertEquals(List.of("another process is saving " + file + " just now"), refusals);
        assertEquals(saved.backup(), BackupFile.verify(file, bytes -> {}));
        assertEquals(Set.of(file, folder.resolve("store")), Set.copyOf(Disk.list(folder)));
    }

    /** Begins a save, and prints why it is refused. */
    static final class OtherProcess {
        public static void main(String[] arguments) {
            try (PartFile part = PartFile.create(Path.of(arguments[0]))) {
                System.out.print("admitted to " + part.work());
            } catch (BackupException e) {
                System.out.print(e.getMessage());
            }
        }

        static String run(Path file) {
            ProcessBuilder java = JavaProcess.of(OtherProcess.class, file.toString());
            try (InputStream out = java.redirectErrorStream(false).start().getInputStream()) {
                return new String(out.readAllBytes(), StandardCharsets.UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** The lock then lets a second save in. The first must not give its name to the second's unfinished file. */
    @Test
    void when_itsLockFileIsDeleted_then_aSaveKeepsTheOldBackup() throws Exception {
        Saved old = store.saveTo(new FileTarget(file, false));
        try (PartFile first = PartFile.create(file)) {
            first.write(store, Progress.NONE);
            Files.delete(folder.resolve("saved.part"));
            try (PartFile second = PartFile.create(file)) {
                assertThrows(BackupException.class, () -> second.write(sourceOf(new byte[100]), Progress.NONE));
                assertThrows(BackupException.class, () -> first.rename(file));
            }
        }
        assertEquals(old.backup(), BackupFile.verify(file, bytes -> {}));
    }

    @Test
    void when_aCrashLeftAPart_then_theNextTakesItsPlace() throws Exception {
        Files.writeString(folder.resolve("saved.part"), "half a backup");
        store.saveTo(new FileTarget(file, false));
        BackupFile.verify(file, bytes -> {});
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        assertTrue(Files.notExists(folder.resolve("saved.part")));
    }

    /** The last bytes are those of the last part, and the digest of the whole. */
    @ParameterizedTest
    @ValueSource(ints = {100, 2})
    void when_aByteIsChangedOnTheWay_then_theSourceIsBlamed(int fromEnd) throws Exception {
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        store.writeTo(whole);
        byte[] bytes = whole.toByteArray();
        bytes[bytes.length - fromEnd] = (byte) (bytes[bytes.length - fromEnd] == '0' ? '1' : '0');
        Source changed = sourceOf(bytes);
        Target target = new FileTarget(file, false);

        BackupException refused = assertThrows(BackupException.class, () -> target.save(changed, Progress.NONE));

        assertEquals(Kind.NODE, refused.kind());
        assertTrue(refused.getMessage().contains("SHA-256"), refused.getMessage());
        assertEquals(List.of(folder.resolve("store")), Disk.list(folder));
    }

    private static Source sourceOf(byte[] bytes) {
        return new Source() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                out.write(bytes);
            }

            @Override
            public Kind blame() {
                return Kind.NODE;
            }
        };
    }

    @Test
    void when_theNameIsADevice_then_itIsRefusedEvenWithForce() {
        BackupException refused = assertThrows(BackupException.class, () -> new FileTarget(Path.of("/dev/null"), true));
        assertEquals(Kind.IN_THE_WAY, refused.kind());
    }
}

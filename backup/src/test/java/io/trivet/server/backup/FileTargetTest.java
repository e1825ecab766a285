package io.trivet.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.OwnThread;
import io.trivet.server.backup.BackupException.Kind;
import io.trivet.server.backup.Target.Saved;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.disk.Disk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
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
        Source changed = new Source() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                out.write(bytes);
            }

            @Override
            public Kind blame() {
                return Kind.NODE;
            }
        };
        Target target = new FileTarget(file, false);

        BackupException refused = assertThrows(BackupException.class, () -> target.save(changed, Progress.NONE));

        assertEquals(Kind.NODE, refused.kind());
        assertTrue(refused.getMessage().contains("SHA-256"), refused.getMessage());
        assertEquals(List.of(folder.resolve("store")), Disk.list(folder));
    }

    @Test
    void when_theNameIsADevice_then_itIsRefusedEvenWithForce() {
        BackupException refused = assertThrows(BackupException.class, () -> new FileTarget(Path.of("/dev/null"), true));
        assertEquals(Kind.IN_THE_WAY, refused.kind());
    }
}

package io.trivet.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.disk.Disk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What people take for a backup, and where it comes from. */
class FileKindTest {
    @TempDir
    private Path folder;

    private String refusal(Path file) {
        BackupException refusal =
                assertThrows(BackupException.class, () -> Verification.run(file, folder, Progress.NONE));
        assertEquals(BackupException.Kind.NOT_A_BACKUP, refusal.kind());
        return refusal.getMessage().replace(folder + "/", "");
    }

    private String refusal(byte[] content) throws IOException {
        return refusal(Files.write(folder.resolve("file"), content));
    }

    /** The first two begin as files of etcd 3.4.23 do. */
    @Test
    void when_aFileIsNoBackup_then_oneSentenceSaysWhatItIs() throws IOException {
        assertTrue(refusal(HexFormat.of().parseHex("08c1d9f5e30b12d70c0a970c" + "7b22526f6f74223a7b"))
                .startsWith("file is a file of etcd v2"));
        assertTrue(refusal(HexFormat.of().parseHex("0400000000000084" + "0804100000000000"))
                .startsWith("file is a log of etcd"));
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        new GZIPOutputStream(packed).close();
        assertEquals("file is compressed; unpack it first", refusal(packed.toByteArray()));
        assertEquals(
                "file is encrypted; decrypt it first with age -d",
                refusal("age-encryption.org/v1\n".getBytes(StandardCharsets.US_ASCII)));

        Path snap = Files.createDirectories(folder.resolve("etcd/member/snap"));
        assertTrue(refusal(folder.resolve("etcd")).startsWith("etcd is a directory of etcd v2"));
        Files.createFile(snap.resolve("db"));
        assertEquals("etcd is a directory; etcd's data is in etcd/member/snap/db", refusal(folder.resolve("etcd")));
    }

    @Test
    void when_aBackupIsInAPipe_then_itIsVerifiedAndNothingStays(@TempDir Path temporary) throws Exception {
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        EmptyStore.in(folder.resolve("empty"), "piped").writeTo(backup);
        Path pipe = folder.resolve("pipe");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        FutureTask<Path> written = new FutureTask<>(() -> Files.write(pipe, backup.toByteArray()));
        new Thread(written).start();
        try (BackupInput input = BackupInput.open(pipe, temporary, InputStream.nullInputStream())) {
            assertEquals(
                    "piped",
                    Verification.run(input.file(), input.temporary(), Progress.NONE)
                            .backup()
                            .clusterId());
        }
        written.get();
        assertEquals(List.of(), Disk.list(temporary));
    }

    @Test
    void when_aPipeHasNoBackupAndNoEnd_then_itIsRefused() throws Exception {
        InputStream endless = new InputStream() {
            @Override
            public int read() {
                return 'y';
            }

            @Override
            public int read(byte[] bytes, int offset, int length) {
                return length;
            }
        };
        try (BackupInput input = BackupInput.open(Path.of("-"), folder, endless)) {
            assertTrue(refusal(input.file()).endsWith("is not a backup of Trivet"));
        }
    }
}

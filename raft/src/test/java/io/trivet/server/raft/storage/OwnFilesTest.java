package io.trivet.server.raft.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OwnFilesTest {
    @TempDir
    private Path root;

    /** If its files counted as another program's, history would give way for space that comes back by itself. */
    @Test
    void when_onlyABackupHasAFile_then_itStillCountsOnce() throws IOException {
        Path table = Files.write(file("store/1.sst"), new byte[100]);
        Files.createLink(file("backup/store/1.sst"), table);
        Files.write(file("raft/log/1"), new byte[20]);
        Files.write(file("notes/other"), new byte[3]);
        assertEquals(120, OwnFiles.bytes(root));

        Files.delete(table);
        assertEquals(120, OwnFiles.bytes(root));
    }

    private Path file(String name) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        return file;
    }
}

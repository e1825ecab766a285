package io.trivet.server.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WorkDirectoryTest {
    @TempDir
    Path parent;

    @Test
    void when_aProcessWasKilled_then_theNextDeletesItsFiles() throws Exception {
        Path abandoned = Files.createDirectory(parent.resolve(".trivet-archive-1"));
        Files.createFile(abandoned.resolve("lock"));
        Files.createFile(abandoned.resolve("1.part"));

        WorkDirectory.create(parent).close();

        assertEquals(List.of(), Disk.list(parent));
    }

    /** Without the lock, no process would delete the unencrypted files that kill -9 leaves. */
    @ParameterizedTest
    @ValueSource(strings = {"lock", ""})
    void when_aCleanerDeletesOldFiles_then_theNextFileIsUnderALockAgain(String old) throws Exception {
        try (WorkDirectory work = WorkDirectory.create(parent)) {
            Disk.deleteTree(work.path().resolve(old));

            Path file = Files.createFile(work.newFile());

            try (FileChannel lock = FileChannel.open(file.resolveSibling("lock"), StandardOpenOption.WRITE)) {
                assertThrows(OverlappingFileLockException.class, lock::tryLock);
            }
        }
    }

    @Test
    void when_somethingElseTakesItsName_then_nothingIsWrittenThere() throws Exception {
        Path other = Files.createDirectory(parent.resolve("other"));
        try (WorkDirectory work = WorkDirectory.create(parent)) {
            Disk.deleteTree(work.path());
            Files.createSymbolicLink(work.path(), other);

            assertThrows(IOException.class, work::newFile);

            Files.delete(work.path());
        }
        assertFalse(Files.exists(other.resolve("lock")));
    }
}

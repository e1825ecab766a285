package io.trivet.server.raft.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.raft.node.EntryId;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class AppliedFileTest {

    @TempDir
    private Path raft;

    @Test
    void when_theFileIsMissingOrDamaged_then_itNamesNoEntry() throws Exception {
        Path path = Files.createDirectory(raft.resolve("meta")).resolve("applied");
        try (AppliedFile file = new AppliedFile(new ManualScheduler(), raft)) {
            assertEquals(EntryId.NONE, AppliedFile.readAtStart(raft));

            file.write(4, 2);
            file.write(9, 3);
            assertEquals(new EntryId(9, 3), AppliedFile.readAtStart(raft));

            byte[] bytes = Files.readAllBytes(path);
            bytes[7] ^= 2;
            Files.write(path, bytes);
            assertEquals(EntryId.NONE, AppliedFile.readAtStart(raft));
        }
    }

    /** The first page of a process's memory gives EIO. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void when_theFileHasABadSector_then_itNamesNoEntry_andIsWrittenAnew() throws Exception {
        Files.createSymbolicLink(
                Files.createDirectory(raft.resolve("meta")).resolve("applied"), Path.of("/proc/self/mem"));
        assertEquals(EntryId.NONE, AppliedFile.read(raft));
        try (AppliedFile file = new AppliedFile(new ManualScheduler(), raft)) {
            assertEquals(EntryId.NONE, AppliedFile.readAtStart(raft));

            file.write(4, 2);

            assertEquals(new EntryId(4, 2), AppliedFile.readAtStart(raft));
        }
    }

    @Test
    void when_theFileCannotBeWritten_then_theNodeGoesOn() {
        try (AppliedFile file = new AppliedFile(new ManualScheduler(), raft)) {
            file.write(4, 2);

            assertEquals(4, file.index());
        }
    }
}

package io.trivet.statemachine.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.command.CorruptException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** A node that exits for damage repairs itself. After any other failure it only starts again. */
class FailedReadTest {
    @ParameterizedTest
    @CsvSource({
        "IOError, Input/output error, true",
        "IOError, Cannot allocate memory, false",
        "Corruption, block checksum mismatch, true",
        "Corruption, Too many open files, false"
    })
    void when_rocksDbFailsToRead_then_onlyCorruptionIsDamage(Status.Code code, String text, boolean isDamage) {
        RocksDBException failure = new RocksDBException(text, new Status(code, Status.SubCode.None, text));
        assertEquals(isDamage, Database.readFailure(Path.of("store"), failure) instanceof CorruptException);
    }

    /** The first page of a process's memory gives EIO. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void when_aCheckpointHasABadSector_then_itIsDamaged(@TempDir Path folder) throws IOException {
        Files.createSymbolicLink(folder.resolve(CheckpointManifest.FILE_NAME), Path.of("/proc/self/mem"));
        assertThrows(CorruptException.class, () -> CheckpointManifest.verify(folder));
    }
}

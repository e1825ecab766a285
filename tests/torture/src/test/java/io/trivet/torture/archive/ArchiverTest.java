package io.trivet.torture.archive;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiverTest {

    /** Other threads check the archiver while its faults are injected. */
    @Test
    void when_theArchiverIsKilled_then_onlyALaterExitCounts(@TempDir Path directory) {
        try (Archiver archiver = new Archiver(new Archive(directory, Map.of()), List.of("--help"), Map.of())) {
            archiver.kill9();
            assertDoesNotThrow(archiver::requireAlive);

            archiver.restart();
            archiver.stop();
            assertThrows(IllegalStateException.class, archiver::requireAlive);
        }
    }
}

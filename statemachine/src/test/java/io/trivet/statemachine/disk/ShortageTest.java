package io.trivet.statemachine.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShortageTest {
    private int reads;

    private String read(int failures, String reason) throws IOException {
        return Shortage.retry(
                () -> {
                    if (reads++ < failures) {
                        throw new FileSystemException("file", null, reason);
                    }
                    return "content";
                },
                Duration.ZERO);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Cannot allocate memory", "Too many open files", "Too many open files in system"})
    void when_aShortagePasses_then_theReadSucceeds(String reason) throws IOException {
        assertEquals("content", read(100, reason));
    }

    @Test
    void when_aShortageStays_then_theReadFails_andProvesNoCorruption() {
        IOException failure = assertThrows(IOException.class, () -> read(Integer.MAX_VALUE, "Cannot allocate memory"));
        assertFalse(Disk.isUnreadable(failure));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Input/output error", "I/O error", "Bad message", "Structure needs cleaning"})
    void when_theDiskIsCorrupt_then_theReadIsNotRepeated(String reason) {
        assertTrue(Disk.isUnreadable(assertThrows(IOException.class, () -> read(1, reason))));
    }
}

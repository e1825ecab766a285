package io.trivet.server.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class SmallFileTest {
    @TempDir
    private Path directory;

    private SmallFile<String> read(String name) throws IOException {
        return SmallFile.read(directory.resolve(name), bytes -> {
            if (bytes.length == 0) {
                throw new IOException("it is empty");
            }
            return new String(bytes, StandardCharsets.UTF_8);
        });
    }

    @Test
    void when_aFileIsMissing_then_itIsNotCorrupt() throws IOException {
        assertEquals(new SmallFile<String>(directory.resolve("none"), null, null), read("none"));
    }

    @Test
    void when_theContentIsInvalid_then_itIsCorrupt_andTheDiskIsNotBlamed() throws IOException {
        Files.writeString(directory.resolve("valid"), "text");
        Files.writeString(directory.resolve("invalid"), "");
        assertEquals("text", read("valid").orElse("other"));
        assertEquals("other", read("invalid").orElse("other"));
        assertTrue(read("invalid").problem().endsWith("is damaged: it is empty"));
        assertFalse(read("invalid").isUnreadable());
    }

    /** Linux returns EIO for the first page of a process's memory. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void when_theDiskCannotReadIt_then_itIsCorrupt() throws IOException {
        Files.createSymbolicLink(directory.resolve("file"), Path.of("/proc/self/mem"));
        assertTrue(read("file").isUnreadable());
    }

    @Test
    void when_anErrorProvesNothingAboutTheFile_then_itIsThrown() throws IOException {
        Files.createSymbolicLink(directory.resolve("loop"), directory.resolve("loop"));
        assertThrows(IOException.class, () -> read("loop"));
    }
}

package io.trivet.server.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InodesTest {
    @Test
    void when_noneIsFree_then_thatIsACount() {
        assertEquals(new Inodes(65_536, 0), Inodes.parse("65536 0"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0 0", "4711 -1", "4711 18446744073709551615", "? ?", ""})
    void when_aFileSystemReportsNoCounts_then_itIsNotFull(String printed) {
        assertEquals(Inodes.UNLIMITED, Inodes.parse(printed));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void when_statIsAskedForAFileSystemWithoutCounts_then_itIsNotFull() throws IOException {
        assertEquals(Inodes.UNLIMITED, Inodes.of(Path.of("/proc")));
    }

    @Test
    void when_statFails_then_thereIsNoCount(@TempDir Path folder) {
        assertThrows(IOException.class, () -> Inodes.of(folder.resolve("absent")));
    }
}

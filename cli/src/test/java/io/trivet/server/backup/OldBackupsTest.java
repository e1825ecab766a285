package io.trivet.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.backup.Target.Saved;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which backups are deleted after a new one is saved, here always that of ten o'clock. */
class OldBackupsTest {
    @TempDir
    private Path temporary;

    private Path folder;
    private Saved ten;

    @BeforeEach
    void save() throws Exception {
        folder = temporary.resolve("backups");
        Clock clock = Clock.fixed(Instant.parse("2026-12-20T10:00:00Z"), ZoneOffset.UTC);
        ten = EmptyStore.in(temporary.resolve("store"), "test").saveTo(new FolderTarget(folder, clock));
    }

    private static String name(String hour) {
        return "test-20261220T" + hour + "0000.000Z-0.trivet";
    }

    private void copy(String... names) throws IOException {
        for (String name : names) {
            Files.copy(ten.file(), folder.resolve(name));
        }
    }

    private void assertLeft(String... names) throws IOException {
        assertEquals(
                Stream.of(names).sorted().toList(),
                Disk.list(folder).stream()
                        .map(file -> file.getFileName().toString())
                        .toList());
    }

    @Test
    void when_thereAreMoreThanToKeep_then_theOldestGo() throws Exception {
        copy(name("07"), name("08"), name("09"));
        assertEquals(List.of(folder.resolve(name("07"))), OldBackups.delete(ten, 3));
        assertLeft(name("08"), name("09"), name("10"));
        OldBackups.delete(ten, 1);
        assertLeft(name("10"));
    }

    @Test
    void when_filesAreNotOfTheCluster_then_theyStay() throws Exception {
        String[] others = {
            "before-the-upgrade.trivet",
            name("08") + ".bak",
            name("08") + ".part",
            "old-" + name("08"),
            "Test-20261220T080000.000Z-0.trivet",
            "test-2-20261220T080000.000Z-0.trivet",
            "test-20261220T080000.000Z-latest.trivet",
            "test-20261220T080000Z-0.trivet"
        };
        copy(others);
        Files.createDirectory(folder.resolve(name("07")));
        Files.createSymbolicLink(folder.resolve(name("06")), ten.file());
        assertEquals(List.of(), OldBackups.delete(ten, 1));
        assertLeft(Stream.concat(Stream.of(others), Stream.of(name("06"), name("07"), name("10")))
                .toArray(String[]::new));
    }

    /** Otherwise two that were cut short would push out the last that can be restored besides the new one. */
    @Test
    void when_backupsAreCutShort_then_theyDoNotCount() throws Exception {
        copy(name("05"), name("06"));
        Files.writeString(folder.resolve(name("07")), "");
        Files.write(folder.resolve(name("08")), new byte[(int) Files.size(ten.file())]);
        Files.writeString(folder.resolve(name("04")), "");
        OldBackups.delete(ten, 2);
        assertLeft(name("06"), name("07"), name("08"), name("10"));
    }

    /** Or another process has saved them since. If each deleted those of the other, none would be left. */
    @Test
    void when_backupsHaveALaterTime_then_theyStayAndDoNotCount() throws Exception {
        copy(name("08"), name("09"), name("11"), name("12"));
        OldBackups.delete(ten, 2);
        assertLeft(name("09"), name("10"), name("11"), name("12"));
    }
}

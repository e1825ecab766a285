package io.trivet.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.backup.Target.Saved;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which backups are deleted after a new one is saved, here always that of ten o'clock. */
class OldBackupsTest {
    @TempDir
    private Path temporary;

    private final List<Path> deleted = new ArrayList<>();
    private final Map<String, String> reasons = new HashMap<>();
    private Path folder;
    private Saved ten;

    @BeforeEach
    void save() throws Exception {
        folder = Files.createDirectory(temporary.resolve("backups"));
        ten = save("10", 0, "a b", "");
    }

    /** Saves the backup of an hour. Members are given by their instances. */
    private Saved save(String hour, long revision, String members, String removed) throws Exception {
        List<Member> listed = words(members).stream()
                .map(instance -> new Member(instance, instance, "r:1", "h:2"))
                .toList();
        // The one command that sets the revision and the members.
        Command command = new Command.TakeOver(revision + 1, new Membership(0, listed, words(removed)));
        Clock clock = Clock.fixed(Instant.parse("2026-12-20T" + hour + ":00:00Z"), ZoneOffset.UTC);
        Saved saved = EmptyStore.in(Files.createTempDirectory(temporary, hour), "test", command)
                .saveTo(new DirectoryTarget(folder, clock));
        return saved.at(Files.move(saved.file(), folder.resolve(name(hour)), StandardCopyOption.REPLACE_EXISTING));
    }

    private static List<String> words(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(" ", -1));
    }

    private void keep(long count) throws BackupException {
        deleted.clear();
        reasons.clear();
        OldBackups.delete(ten, count, new OldBackups.Report() {
            @Override
            public void deleted(Path file) {
                deleted.add(file);
            }

            @Override
            public void kept(Path file, String reason) {
                reasons.put(file.getFileName().toString(), reason);
            }
        });
    }

    private void assertKept(String hour, String reason) {
        assertTrue(reasons.getOrDefault(name(hour), "").contains(reason), reasons::toString);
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
        keep(3);
        assertEquals(List.of(folder.resolve(name("07"))), deleted);
        assertLeft(name("08"), name("09"), name("10"));
        keep(1);
        assertLeft(name("10"));
        assertEquals(Map.of(), reasons);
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
        keep(1);
        assertEquals(List.of(), deleted);
        assertLeft(Stream.concat(Stream.of(others), Stream.of(name("06"), name("07"), name("10")))
                .toArray(String[]::new));
    }

    /** Otherwise two that were cut short would push out the last that can be restored besides the new one. */
    @Test
    void when_backupsAreCutShort_then_theyDoNotCount() throws Exception {
        copy(name("05"), name("06"));
        Files.writeString(folder.resolve(name("07")), "");
        Files.write(folder.resolve(name("08")), new byte[(int) Files.size(ten.file())]);
        keep(2);
        assertLeft(name("06"), name("07"), name("08"), name("10"));
    }

    /** Or another process has saved them since. If each deleted those of the other, none would be left. */
    @Test
    void when_backupsHaveALaterTime_then_theyStayAndDoNotCount() throws Exception {
        copy(name("08"), name("09"), name("11"), name("12"));
        keep(2);
        assertLeft(name("09"), name("10"), name("11"), name("12"));
    }

    @Test
    void when_backupsHaveHigherRevisions_then_allOfThemStay() throws Exception {
        save("07", 0, "a b", "");
        save("08", 5, "a b", "");
        save("09", 6, "a b", "");
        keep(1);
        assertLeft(name("08"), name("09"), name("10"));
        assertKept("08", "is higher than that of the new backup");
        assertKept("09", "is higher than that of the new backup");
    }

    @Test
    void when_theClusterHasPassedOtherIncarnations_then_theNewestOfEachStays() throws Exception {
        save("04", 3, "w", "");
        save("05", 4, "w", "");
        save("06", 5, "x", "");
        save("07", 6, "x", "");
        save("08", 1, "a b", "");
        ten = save("10", 7, "a b", "");
        keep(3);
        assertLeft(name("05"), name("07"), name("08"), name("10"));
        keep(1);
        assertLeft(name("05"), name("07"), name("10"));
        assertKept("05", "the newest backup of another incarnation");
        assertKept("07", "the newest backup of another incarnation");
    }

    @ParameterizedTest
    @CsvSource({
        "replaced members,         5,          c d, a b, false",
        "an added member,          5,          a b c, '', false",
        "a billion writes,         1000000000, a b, '',  false",
        "a takeover,               1000000000, a,   b,   true",
        "a restore,                1000000,    c d, '',  true",
        "members not yet written,  5,          '',  '',  true"
    })
    void when_theClusterHasChanged_then_theOldBackupStaysOnlyAfterANewIncarnation(
            String change, long revision, String members, String removed, boolean stays) throws Exception {
        copy(name("09"));
        ten = save("10", revision, members, removed);
        keep(1);
        assertEquals(stays, Files.exists(folder.resolve(name("09"))), change);
        assertEquals(stays, reasons.containsKey(name("09")), change);
    }

    @Test
    void when_theIncarnationCannotBeTold_then_theBackupStaysAndOthersGo() throws Exception {
        copy(name("06"), name("09"));
        save("07", 0, "", "");
        Files.writeString(folder.resolve(name("08")), "trivet-backup 2\n");
        keep(1);
        assertLeft(name("07"), name("08"), name("10"));
        assertKept("07", "it lists no members");
        assertKept("08", "has format version 2");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void when_theNewestOfAnotherIncarnationIsCorrupt_then_theOneBeforeStaysToo(int count) throws Exception {
        save("07", 0, "x", "");
        Files.copy(folder.resolve(name("07")), folder.resolve(name("08")));
        byte[] bytes = Files.readAllBytes(folder.resolve(name("07")));
        bytes[bytes.length / 2] ^= 1;
        Files.write(folder.resolve(name("09")), bytes);
        keep(count);
        assertLeft(name("08"), name("09"), name("10"));
    }
}

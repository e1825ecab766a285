package io.trivet.server.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.config.ConfigLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RepairDirectoryTest {
    private static final Corruption DAMAGE = Corruption.of(Corruption.Kind.LOG, "a \"bit\"");

    @TempDir
    private Path root;

    @AutoClose
    private DataDirectory folder;

    private RepairDirectory repair;

    @BeforeEach
    void open() throws Exception {
        folder = DataDirectory.open(ConfigLoader.load(null, List.of("data_dir=" + root)));
        repair = new RepairDirectory(folder);
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }

    private Repair repair() throws IOException {
        write("store/table", "old");
        write("store.incoming/table", "old");
        write("raft/log/file", "old");
        folder.corruptionNote().add(DAMAGE);
        write("repair.part/log/file", "new");
        return repair.commit(DAMAGE, "did it");
    }

    /** The names are put back from the last that was moved. */
    @ParameterizedTest
    @ValueSource(strings = {"", "store.incoming", "store.incoming store", "store.incoming store raft"})
    void when_aCrashInterruptsTheSwap_then_theNextStartFinishesIt(String notMoved) throws IOException {
        Repair done = repair();
        Path aside = root.resolve(done.aside());
        Files.move(folder.raft(), root.resolve("repair"));
        for (String name : notMoved.isEmpty() ? List.<String>of() : List.of(notMoved.split(" "))) {
            Files.move(aside.resolve(name), root.resolve(name));
        }

        repair.recover();

        assertEquals("new", Files.readString(root.resolve("raft/log/file")));
        assertEquals("old", Files.readString(aside.resolve("raft/log/file")));
        assertEquals("old", Files.readString(aside.resolve("store/table")));
        assertFalse(Files.exists(folder.store()) || Files.exists(root.resolve("store.incoming")));
        assertEquals(List.of(), folder.corruptionNote().read().corruptions());
        assertEquals(List.of(done), RepairHistory.read(folder.raft()));
    }

    @Test
    void when_aNodeIsRepaired_then_itStillKnowsOfTheArchive() throws IOException {
        ArchiveNote note = new ArchiveNote("incarnation", true, Instant.ofEpochSecond(7), "c/incarnation-2");
        note.write(Files.createDirectories(folder.raft()));
        repair();
        assertEquals(note, ArchiveNote.read(folder.raft(), Instant.now()));
    }

    @Test
    void when_spaceIsShort_then_theLogAndTheLastDirectoryAsideStay() throws IOException {
        Repair first = repair();
        Repair last = repair();
        write("store/table", "");
        write("raft/snapshot/snapshot_7/store/table", "");
        write("aside-20250102T030405Z/of-a-restore", "");

        List<Path> deleted = new ArrayList<>();
        for (Path next; (next = repair.makeSpace(false)) != null; ) {
            deleted.add(root.relativize(next));
        }

        assertEquals(
                List.of(Path.of(first.aside()), Path.of("store"), Path.of("raft/snapshot/snapshot_7/store")), deleted);
        assertTrue(Files.exists(root.resolve(last.aside())));
    }

    @Test
    void when_theNoteIsDamaged_then_itCountsAsTheWorst() throws IOException {
        write("raft/damaged", "[{");

        assertEquals(
                List.of(Corruption.Kind.FORGOTTEN, Corruption.Kind.OUTVOTED),
                folder.corruptionNote().read().corruptions().stream()
                        .map(Corruption::kind)
                        .toList());
    }

    @Test
    void when_theNoteCannotBeReadForAnotherReason_then_thatProvesNoDamage() throws IOException {
        write("raft/damaged/a-directory", "");

        assertThrows(IOException.class, folder.corruptionNote()::read);
    }

    /** The first page of a process's memory gives EIO. */
    @Test
    @Tag("gate")
    @EnabledOnOs(OS.LINUX)
    void when_theHistoryHasABadSector_then_theNextRepairBeginsANewOne() throws IOException {
        Files.createSymbolicLink(
                Files.createDirectories(folder.raft()).resolve("repairs.json"), Path.of("/proc/self/mem"));
        assertEquals(List.of(), RepairHistory.read(folder.raft()));

        Repair done = repair();

        assertEquals(List.of(done), RepairHistory.read(folder.raft()));
    }

    @Test
    void when_theNoteCannotBeWritten_then_anEmptyFileNamesTheDamage() throws IOException {
        write("raft/damaged.new/in-the-way", "");
        assertTrue(folder.corruptionNote().add(Corruption.of(Corruption.Kind.OUTVOTED, "differs")));
        assertEquals(
                Corruption.Kind.OUTVOTED,
                folder.corruptionNote().read().corruptions().get(0).kind());

        folder.corruptionNote().delete(folder.corruptionNote().read().corruptions());
        assertFalse(folder.corruptionNote().exists());
    }
}

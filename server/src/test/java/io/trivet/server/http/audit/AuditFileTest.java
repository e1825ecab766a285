package io.trivet.server.http.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What becomes of the files when one is full, or when somebody else moves, cuts or replaces it. */
class AuditFileTest {
    @TempDir
    Path folder;

    private Path path;

    @AutoClose
    private AuditFile file;

    @BeforeEach
    void create() {
        path = folder.resolve("audit.log");
        file = new AuditFile(path, 4, 3);
    }

    @Test
    void when_fileIsFull_then_itIsRenamed_andOldestIsDeleted() throws Exception {
        append("one\n");
        append("two\n", "2\n");
        append("three\n");
        append("four\n");
        append("5\n");
        append("6\n");
        assertEquals("5\n6\n", read("audit.log"));
        assertEquals("four\n", read("audit.log.1"));
        assertEquals("three\n", read("audit.log.2"));
        assertEquals(3, names().size(), names()::toString);
    }

    @Test
    void when_renamingWasCutShort_then_nothingIsDeletedForIt() throws Exception {
        Files.writeString(path, "new\n");
        Files.writeString(folder.resolve("audit.log.2"), "old\n");
        append("next\n");
        assertEquals(
                List.of("next\n", "new\n", "old\n"),
                List.of(read("audit.log"), read("audit.log.1"), read("audit.log.2")));
    }

    @Test
    void when_fileIsMovedOrDeleted_then_newOneIsBegun() throws Exception {
        append("a\n");
        Files.move(path, folder.resolve("elsewhere"));
        append("b\n");
        assertEquals("a\n", read("elsewhere"));
        assertEquals("b\n", read("audit.log"));
        Files.delete(path);
        append("c\n");
        assertEquals("c\n", read("audit.log"));
        Files.move(path, folder.resolve("again"));
        Files.createFile(path);
        append("d\n");
        assertEquals("d\n", read("audit.log"));
    }

    @Test
    void when_fileIsEmptiedInItsPlace_then_itGoesOnFromTheStart() throws Exception {
        append("a\n");
        Files.writeString(path, "");
        append("b\n");
        assertEquals("b\n", read("audit.log"));
    }

    @Test
    void when_lastLineWasCutOff_then_nextBeginsOnItsOwn() throws Exception {
        Files.writeString(path, "{");
        append("b\n");
        assertEquals("{\nb\n", read("audit.log"));
    }

    @Test
    void when_readersWereAllowed_then_theyMayReadTheNextFileToo() throws Exception {
        append("full\n");
        assertEquals("rw-------", permissions());
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-r-----"));
        append("next\n");
        assertEquals("rw-r-----", permissions());
    }

    @Test
    void when_folderComesLater_then_fileIsOpened() throws Exception {
        AuditFile early = new AuditFile(folder.resolve("later/audit.log"), 100, 2);
        assertThrows(IOException.class, () -> early.append(List.of(), true));
        Files.createDirectory(folder.resolve("later"));
        early.append(List.of("a\n".getBytes(StandardCharsets.UTF_8)), true);
        early.close();
        assertEquals("a\n", read("later/audit.log"));
    }

    @Test
    void when_pathIsNoFile_then_itIsRefused() throws Exception {
        Files.createDirectory(path);
        assertThrows(IOException.class, this::append);
    }

    private void append(String... lines) throws IOException {
        file.append(
                Arrays.stream(lines)
                        .map(line -> line.getBytes(StandardCharsets.UTF_8))
                        .toList(),
                true);
    }

    private String permissions() throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    private String read(String name) throws IOException {
        return Files.readString(folder.resolve(name));
    }

    private List<Path> names() throws IOException {
        try (Stream<Path> names = Files.list(folder)) {
            return names.toList();
        }
    }
}

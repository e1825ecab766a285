package io.trivet.server.cli.follow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of a mirror. Unless a test keeps one open, each update is that of a new process. */
class MirrorTest {
    private static final String CLUSTER = "incarnation";

    @TempDir
    private Path parent;

    private Path root;

    @BeforeEach
    void chooseRoot() {
        root = parent.resolve("m");
    }

    private Mirror open(String prefix) throws IOException {
        return new Mirror(root, prefix, new Permissions(null));
    }

    /** Returns the skipped names. */
    @CanIgnoreReturnValue
    private Set<String> update(String... records) throws IOException {
        try (Mirror mirror = open("shop/")) {
            return mirror.update(CLUSTER, Records.of(records)).keySet();
        }
    }

    /** All that is in the test's directory, without the mirror's state. */
    private String tree() throws IOException {
        StringJoiner text = new StringJoiner(" ");
        try (Stream<Path> paths = Files.walk(parent)) {
            for (Path path : paths.sorted().skip(1).toList()) {
                if (!path.startsWith(root.resolve(MirrorState.NAME)) && !path.equals(root)) {
                    boolean isFile = Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS);
                    text.add(parent.relativize(path) + (isFile ? "=" + Files.readString(path) : ""));
                }
            }
        }
        return text.toString();
    }

    @Test
    void when_aValueChanges_then_itsPrivateFileIsReplaced_andNotOverwritten() throws IOException {
        update("db/host", "1");
        try (InputStream reader = Files.newInputStream(root.resolve("db/host"))) {
            update("db/host", "2");
            assertEquals('1', reader.read());
        }
        assertEquals("m/db m/db/host=2", tree());
        assertEquals("rw-------", PosixFilePermissions.toString(Disk.permissions(root.resolve("db/host"))));
        assertEquals("rwx------", PosixFilePermissions.toString(Disk.permissions(root.resolve("db"))));
        assertEquals("rwx------", PosixFilePermissions.toString(Disk.permissions(root)));
    }

    @Test
    void when_keysAreDeleted_then_onlyItsOwnFilesAndDirectoriesGo() throws IOException {
        Files.createDirectories(root.resolve("theirs"));
        update("a", "1", "b/c/d", "2", "shared/e", "3", "theirs/f", "4");
        Files.writeString(root.resolve("shared/notes"), "x");
        update();
        assertEquals("m/shared m/shared/notes=x m/theirs", tree());

        Files.writeString(root.resolve("a"), "y");
        update();
        assertEquals("m/a=y m/shared m/shared/notes=x m/theirs", tree());
    }

    @Test
    void when_anothersFileIsInTheWay_then_itStays_untilItsOwnerDeletesIt() throws IOException {
        update("c/d", "1");
        Files.writeString(root.resolve("a"), "x");
        Files.writeString(root.resolve("b"), "y");
        Files.writeString(root.resolve("c/notes"), "z");
        assertEquals(Set.of("a", "b/c", "c"), update("a", "x", "b/c", "2", "c", "3", "d", "4"));
        assertEquals("m/a=x m/b=y m/c m/c/notes=z m/d=4", tree());

        Files.delete(root.resolve("c/notes"));
        update("c", "3");
        assertEquals("m/a=x m/b=y m/c=3", tree());
    }

    @Test
    void when_aKeyIsAlsoADirectory_then_theDirectoryWins_andEitherCanReplaceTheOther() throws IOException {
        assertEquals(Set.of("a/.."), update("a", "1", "a-b", "0", "a/..", "9"));
        assertEquals(Set.of("a"), update("a", "1", "a-b", "0", "a/b/c", "2"));
        assertEquals("m/a m/a-b=0 m/a/b m/a/b/c=2", tree());
        assertEquals(Set.of(), update("a", "1"));
        assertEquals("m/a=1", tree());
    }

    @Test
    void when_aKeyIsNoPlainPath_then_itIsSkipped() throws IOException {
        List<String> names = List.of(
                "",
                ".",
                "../x",
                "a/../../x",
                "a/./b",
                "a//b",
                "a/",
                parent + "/x",
                "a\0b",
                "a\uDCFF",
                "x".repeat(256),
                "x/".repeat(512) + "x",
                ".trivet-mirror/own",
                "inner/.Trivet-Mirror/own");
        for (String name : names) {
            assertEquals(Set.of(name), update(name, "bad", "..a", "1"));
            assertEquals("m/..a=1", tree());
        }
    }

    @Test
    void when_linksLeadOutside_then_nothingIsWrittenOrDeletedThere() throws IOException {
        update("was/file", "1", "file", "2");
        Path outside = Files.move(root.resolve("was"), parent.resolve("out"));
        Files.createSymbolicLink(root.resolve("was"), outside);
        Files.delete(root.resolve("file"));
        Files.createSymbolicLink(root.resolve("file"), outside.resolve("file"));
        assertEquals(Set.of("file", "was/new"), update("file", "3", "was/new", "4"));
        assertEquals("m/file m/was out out/file=1", tree());
    }

    @Test
    void when_filesAreEditedOrDeleted_then_theNextUpdateRepairsThem() throws IOException {
        try (Mirror mirror = open("shop/")) {
            mirror.update(CLUSTER, Records.of("a", "1", "b/c", "2"));
            Files.writeString(root.resolve("a"), "12");
            mirror.update(CLUSTER, Records.of("a", "1", "b/c", "2"));
            assertEquals("m/a=1 m/b m/b/c=2", tree());
            Disk.deleteTree(root);
            mirror.update(CLUSTER, Records.of("a", "1"));
            assertEquals("m/a=1", tree());
        }
        update();
        assertEquals("", tree());
    }

    @Test
    void when_aChangeWasNotAcknowledged_then_theNextProcessKnowsOfIt() throws IOException {
        update("a", "1");
        try (Mirror mirror = open("shop/")) {
            assertTrue(mirror.hasChanged());
            mirror.acknowledgeChange();
            mirror.update(CLUSTER, Records.of("a", "1"));
            assertFalse(mirror.hasChanged());
            mirror.update(CLUSTER, Records.of());
            assertTrue(mirror.hasChanged());
        }
    }

    @Test
    void when_theStateCannotBeWritten_then_noFileChanges() throws IOException {
        update("a", "1", "b", "1");
        Path obstacle = Files.createDirectories(root.resolve(MirrorState.NAME + "/own.new/x"));
        assertThrows(IOException.class, () -> update("a", "2", "c", "2"));
        assertEquals("m/a=1 m/b=1", tree());
        Files.delete(obstacle);
        update("a", "2", "c", "2");
        assertEquals("m/a=2 m/c=2", tree());
    }

    @Test
    void when_aDirectoryIsAnotherMirrors_then_itIsRefused() throws IOException {
        try (Mirror first = open("shop/")) {
            first.update(CLUSTER, Records.of("a", "1"));
            assertThrows(MirrorState.TakenException.class, this::update);
        }
        assertThrows(MirrorState.TakenException.class, () -> open("ml/"));
        assertEquals("m/a=1", tree());
    }
}

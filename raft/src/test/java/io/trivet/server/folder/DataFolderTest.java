package io.trivet.server.folder;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A folder that was there before the node. */
class DataFolderTest {
    @TempDir
    private Path folder;

    private Path root;
    private NodeConfig config;

    @BeforeEach
    void makeFolder() throws Exception {
        root = Files.createDirectory(folder.resolve("data"));
        config = ConfigLoader.load(null, List.of("data_dir=" + root));
    }

    @ParameterizedTest
    @ValueSource(strings = {"lost+found", ".snapshot", ".zfs", ".Trash-1000", ".DS_Store", "aside-20250102T030405Z"})
    void when_volumeHoldsWhatIsNoNodes_then_nodeStartsInItAndLeavesIt(String name) throws Exception {
        Path other = Files.createDirectory(root.resolve(name));
        set(other, "---------");
        DataFolder.open(config).close();
        DataFolder.open(config).close();
        assertEquals("---------", get(other));
    }

    @Test
    void when_folderHoldsOtherData_then_itIsRefusedAndNamed() throws Exception {
        Files.createDirectory(root.resolve("photos"));
        assertRefused("has data, such as photos, but no node.json");
    }

    @Test
    void when_moveAsideWasInterrupted_then_noNodeStarts() throws Exception {
        DataFolder.open(config).close();
        Files.createDirectory(root.resolve("aside.part"));
        DataFolder.open(config).close();
        Files.move(root.resolve("node.json"), root.resolve("aside.part/node.json"));
        assertRefused("was interrupted; run bin/restore again");
    }

    private void assertRefused(String why) {
        DataFolderException refused = assertThrows(DataFolderException.class, () -> DataFolder.open(config));
        assertTrue(String.valueOf(refused.getMessage()).contains(why), refused.getMessage());
    }

    @Test
    void when_nodeMakesItsFolder_then_itIsItsOwnersAlone() throws Exception {
        Files.delete(root);
        DataFolder.open(config).close();
        assertEquals("rwx------", get(root));
        assertEquals("rw-------", get(root.resolve("node.json")));
        assertEquals("rw-------", get(root.resolve("LOCK")));
    }

    /** The last two: closed to others by the operator, and a folder that others use too. */
    @ParameterizedTest
    @CsvSource({
        "rwxr-xr-x, rwx------, rw-------",
        "rwxrwxr-x, rwx------, rw-------",
        "rwxr-x---, rwxr-x---, rw-r--r--",
        "rwxrwxrwx, rwxrwxrwx, rw-------"
    })
    void when_earlierReleaseMadeTheFolder_then_itIsClosedToOthers(String before, String after, String file)
            throws Exception {
        DataFolder.open(config).close();
        Path table =
                Files.createFile(Files.createDirectory(root.resolve("store")).resolve("000007.sst"));
        set(table, "rw-r--r--");
        set(root.resolve("LOCK"), "rw-r--r--");
        set(root, before);
        DataFolder.open(config).close();
        assertEquals(after, get(root));
        assertEquals(file, get(table));
        assertEquals(file, get(root.resolve("LOCK")));
    }

    private static void set(Path path, String permissions) throws Exception {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
    }

    private static String get(Path path) throws Exception {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}

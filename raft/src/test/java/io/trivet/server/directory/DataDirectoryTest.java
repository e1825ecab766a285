package io.trivet.server.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.NodeIdentity.State;
import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.statemachine.command.Member;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A folder that was there before the node. */
class DataDirectoryTest {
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
        DataDirectory.open(config).close();
        DataDirectory.open(config).close();
        assertEquals("---------", get(other));
    }

    @Test
    void when_folderHoldsOtherData_then_itIsRefusedAndNamed() throws Exception {
        Files.createDirectory(root.resolve("photos"));
        assertRefused("has data, such as photos, but no node.json");
    }

    @Test
    void when_onlyTheCopyOfTheIdentityIsLeft_then_theFolderIsEmpty() throws Exception {
        NodeIdentity before;
        try (DataDirectory first = DataDirectory.open(config)) {
            before = first.identity();
        }
        Files.delete(root.resolve("node.json"));
        try (DataDirectory second = DataDirectory.open(config)) {
            assertNotEquals(before.instance(), second.identity().instance());
            assertNull(second.identityCorruption());
        }
    }

    @Test
    void when_moveAsideWasInterrupted_then_noNodeStarts() throws Exception {
        DataDirectory.open(config).close();
        Files.createDirectory(root.resolve("aside.part"));
        DataDirectory.open(config).close();
        Files.move(root.resolve("node.json"), root.resolve("aside.part/node.json"));
        assertRefused("was interrupted; run trivet restore again");
    }

    private void assertRefused(String why) {
        Refusal refused = assertThrows(Refusal.class, () -> DataDirectory.open(config));
        assertTrue(String.valueOf(refused.getMessage()).contains(why), refused.getMessage());
    }

    @Test
    void when_nodeMakesItsFolder_then_itIsItsOwnersAlone() throws Exception {
        Files.delete(root);
        DataDirectory.open(config).close();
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
        DataDirectory.open(config).close();
        Path table =
                Files.createFile(Files.createDirectory(root.resolve("store")).resolve("000007.sst"));
        set(table, "rw-r--r--");
        set(root.resolve("LOCK"), "rw-r--r--");
        set(root, before);
        DataDirectory.open(config).close();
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

    @Test
    void when_anyBitOfTheIdentityIsFlipped_then_itIsRefusedOrMeansTheSame() throws Exception {
        NodeIdentity identity = member(null);
        Path file = root.resolve("node.json");
        IdentityFile.write(file, identity);
        byte[] right = Files.readAllBytes(file);

        for (int bit = 0; bit < right.length * Byte.SIZE; bit++) {
            byte[] wrong = right.clone();
            wrong[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            Files.write(file, wrong);
            SmallFile<NodeIdentity> read = IdentityFile.read(file);
            assertTrue(identity.equals(read.content()) || read.problem().contains("is damaged"), "bit " + bit);
        }
    }

    @Test
    void when_anEarlierReleaseHasWrittenTheIdentity_then_itGetsAChecksumThatItIgnores() throws Exception {
        DataDirectory.open(config).close();
        Path file = root.resolve("node.json");
        NodeIdentity identity = IdentityFile.read(file).content();
        Files.write(file, identity.encode());

        DataDirectory.open(config).close();

        assertTrue(Files.readString(file).contains("crc32c"));
        assertTrue(IdentityFile.hasCopy(root));
        assertEquals(identity, NodeIdentity.decode(Files.readAllBytes(file)));
    }

    /** Linux answers EIO for the first page of a process's memory. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void when_theIdentityCannotBeRead_then_theDiskIsBlamed() throws Exception {
        Files.createSymbolicLink(root.resolve("node.json"), Path.of("/proc/self/mem"));

        assertEquals(
                Reason.STORAGE,
                assertThrows(Refusal.class, () -> DataDirectory.open(config)).reason());

        Files.delete(root.resolve("node.json"));
        Files.writeString(root.resolve("node.json"), "{");
        assertEquals(
                Reason.CORRUPT_IDENTITY,
                assertThrows(Refusal.class, () -> DataDirectory.open(config)).reason());
    }

    @Test
    void when_aNodeWasLeftOut_then_aRemovalDoesNotReplaceThat() throws Exception {
        try (DataDirectory data = DataDirectory.open(config)) {
            NodeIdentity member = member(null);
            data.update(member);

            assertTrue(data.leave(member.with(State.LEFT_OUT, member.origin())));
            assertFalse(data.leave(member.with(State.REMOVED, member.origin())));
            assertEquals(
                    State.LEFT_OUT,
                    IdentityFile.read(root.resolve("node.json")).content().state());
        }
    }

    @Test
    void when_theFifthReleaseHasNotedARemovalOverATakeover_then_theNodeIsLeftOut() throws Exception {
        DataDirectory.open(config).close();
        List<String> others = List.of("other");
        Takeover takeover = new Takeover(
                Instant.EPOCH,
                List.of("old"),
                "other",
                others,
                List.of(),
                List.of("mine"),
                1,
                1,
                Duration.ZERO,
                9,
                0,
                Map.of());
        Files.write(
                root.resolve("node.json"),
                member(takeover).with(State.REMOVED, NodeIdentity.EMPTY).encode());

        try (DataDirectory data = DataDirectory.open(config)) {
            assertEquals(State.LEFT_OUT, data.identity().state());
        }
    }

    private NodeIdentity member(Takeover takeover) {
        Incarnation formation = new Incarnation("id", List.of(new Member("other", "its", "b:1", "b:2")), takeover, 0);
        return new NodeIdentity(
                config.nodeId(),
                config.clusterId(),
                "mine",
                NodeIdentity.EMPTY,
                State.MEMBER,
                formation,
                Fence.NONE,
                null);
    }

    @Test
    void when_theIdentityIsDamagedOrGone_then_itsCopyCounts() throws Exception {
        NodeIdentity member = member(null);
        try (DataDirectory data = DataDirectory.open(config)) {
            data.prepareRaft();
            data.update(member);
            assertNull(data.identityCorruption());
        }
        Path file = root.resolve("node.json");
        for (String content : new String[] {"{", "", null}) {
            Files.delete(file);
            if (content != null) {
                Files.writeString(file, content);
            }
            try (DataDirectory data = DataDirectory.open(config)) {
                assertEquals(member, data.identity());
                assertNotNull(data.identityCorruption());
            }
        }

        Files.writeString(root.resolve("node.json.copy"), "{");
        assertRefused("but no node.json");
    }
}

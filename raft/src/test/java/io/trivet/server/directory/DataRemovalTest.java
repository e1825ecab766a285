package io.trivet.server.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.DataRemoval.Mode;
import io.trivet.server.directory.NodeIdentity.State;
import io.trivet.server.failure.Refusal;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class DataRemovalTest {
    private static final List<String> DATA = List.of("raft", "repair", "store", "store.incoming");
    private static final List<String> NODE =
            List.of("node.json", "node.json.copy", "raft", "repair", "store", "store.incoming");

    private Path root;
    private NodeConfig config;

    @BeforeEach
    void configure(@TempDir Path directory) throws Exception {
        root = directory.resolve("data");
        config = ConfigLoader.load(null, List.of("data_dir=" + root));
    }

    /** Each file has a state, or is missing, corrupt, unreadable or another cluster's. */
    @ParameterizedTest
    @CsvSource({
        "MEMBER,     MEMBER,   true,  false",
        "NEW,        NEW,      true,  false",
        "MEMBER,     missing,  true,  false",
        "missing,    MEMBER,   true,  false",
        "missing,    missing,  false, false",
        "DIVERGED,   DIVERGED, false, false",
        "DIVERGED,   DIVERGED, true,  true",
        "missing,    DIVERGED, true,  true",
        "missing,    LEFT_OUT, true,  true",
        "corrupt,    DIVERGED, true,  true",
        "unreadable, DIVERGED, true,  true",
        "corrupt,    MEMBER,   true,  true",
        "corrupt,    missing,  true,  true",
        "unreadable, missing,  true,  true",
        "foreign,    foreign,  true,  true",
        "missing,    missing,  true,  true"
    })
    void when_aNodeIsReplaced_then_onlyTheDataOfAPlainMemberIsDeleted(
            String identity, String copy, boolean hasData, boolean isKept) throws Exception {
        makeDirectories(hasData ? DATA : List.of());
        writeIdentity(root.resolve("node.json"), identity);
        writeIdentity(root.resolve("node.json.copy"), copy);
        List<String> before = content(root);

        Path aside = DataRemoval.of(config).remove(Mode.DELETE_IF_REPLICATED);

        assertEquals(List.of(), content(root));
        assertEquals(isKept ? before : null, aside == null ? null : content(aside));
    }

    @ParameterizedTest
    @EnumSource(names = {"DELETE", "MOVE_ASIDE"})
    void when_aRemovalIsKilled_then_noNodeStartsOnAPart_andTheNextRemovalFinishes(Mode mode) throws Exception {
        for (int steps = 1; ; steps++) {
            Disk.deleteTree(root);
            NodeIdentity old = makeNode();
            if (!isKilled(mode, steps)) {
                assertTrue(steps > NODE.size(), "each file is a step");
                return;
            }
            try (DataDirectory started = DataDirectory.open(config)) {
                boolean isOld = started.identity().equals(old);
                assertEquals(
                        isOld ? DATA : List.of(),
                        content(root).stream().filter(DATA::contains).toList());
            } catch (Refusal refusal) {
                assertTrue(refusal.getMessage().contains("but no node.json"), refusal::getMessage);
            }

            Path aside = DataRemoval.of(config).remove(Mode.DELETE);

            assertEquals(List.of(), content(root));
            assertEquals(mode == Mode.MOVE_ASIDE ? NODE : null, aside == null ? null : content(aside));
        }
    }

    private boolean isKilled(Mode mode, int steps) throws Refusal {
        AtomicInteger left = new AtomicInteger(steps);
        Runnable kill = () -> {
            if (left.decrementAndGet() == 0) {
                throw new CancellationException();
            }
        };
        try {
            new DataRemoval(config, kill).remove(mode);
            return false;
        } catch (CancellationException e) {
            return true;
        }
    }

    @Test
    void when_theDirectoryHasOtherFiles_then_theyStay_alsoAfterAKill() throws Exception {
        makeNode();
        makeDirectories(List.of(".snapshot", "aside-1", "lost+found", "notes", "store.mine"));

        assertTrue(isKilled(Mode.DELETE, 3));
        assertNull(DataRemoval.of(config).remove(Mode.DELETE));

        assertEquals(
                List.of(".snapshot", "LOCK", "aside-1", "lost+found", "notes", "store.mine"), names(Disk.list(root)));
    }

    @Test
    void when_nothingShowsThatTheDirectoryIsANodes_then_nothingIsRemoved() throws Exception {
        makeDirectories(List.of("docs", "raft"));
        assertThrows(Refusal.class, () -> DataDirectory.open(config)); // which leaves a LOCK

        assertRefused("has files that no node writes");

        assertEquals(List.of("docs", "raft"), content(root));
    }

    @Test
    void when_theDirectoryIsInUse_then_nothingIsRemoved() throws Exception {
        makeNode();
        try (DataDirectory running = DataDirectory.open(config)) {
            assertRefused("is in use by another process");
            assertEquals(NODE, content(running.root()));
        }
    }

    @Test
    void when_aRestoreWasKilledWhileItMovedTheNodeAside_then_thatIsKept_andANewNodeStarts() throws Exception {
        NodeIdentity old = makeNode();
        RestoreMarker.create(DataFiles.restoreMarkerInside(root));
        Path part = Files.createDirectory(root.resolve("aside.part"));
        Files.move(root.resolve("node.json"), part.resolve("node.json"));

        assertEquals(NODE, content(DataRemoval.of(config).remove(Mode.DELETE)));

        try (DataDirectory started = DataDirectory.open(config)) {
            assertNotEquals(old.instance(), started.identity().instance());
        }
    }

    @Test
    void when_aRestoreBeginsAgain_then_onlyItsDataIsDeleted() throws Exception {
        try (DataDirectory restoring = DataDirectory.restore(config)) {
            makeDirectories(List.of("notes", "raft", "store"));
            DataRemoval.clear(restoring);
        }
        assertEquals(List.of("node.json", "node.json.copy", "notes"), content(root));
    }

    private void assertRefused(String cause) {
        DataRemoval removal = DataRemoval.of(config);
        String message =
                assertThrows(Refusal.class, () -> removal.remove(Mode.DELETE)).getMessage();
        assertTrue(message.contains(cause), message);
    }

    private NodeIdentity makeNode() throws IOException {
        makeDirectories(DATA);
        NodeIdentity identity = identity(config.clusterId(), State.MEMBER);
        IdentityFile.writeBoth(root, identity);
        return identity;
    }

    private void makeDirectories(List<String> names) throws IOException {
        Files.createDirectories(root);
        for (String name : names) {
            Files.createDirectories(root.resolve(name).resolve("inside"));
        }
    }

    private void writeIdentity(Path file, String kind) throws IOException {
        switch (kind) {
            case "missing" -> {}
            case "corrupt" -> Files.writeString(file, "{\"state\": \"member\"");
            case "unreadable" -> Files.createDirectory(file); // root can read any file
            case "foreign" -> IdentityFile.write(file, identity("another", State.MEMBER));
            default -> IdentityFile.write(file, identity(config.clusterId(), State.valueOf(kind)));
        }
    }

    private NodeIdentity identity(String cluster, State state) {
        return NodeIdentity.fresh(config.nodeId(), cluster).with(state, NodeIdentity.EMPTY);
    }

    private static List<String> content(Path directory) throws IOException {
        return names(DirectoryContent.of(directory));
    }

    private static List<String> names(List<Path> paths) {
        return paths.stream()
                .map(path -> path.getFileName().toString())
                .sorted()
                .toList();
    }
}

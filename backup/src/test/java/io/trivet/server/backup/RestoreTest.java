package io.trivet.server.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.server.NodeUser;
import io.trivet.server.backup.BackupException.Kind;
import io.trivet.server.backup.Restore.Step;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.AgeBump;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.directory.NodeIdentity.State;
import io.trivet.server.failure.Refusal;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores into folders that no node ever runs on; for those that start again see BackupCommandTest. */
class RestoreTest {
    private static final int KEYS = 20;
    private static final long BUMP = 1_000;

    @TempDir
    private Path folder;

    private Path file;

    @BeforeEach
    void makeBackup() throws Exception {
        file = backup("old", "value");
    }

    @Test
    void when_backupIsRestored_then_membersAgreeAndRevisionsGoOn() throws Exception {
        Restore.Result first = restore(config(1), false, step -> {});
        Restore.Result second = restore(config(2), false, step -> {});
        assertEquals(KEYS + BUMP, first.revision());
        assertNull(first.movedAside());
        assertEquals(first.backup(), second.backup());
        byte[] digest = assertRestored(config(1));
        assertArrayEquals(digest, assertRestored(config(2)));
    }

    @ParameterizedTest
    @Tag("gate")
    @EnumSource
    void when_restoreIsKilledAfterAStep_then_noNodeStartsAndTheNextRestoreMends(Step step) throws Exception {
        NodeConfig config = config(1);
        fillWithOtherNode(config);
        assertThrows(Killed.class, () -> restore(config, true, killedAfter(step)));
        if (step == Step.VERIFIED) {
            assertEquals("someone else's", Files.readString(config.dataDir().resolve("store/data")));
        } else {
            assertEquals("someone else's", Files.readString(aside().resolve("store/data")));
        }
        if (step != Step.VERIFIED && step != Step.COMPLETE) {
            Refusal refused = assertThrows(Refusal.class, () -> DataDirectory.open(config));
            assertTrue(String.valueOf(refused.getMessage()).contains("trivet restore again"), refused.getMessage());
        }
        restore(config, true, passed -> {});
        assertRestored(config);
        assertEquals("someone else's", Files.readString(aside().resolve("store/data")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void when_restoreIsKilledBeforeItHasWrittenNodeJson_then_noEmptyNodeStarts(boolean isRenamed) throws Exception {
        NodeConfig config = config(1);
        if (!isRenamed) {
            Files.createDirectory(folder.resolve("n1"));
            Files.createSymbolicLink(config.dataDir(), Files.createDirectory(folder.resolve("volume")));
        }
        fillWithOtherNode(config);
        assertThrows(Killed.class, () -> restore(config, true, killedAfter(Step.MOVED_ASIDE)));
        Refusal refused = assertThrows(Refusal.class, () -> DataDirectory.open(config));
        assertTrue(String.valueOf(refused.getMessage()).contains("was interrupted"), refused.getMessage());

        Files.writeString(config.dataDir().resolve("node.json.new"), "{");
        restore(config, true, passed -> {});
        assertRestored(config);
        try (Stream<Path> files = Files.walk(folder)) {
            assertTrue(files.noneMatch(path -> path.toString().contains(".trivet-restoring")));
        }
    }

    /** As at a mount point, whose root holds a folder of its file system. */
    @ParameterizedTest
    @Tag("gate")
    @ValueSource(strings = {"nothing", "aside.part", "aside.part/node.json", "aside.part/store"})
    void when_folderCannotBeRenamed_then_whatIsInItMovesIntoAFolderInIt(String lastMoved) throws Exception {
        NodeConfig config = config(1);
        Path volume = Files.createDirectory(folder.resolve("volume"));
        Files.createFile(Files.createDirectory(volume.resolve("lost+found")).resolve("inode"));
        Files.createDirectory(folder.resolve("n1"));
        Files.createSymbolicLink(config.dataDir(), volume);
        fillWithOtherNode(config);
        crashWhileMoving(volume, lastMoved);

        Path aside = restore(config, true, step -> {}).movedAside();
        assertNotNull(aside);
        assertEquals(config.dataDir(), aside.getParent());
        assertEquals("someone else's", Files.readString(aside.resolve("store/data")));
        assertTrue(Files.exists(aside.resolve("node.json")));
        assertTrue(Files.exists(aside.resolve("raft")));
        assertRestored(config);

        assertThrows(
                BackupException.class,
                () -> new Restore(config, BUMP + 1, false, null, "test").run(file, Progress.NONE));
        assertThrows(
                Killed.class,
                () -> new Restore(config, BUMP + 1, true, null, "test", killedAfter(Step.MARKED))
                        .run(file, Progress.NONE));
        restore(config, false, step -> {});
        assertEquals("someone else's", Files.readString(aside.resolve("store/data")));
        assertTrue(Files.exists(volume.resolve("lost+found/inode")));
    }

    /** Leaves a data folder as a kill -9 would after that step of moving aside. */
    private static void crashWhileMoving(Path root, String lastMoved) throws Exception {
        for (String step : List.of("nothing", "aside.part", "aside.part/node.json", "aside.part/store")) {
            Path moved = root.resolve(step);
            if (step.equals("aside.part")) {
                Files.createDirectory(moved);
            } else if (!step.equals("nothing")) {
                Files.move(root.resolve(moved.getFileName()), moved);
            }
            if (step.equals(lastMoved)) {
                return;
            }
        }
    }

    @Test
    void when_aBackupIsRestored_then_eachPassOverItsDataShowsProgress() throws Exception {
        Map<String, Long> passes = new LinkedHashMap<>();
        new Restore(config(1), BUMP, false, null, "test").run(file, pass -> bytes -> passes.put(pass, bytes));
        assertEquals(List.of("extracted", "audited"), List.copyOf(passes.keySet()));
        assertEquals(Files.size(file), passes.get("extracted"));
    }

    @Test
    void when_severalMembersAreRestored_then_theFileIsVerifiedOnceAndTheyShareNoFile() throws Exception {
        List<String> passes = new ArrayList<>();
        restore(config(2), false, step -> {});

        List<Restore.Result> results = restoreAll(pass -> {
            passes.add(pass);
            return bytes -> {};
        });

        assertEquals(List.of("extracted", "audited", "copied"), passes);
        assertEquals(
                List.of(false, true, false),
                results.stream().map(Restore.Result::again).toList());
        Set<Object> inodes = new HashSet<>();
        for (int node = 1; node <= 3; node++) {
            for (Path stored : Disk.list(config(node).dataDir().resolve("store"))) {
                assertTrue(inodes.add(Files.getAttribute(stored, "fileKey")), stored::toString);
            }
        }
        assertArrayEquals(assertRestored(config(2)), assertRestored(config(1)));
        assertArrayEquals(assertRestored(config(2)), assertRestored(config(3)));
        assertEquals(List.of(), staged());
    }

    /** The checks replay the old node's log on a copy of its store, and need the space for that. */
    @Test
    void when_aRestoreWasKilled_then_whatItStagedIsDeletedBeforeTheChecks() throws Exception {
        NodeConfig config = config(1);
        fillWithOtherNode(config);
        Files.createDirectory(config.dataDir().resolveSibling(".trivet-restore-data.17"));

        assertThrows(BackupException.class, () -> restore(config, false, step -> {}));

        assertEquals(List.of(), staged());
    }

    @Test
    void when_theLastOfSeveralMembersIsRefused_then_noneIsRestored() throws Exception {
        fillWithOtherNode(config(3));

        BackupException refused = assertThrows(BackupException.class, () -> restoreAll(Progress.NONE));

        assertEquals(Kind.DATA_DIRECTORY, refused.kind());
        assertFalse(Files.exists(config(1).dataDir()));
        DataDirectory.open(config(3)).close(); // it is not locked any more
    }

    @Test
    void when_twoMembersHaveOneDirectory_then_theyAreRefused() throws Exception {
        Restore twice = new Restore(config(1), BUMP, true, null, "test");

        BackupException refused = assertThrows(
                BackupException.class,
                () -> Restore.runAll(List.of(twice, twice), file, Progress.NONE, (node, result) -> {}));

        assertEquals(Kind.IN_THE_WAY, refused.kind());
    }

    private List<Restore.Result> restoreAll(Progress progress) throws Exception {
        List<Restore> members = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            members.add(new Restore(config(node), BUMP, false, null, "test"));
        }
        List<Restore.Result> results = new ArrayList<>();
        Restore.runAll(members, file, progress, (node, result) -> results.add(result));
        return results;
    }

    @Test
    void when_aKillHasLeftAStagedStore_then_theNextRestoreDeletesItButNotThatOfAnotherNode() throws Exception {
        Path root = config(1).dataDir();
        Path other = root.resolveSibling(".trivet-restore-data2.17");
        for (Path left : List.of(
                root.resolve(".trivet-restore-data.4"), root.resolveSibling(".trivet-restore-data.17"), other)) {
            Files.createFile(Files.createDirectories(left.resolve("store")).resolve("000001.sst"));
        }

        restore(config(1), false, step -> {});

        assertRestored(config(1));
        assertEquals(List.of(other), staged());
    }

    @Test
    void when_theDataDirectoryIsOnAnotherFileSystem_then_theStoreIsStagedInsideIt(
            @TempDir(factory = OnDisk.class) Path volume) throws Exception {
        NodeConfig config = config(1);
        Files.createDirectory(folder.resolve("n1"));
        Files.createSymbolicLink(config.dataDir(), volume);
        fillWithOtherNode(config);

        Path aside = restore(config, true, step -> {}).movedAside();

        assertRestored(config);
        assertEquals("someone else's", Files.readString(aside.resolve("store/data")));
        assertEquals(List.of(), staged());
    }

    /** The other temporary directories are in memory, if there is room. */
    static final class OnDisk implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension)
                throws IOException {
            return Files.createTempDirectory(Path.of("target"), "volume").toAbsolutePath();
        }
    }

    private List<Path> staged() throws Exception {
        try (Stream<Path> files = Files.walk(folder, FileVisitOption.FOLLOW_LINKS)) {
            return files.filter(path -> String.valueOf(path.getFileName()).startsWith(".trivet-restore-"))
                    .toList();
        }
    }

    /** A cluster that nobody has written to yet. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void when_thereIsHardlyAnythingInTheBackup_then_itIsRestoredAllTheSame(int keys) throws Exception {
        Path small = backup("small", "value", keys);
        Restore.Result done = new Restore(config(1), BUMP, false, null, "test").run(small, Progress.NONE);
        assertEquals(keys + BUMP, done.revision());
        assertTrue(Files.exists(config(1).dataDir().resolve("raft/snapshot/snapshot_2")));
    }

    /** One member was restored with other options than the rest. */
    @Test
    void when_aNodeThatNeverRanIsRestoredAgain_then_itsRevisionsCountAsUnused() throws Exception {
        new Restore(config(1), null, false, TokenChoice.DROP, "test").run(file, Progress.NONE);
        Restore.Result again = new Restore(config(1), null, true, null, "test").run(file, Progress.NONE);
        assertEquals(KEYS, again.revision());
        assertEquals(List.of(), again.warnings());
    }

    @Test
    void when_noBumpIsChosen_then_membersAgree_andTheAgeCountsFromTheLastWrite() throws Exception {
        List<NodeIdentity> members = new ArrayList<>();
        for (int node = 1; node <= 2; node++) {
            new Restore(config(node), null, false, null, "test").run(file, Progress.NONE);
            try (DataDirectory restored = DataDirectory.open(config(node))) {
                members.add(restored.identity().at(Instant.EPOCH));
            }
        }

        assertEquals(members.get(0).origin(), members.get(1).origin());
        assertEquals(
                new AgeBump(KEYS, Instant.ofEpochMilli(KEYS), 0, Instant.EPOCH),
                members.get(1).bump());
        assertTrue(new Restore(config(1), null, false, null, "test")
                .run(file, Progress.NONE)
                .again());
    }

    @ParameterizedTest
    @Tag("gate")
    @EnumSource
    void when_aRestoreByRootIsKilled_then_theNextGivesAllToTheNodesUser(Step step) throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "skipped: only root can give files away");
        NodeConfig config = config(1);
        fillWithOtherNode(config);
        new NodeUser("nobody").ownAll(config.dataDir());

        assertThrows(Killed.class, () -> restore(config, true, killedAfter(step)));
        restore(config, true, passed -> {});

        assertOwner("nobody", config.dataDir());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void when_rootIsKilledBeforeItChangesTheOwner_then_ifEmptyAndOtherOptionsChangeIt(boolean isIfEmpty)
            throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "skipped: only root can give files away");
        NodeConfig config = config(1);
        fillWithOtherNode(config);
        new NodeUser("nobody").ownAll(config.dataDir());
        assertThrows(Killed.class, () -> restore(config, true, killedAfter(Step.COMPLETE)));

        if (isIfEmpty) {
            assertTrue(Restore.hasData(config));
        } else {
            new Restore(config, BUMP + 1, true, null, "test").run(file, Progress.NONE);
        }

        assertOwner("nobody", config.dataDir());
    }

    @Test
    void when_rootRestoresThroughALink_then_allBehindItIsTheNodesUsers() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "skipped: only root can give files away");
        NodeConfig config = config(1);
        Path volume = Files.createDirectory(folder.resolve("volume"));
        Files.createDirectory(folder.resolve("n1"));
        Files.createSymbolicLink(config.dataDir(), volume);
        new NodeUser("nobody").own(volume);

        restore(config, false, step -> {});

        assertOwner("nobody", volume);
    }

    /** The node's user may own the parent, and so create both the link and the directory beside it. */
    @Test
    void when_aLinkLeadsToADirectoryOfRoot_then_itIsNotGivenAway() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "skipped: only root can give files away");
        NodeConfig config = config(1);
        Path home = Files.createDirectory(folder.resolve("home"));
        Files.createFile(home.resolve(".profile"));
        Path beside = Files.createDirectories(Path.of(config.dataDir() + ".aside-20270101T000000Z"));
        new NodeUser("nobody").own(beside);
        Files.createSymbolicLink(config.dataDir(), home);

        restore(config, false, step -> {});

        assertOwner("root", home);
    }

    private static void assertOwner(String user, Path root) throws IOException {
        try (Stream<Path> tree = Files.walk(root)) {
            for (Path path : tree.toList()) {
                assertEquals(user, Files.getOwner(path).getName(), path::toString);
            }
        }
    }

    /** Releases up to 0.7.0 compare this text with their own. */
    @Test
    void when_aSavedBackupIsRestored_then_itsOriginHasTheDigestOfTheFile() throws Exception {
        String digest = restore(config(1), false, step -> {}).backup().digest();

        try (DataDirectory restored = DataDirectory.open(config(1))) {
            assertTrue(restored.identity().origin().startsWith("backup:" + digest + "+" + BUMP + "@"));
        }
    }

    @Test
    void when_folderHoldsANode_then_itIsRefusedAndStays() throws Exception {
        NodeConfig config = config(1);
        fillWithOtherNode(config);
        BackupException refused = assertThrows(BackupException.class, () -> restore(config, false, step -> {}));
        assertEquals(Kind.DATA_DIRECTORY, refused.kind());
        assertTrue(String.valueOf(refused.getMessage()).contains("--move-aside"), refused.getMessage());
        assertEquals("someone else's", Files.readString(config.dataDir().resolve("store/data")));
    }

    @Test
    void when_sameBackupIsRestoredTwice_then_theSecondTimeNothingIsDone() throws Exception {
        restore(config(1), false, step -> {});
        Restore.Result again = restore(config(1), true, step -> assertEquals(Step.VERIFIED, step));
        assertTrue(again.again());
        Path other = backup("other", "another value");
        BackupException refused = assertThrows(
                BackupException.class,
                () -> new Restore(config(1), BUMP, false, null, "test").run(other, Progress.NONE));
        assertEquals(Kind.DATA_DIRECTORY, refused.kind());
        assertThrows(
                BackupException.class,
                () -> new Restore(config(1), BUMP + 1, false, null, "test").run(file, Progress.NONE));
    }

    /** The restored Raft snapshot names the members: a node that was restored alone would elect itself among others. */
    @Test
    void when_membersChangeAfterARestore_then_noNodeStartsUntilItIsRestoredAgain() throws Exception {
        restore(alone(), false, step -> {});
        Refusal refused = assertThrows(Refusal.class, () -> DataDirectory.open(config(1)));
        assertTrue(String.valueOf(refused.getMessage()).contains("restored for other members"), refused.getMessage());
        assertThrows(BackupException.class, () -> restore(config(1), false, step -> {}));
        assertFalse(restore(config(1), true, step -> {}).again());
        assertRestored(config(1));
    }

    @Test
    void when_anObserverIsListed_then_itGetsNoVoteInTheRestoredCluster() throws Exception {
        List<String> observers = List.of("members[1].observer=true", "members[2].observer=true");
        NodeConfig asVoter = config(1);
        NodeConfig voter = ConfigLoader.load(folder.resolve("node1.yaml"), observers);
        restore(voter, false, step -> {});
        assertRestored(voter);
        assertRestored(alone());
        assertThrows(Refusal.class, () -> DataDirectory.open(asVoter));

        Path directory = config(3).dataDir();
        NodeConfig observer = ConfigLoader.load(folder.resolve("node3.yaml"), observers);
        Refusal refused = assertThrows(Refusal.class, () -> restore(observer, false, step -> {}));
        assertTrue(String.valueOf(refused.getMessage()).contains("only voters are restored"), refused.getMessage());
        assertFalse(Files.exists(directory));
    }

    private NodeConfig alone() throws Exception {
        Path yaml = folder.resolve("alone.yaml");
        Files.writeString(yaml, """
                node_id: node1
                cluster_id: new
                data_dir: %s
                members:
                  - {id: node1, raft: "127.0.0.1:17001", http: "127.0.0.1:18001"}
                """.formatted(config(1).dataDir()));
        return ConfigLoader.load(yaml, List.of());
    }

    @Test
    void when_nodeRuns_then_itsFolderIsNotMovedAside() throws Exception {
        NodeConfig config = config(1);
        try (DataDirectory running = DataDirectory.open(config)) {
            Refusal refused = assertThrows(Refusal.class, () -> restore(config, true, step -> {}));
            assertTrue(String.valueOf(refused.getMessage()).contains("in use"), refused.getMessage());
            assertTrue(Files.exists(running.root().resolve("node.json")));
        }
    }

    @Test
    void when_fileIsDamaged_then_nothingIsTouched() throws Exception {
        NodeConfig config = config(1);
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
        BackupException refused = assertThrows(BackupException.class, () -> restore(config, true, step -> {}));
        assertEquals(Kind.NOT_A_BACKUP, refused.kind());
        assertFalse(Files.exists(config.dataDir()));
        assertEquals(List.of(), staged());
    }

    @Test
    void when_aCorruptCopyOfTheRestoredFileIsGiven_then_itIsRefused() throws Exception {
        restore(config(1), false, step -> {});
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);

        BackupException refused = assertThrows(BackupException.class, () -> restore(config(1), false, step -> {}));

        assertEquals(Kind.NOT_A_BACKUP, refused.kind());
    }

    /** An interrupted restore, done again, deletes what it finds in the folder. */
    @Test
    void when_fileLiesInTheDataFolder_then_itIsRefusedAndStays() throws Exception {
        NodeConfig config = config(1);
        assertThrows(Killed.class, () -> restore(config, false, killedAfter(Step.MARKED)));
        Path inside = Files.move(file, config.dataDir().resolve("saved.backup"));
        BackupException refused = assertThrows(
                BackupException.class, () -> new Restore(config, BUMP, true, null, "test").run(inside, Progress.NONE));
        assertEquals(Kind.IN_THE_WAY, refused.kind());
        assertTrue(Files.exists(inside));
    }

    @Test
    void when_parentCannotBeWritten_then_itIsOneSentence() throws Exception {
        Files.writeString(folder.resolve("n1"), "a file where the folder above the data folder should be");
        NodeConfig config = config(1);
        Exception refused = assertThrows(Exception.class, () -> restore(config, false, step -> {}));
        assertTrue(refused instanceof BackupException || refused instanceof Refusal, refused.toString());
        assertEquals(1, String.valueOf(refused.getMessage()).lines().count());
    }

    private Restore.Result restore(NodeConfig config, boolean moveAside, Consumer<Step> observer) throws Exception {
        return new Restore(config, BUMP, moveAside, null, "test", observer).run(file, Progress.NONE);
    }

    /** @return the digest of the restored store */
    private static byte[] assertRestored(NodeConfig config) throws Exception {
        try (DataDirectory restored = DataDirectory.open(config)) {
            NodeIdentity identity = restored.identity();
            assertEquals(State.NEW, identity.state());
            assertTrue(identity.origin().matches("backup:[0-9a-f]{64}\\+" + BUMP + "@[0-9a-f]{16}"), identity.origin());
            assertTrue(Files.exists(restored.raft().resolve("snapshot/snapshot_" + KEYS)));
            try (Store store = Store.open(restored.store(), config.clusterId(), StoppedNode.STORE)) {
                assertEquals(KEYS + BUMP, store.revision());
                assertEquals(KEYS + BUMP, store.compactedRevision());
                assertEquals(KEYS, store.view(StoreView::audit).keys());
                assertNotNull(store.read(bytes("k7")).record());
                return store.view(StoreView::digest);
            }
        }
    }

    private static void fillWithOtherNode(NodeConfig config) throws Exception {
        try (DataDirectory other = DataDirectory.open(config)) {
            other.prepareRaft();
            other.update(other.identity().admitted(new Incarnation("other", List.of(), null, 0)));
            Files.createDirectories(other.store());
            Files.writeString(other.store().resolve("data"), "someone else's");
        }
    }

    private Path aside() throws Exception {
        try (Stream<Path> entries = Files.list(folder.resolve("n1"))) {
            List<Path> found = entries.filter(
                            path -> path.getFileName().toString().contains(".aside-"))
                    .toList();
            assertEquals(1, found.size(), found.toString());
            return found.get(0);
        }
    }

    private NodeConfig config(int node) throws Exception {
        Path yaml = folder.resolve("node" + node + ".yaml");
        Files.writeString(yaml, """
                node_id: node%d
                cluster_id: new
                data_dir: %s
                members:
                  - {id: node1, raft: "127.0.0.1:17001", http: "127.0.0.1:18001"}
                  - {id: node2, raft: "127.0.0.1:17002", http: "127.0.0.1:18002"}
                  - {id: node3, raft: "127.0.0.1:17003", http: "127.0.0.1:18003"}
                """.formatted(node, folder.resolve("n" + node).resolve("data")));
        return ConfigLoader.load(yaml, List.of());
    }

    private Path backup(String name, String value) throws Exception {
        return backup(name, value, KEYS);
    }

    private Path backup(String name, String value, int keys) throws Exception {
        Path checkpoint = folder.resolve(name + "-checkpoint");
        try (Store store = Store.open(folder.resolve(name + "-store"), "old", StoppedNode.STORE)) {
            List<Entry> entries = new ArrayList<>();
            for (int i = 1; i <= keys; i++) {
                Command put = new Command.Put(bytes("k" + i), bytes(value), "text/plain", new Condition.Always());
                entries.add(new Entry(i, 3, ByteBuffer.wrap(ProposalCodec.encode(new Proposal(i, put)))));
            }
            if (!entries.isEmpty()) {
                store.apply(entries);
            }
            store.checkpoint(checkpoint);
        }
        CheckpointManifest.write(checkpoint, "test", Instant.now());
        Path backup = folder.resolve(name + ".backup");
        try (OutputStream out = Files.newOutputStream(backup)) {
            BackupFile.write(checkpoint, out);
        }
        return backup;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static Consumer<Step> killedAfter(Step last) {
        return step -> {
            if (step == last) {
                throw new Killed();
            }
        };
    }

    /** No code of ours runs after a kill -9, and none catches this. */
    private static final class Killed extends Error {}
}

package io.trivet.server.directory;

import io.trivet.statemachine.StoreDirectory;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Names the files of a data directory. The store, the log and a checkpoint name what is inside their own directories. Stateless.
 *
 * <pre>
 * node.json, node.json.copy   which node the directory belongs to: {@link NodeIdentity}
 * LOCK                        held while a process uses the directory
 * store/                      the state machine's RocksDB; store.* while a snapshot replaces it
 * backup/                     the checkpoint of a backup that is being made
 * raft/
 *   log/
 *   meta/raft_meta            the term and the vote
 *   meta/applied              the last applied entry
 *   meta/marks                the members' acknowledged positions
 *   snapshot/snapshot_INDEX/  with a checkpoint in store/
 *   snapshot/temp/            a snapshot that has no name yet
 *   snapshot/received/        {@link DownloadDirectory}
 *   snapshot/copied-INDEX     {@link CopyMarker}
 *   damaged, damaged-KIND     {@link CorruptionNote}
 *   repairs.json              {@link RepairHistory}
 *   archive.json              {@link ArchiveNote}
 * repair.part/, repair/       {@link RepairDirectory}
 * aside.part/, aside-TIME/    {@link DirectoryContent}
 * aside-removed-INSTANCE/     {@link DataDirectory#renew}
 * aside.moving/               {@link DataRemoval}
 * .trivet-restoring           {@link RestoreMarker}
 * .trivet-restore-NAME*       the temporary files of a restore, here or beside the data directory
 * </pre>
 */
public final class DataFiles {
    /** The store's directory, and that of a snapshot's checkpoint. */
    public static final String STORE = "store";

    static final String IDENTITY = "node.json";
    static final String ASIDE = "aside-";

    private static final String REMOVED = ASIDE + "removed-";
    private static final String SNAPSHOT = "snapshot_"; // chosen by JRaft, as are temp and raft_meta
    private static final String COPIED = "copied-";

    private DataFiles() {}

    // In the data directory

    public static Path identity(Path root) {
        return root.resolve(IDENTITY);
    }

    static Path identityCopy(Path root) {
        return root.resolve(IDENTITY + ".copy");
    }

    public static Path lock(Path root) {
        return root.resolve("LOCK");
    }

    public static Path store(Path root) {
        return root.resolve(STORE);
    }

    /** Whether a path is the store, or one that was to replace it. */
    public static boolean isOfStore(Path path) {
        return (path.getFileName() + ".").startsWith(STORE + ".");
    }

    /**
     * Both identity files, in the order of their removal. The copy goes first: a node would use it in place of a
     * missing {@code node.json}.
     */
    static List<Path> identities(Path root) {
        return List.of(identityCopy(root), identity(root));
    }

    /**
     * The temporary names of the identity files, which no node reads. A crash during a write leaves them behind, and
     * during a removal they still show that the directory is a node's.
     */
    static List<Path> voidIdentities(Path root) {
        return identities(root).stream().map(DataFiles::voided).toList();
    }

    static Path voided(Path identity) {
        return identity.resolveSibling(identity.getFileName() + ".new");
    }

    /** Everything that a node writes in its directory, except the identity files and the lock. */
    public static List<Path> data(Path root) {
        Stream<Path> stores = StoreDirectory.all(store(root)).stream();
        return Stream.concat(Stream.of(raft(root), backup(root), completeRepair(root), partialRepair(root)), stores)
                .toList();
    }

    /** The directory that a removal moves the data into. A node regards it as data. */
    static Path partialRemoval(Path root) {
        return root.resolve("aside.moving");
    }

    static Path backup(Path root) {
        return root.resolve("backup");
    }

    static Path raft(Path root) {
        return root.resolve("raft");
    }

    static Path partialRepair(Path root) {
        return root.resolve("repair.part");
    }

    static Path completeRepair(Path root) {
        return root.resolve("repair");
    }

    static Path removed(Path root, String instance) {
        return root.resolve(REMOVED + instance);
    }

    static List<Path> allRemoved(Path root) throws IOException {
        return Disk.list(root).stream()
                .filter(path -> path.getFileName().toString().matches(REMOVED + "[0-9a-f]{32}"))
                .toList();
    }

    static Path partialAside(Path root) {
        return root.resolve("aside.part");
    }

    static Path restoreMarkerInside(Path root) {
        return root.resolve(".trivet-restoring");
    }

    static Path restoreMarkerBeside(Path root) {
        return root.resolveSibling(".trivet-restoring-" + root.getFileName());
    }

    /** The temporary directory of a restore. Its name is also the prefix of others. */
    public static Path staging(Path root) {
        return root.resolve(".trivet-restore-" + root.getFileName());
    }

    // In raft/, or in the directory that a repair builds to replace it

    public static Path log(Path raft) {
        return raft.resolve("log");
    }

    public static Path meta(Path raft) {
        return raft.resolve("meta");
    }

    public static Path snapshots(Path raft) {
        return raft.resolve("snapshot");
    }

    /** The directories of the log, the metadata and the snapshots. */
    public static List<Path> directories(Path raft) {
        return List.of(log(raft), meta(raft), snapshots(raft));
    }

    public static Path vote(Path raft) {
        return meta(raft).resolve("raft_meta");
    }

    public static Path applied(Path raft) {
        return meta(raft).resolve("applied");
    }

    public static Path positions(Path raft) {
        return meta(raft).resolve("marks");
    }

    static Path corruptionNote(Path raft) {
        return raft.resolve("damaged");
    }

    static Path corruptionNote(Path raft, String kind) {
        return raft.resolve("damaged-" + kind);
    }

    static Path repairs(Path raft) {
        return raft.resolve("repairs.json");
    }

    static Path archive(Path raft) {
        return raft.resolve("archive.json");
    }

    // In raft/snapshot/, which need not exist

    public static Path snapshot(Path snapshots, long index) {
        return snapshots.resolve(SNAPSHOT + index);
    }

    /** The log index of the newest snapshot, 0 without one. */
    public static long newestSnapshot(Path snapshots) throws IOException {
        return indexes(snapshots, SNAPSHOT).stream().reduce(0L, Math::max);
    }

    public static Path checkpoint(Path snapshot) {
        return snapshot.resolve(STORE);
    }

    public static Path unnamedSnapshot(Path snapshots) {
        return snapshots.resolve("temp");
    }

    public static Path download(Path snapshots) {
        return snapshots.resolve("received");
    }

    static Path copyMarker(Path snapshots, long index) {
        return snapshots.resolve(COPIED + index);
    }

    /** The indexes of all copy markers. */
    static List<Long> copyMarkers(Path snapshots) throws IOException {
        return indexes(snapshots, COPIED);
    }

    private static List<Long> indexes(Path snapshots, String prefix) throws IOException {
        return (Disk.exists(snapshots) ? Disk.list(snapshots) : List.<Path>of())
                .stream()
                        .map(path -> path.getFileName().toString())
                        .filter(name -> name.matches(prefix + "[0-9]{1,18}"))
                        .map(name -> Long.valueOf(name.substring(prefix.length())))
                        .toList();
    }
}

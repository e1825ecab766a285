package io.trivet.server.directory;

import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.NodeIdentity.State;
import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.server.log.SegmentedLog;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.commons.io.IOUtils;
import org.apache.commons.io.function.IOConsumer;
import org.apache.commons.io.function.IOFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory that holds everything of one node, locked against a second process. {@link DataFiles} lists its files.
 *
 * <p>Used by one thread at a time; any may read its {@link #identity}, and {@link #update} it.
 */
public final class DataDirectory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

    private final Path root;
    private final @Nullable FileChannel lockFile;
    private final CorruptionNote corruptionNote;
    private volatile NodeIdentity identity;

    private DataDirectory(Path root, @Nullable FileChannel lockFile, NodeIdentity identity) {
        this.root = root;
        this.lockFile = lockFile;
        this.corruptionNote = new CorruptionNote(DataFiles.raft(root));
        this.identity = identity;
    }

    /**
     * Opens a node's directory to run the node, and creates it if it does not exist. On a full disk it deletes the
     * {@link DownloadDirectory}.
     *
     * @throws Refusal when it is in use, belongs to another node or cluster, was written by a newer
     *     version, was left by an interrupted restore, or belongs to a member that was removed and may not rejoin
     */
    public static DataDirectory open(NodeConfig config) {
        return locked(config, directory -> {
            if (!isUsed(directory.root)) {
                requireNoRestore(directory.root);
                directory.update(NodeIdentity.fresh(config.nodeId(), config.clusterId()));
            }
            RestoreMarker.delete(directory.root);
            directory.identity = IdentityRules.requireUsable(directory.identity, config.voters(), directory.root);
            if (!config.cluster().rejoins()) {
                IdentityRules.requireNotRemoved(directory.identity, directory.root);
            }
            DownloadDirectory.deleteIfDiskIsFull(DataFiles.snapshots(directory.raft()));
            directory.makePrivate();
            directory.addCopy();
        });
    }

    private static void requireNoRestore(Path root) throws IOException {
        Path marker = RestoreMarker.find(root);
        if (marker != null) {
            throw Reason.WRONG_RESTORE.because(
                    IdentityRules.interrupted(root).getMessage() + ", or delete " + marker + " to start without data");
        }
    }

    /**
     * Writes {@code node.json} and its copy again if the copy is missing, as after a crash. On a full disk the node starts
     * without it.
     */
    private void addCopy() {
        try {
            if (identityCorruption() == null && !IdentityFile.hasCopy(root)) {
                update(identity);
            }
        } catch (IOException e) {
            LOG.warn("cannot make a copy of {}: {}", DataFiles.identity(root), Disk.reason(e));
        }
    }

    /**
     * Opens a node's directory to fill it from a backup. It stays in the state RESTORING, in which no node starts,
     * until {@link #update} changes that.
     *
     * @throws Refusal when it holds anything except what an interrupted restore has left
     */
    public static DataDirectory restore(NodeConfig config) {
        return locked(config, directory -> {
            if (!isUsed(directory.root)) {
                directory.update(NodeIdentity.fresh(config.nodeId(), config.clusterId())
                        .with(State.RESTORING, NodeIdentity.EMPTY));
            } else if (directory.identity().state() != State.RESTORING) {
                throw Reason.UNUSABLE_DIRECTORY.because(
                        "the data directory " + directory.root + " holds a node already");
            }
            RestoreMarker.delete(directory.root);
            directory.makePrivate();
        });
    }

    /**
     * Opens the directory of any stopped node, with full access.
     *
     * @throws Refusal when it is in use, or is not a node's directory
     */
    public static DataDirectory stopped(Path root) {
        return ofAnyNode(root, DataDirectory::lock);
    }

    /**
     * Opens the directory of any stopped node for reading. Writes nothing, since its disk may be mounted read-only.
     *
     * @throws Refusal when it is in use, or is not a node's directory
     */
    public static DataDirectory forReading(Path root) {
        Path directory = root.toAbsolutePath().normalize();
        return Files.exists(DataFiles.identityCopy(directory))
                ? opened(directory, null, DataDirectory::lockForReading, opened -> {})
                : ofAnyNode(root, DataDirectory::lockForReading);
    }

    private static DataDirectory ofAnyNode(Path root, IOFunction<Path, @Nullable FileChannel> locking) {
        Path directory = root.toAbsolutePath().normalize();
        if (Files.notExists(DataFiles.identity(directory))) {
            throw Reason.UNUSABLE_DIRECTORY.because(directory + " is no node's data directory: it has no "
                    + DataFiles.IDENTITY + "; name the right one, or move what is there elsewhere");
        }
        return opened(directory, null, locking, opened -> {});
    }

    private static DataDirectory locked(NodeConfig config, IOConsumer<DataDirectory> check) {
        return opened(
                config.dataDir().toAbsolutePath().normalize(),
                NodeIdentity.fresh(config.nodeId(), config.clusterId()),
                DataDirectory::lock,
                check);
    }

    /** @param expected the node that the directory must belong to, unless it is unused; null for any node */
    private static DataDirectory opened(
            Path root,
            @Nullable NodeIdentity expected,
            IOFunction<Path, @Nullable FileChannel> locking,
            IOConsumer<DataDirectory> check) {
        if (Files.isRegularFile(root)) {
            throw Reason.UNUSABLE_DIRECTORY.because(root + " is a file, and no data directory");
        }
        FileChannel lockFile = null;
        try {
            lockFile = locking.apply(root);
            NodeIdentity found = identity(root, expected);
            if (found == null) {
                String data = DirectoryContent.of(root).get(0).getFileName().toString();
                throw Reason.UNUSABLE_DIRECTORY.because("the data directory " + root + " has data, such as " + data
                        + ", but no node.json that says whose it is; name another with --set data_dir=DIR");
            }
            DataDirectory directory = new DataDirectory(root, lockFile, found);
            check.accept(directory);
            return directory;
        } catch (IOException e) {
            IOUtils.closeQuietly(lockFile);
            throw failure("the data directory " + root + " cannot be used", e);
        } catch (Refusal e) {
            IOUtils.closeQuietly(lockFile);
            throw e;
        }
    }

    /** The node that this directory belongs to. */
    public NodeIdentity identity() {
        return identity;
    }

    /** The record of known corruption in the node's data. */
    public CorruptionNote corruptionNote() {
        return corruptionNote;
    }

    /** Reads {@code node.json}, and returns what is wrong with it; null when it is intact. */
    public synchronized @Nullable String identityCorruption() throws IOException {
        try {
            SmallFile<NodeIdentity> file = IdentityFile.read(DataFiles.identity(root));
            return file.content() == null ? file.problem() : null;
        } catch (Refusal e) { // it had a known format when it was opened
            return e.getMessage();
        }
    }

    public Path root() {
        return root;
    }

    public Path store() {
        return DataFiles.store(root);
    }

    public Path backup() {
        return DataFiles.backup(root);
    }

    public Path raft() {
        return DataFiles.raft(root);
    }

    static FileChannel lock(Path root) throws IOException {
        Disk.makeDirectories(root);
        FileChannel file = Disk.createFile(DataFiles.lock(root), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        return locked(root, file, false);
    }

    /** A process that runs the node holds the lock exclusively. If there is no lock file, no process holds it. */
    private static @Nullable FileChannel lockForReading(Path root) throws IOException {
        Path file = DataFiles.lock(root);
        return Files.exists(file) ? locked(root, FileChannel.open(file, StandardOpenOption.READ), true) : null;
    }

    private static FileChannel locked(Path root, FileChannel file, boolean shared) throws IOException {
        FileLock lock;
        try {
            lock = file.tryLock(0, Long.MAX_VALUE, shared);
        } catch (OverlappingFileLockException e) {
            lock = null;
        }
        if (lock == null) {
            file.close();
            throw Reason.IN_USE.because("the data directory " + root
                    + " is in use by another process; stop that process, or check data_dir");
        }
        return file;
    }

    /** The identity in node.json; the expected one if the directory is unused; null if it has data but no identity. */
    private static @Nullable NodeIdentity identity(Path root, @Nullable NodeIdentity expected) throws IOException {
        Path file = DataFiles.identity(root);
        if (DirectoryContent.isHalfMoved(root)) {
            throw IdentityRules.interrupted(root);
        }
        if (!Disk.exists(file) && isUnused(root)) {
            return expected;
        }
        NodeIdentity identity = IdentityFile.readEither(root);
        if (identity != null && expected != null) {
            IdentityRules.requireOwner(identity, expected, root);
        }
        return identity;
    }

    /** Whether a directory has a node, or other data. */
    public static boolean isUsed(Path root) throws IOException {
        return Disk.exists(root) && (!isUnused(root) || Disk.exists(DataFiles.identity(root)));
    }

    /**
     * Whether the directory is empty, apart from the temporary files that a crash leaves while the first node.json is
     * written, and the copy of node.json, which a script for 0.5.0 leaves when it deletes a node's files.
     */
    private static boolean isUnused(Path root) throws IOException {
        List<Path> content = new ArrayList<>(DirectoryContent.of(root));
        content.removeAll(DataFiles.identities(root));
        return DataFiles.voidIdentities(root).containsAll(content);
    }

    /**
     * Makes the directory private if an earlier release, or the operator, has created it so that all users can enter
     * it. A directory that others may also write to, such as /dev/shm, keeps its permissions: it does not belong to the
     * node alone.
     */
    private void makePrivate() throws IOException {
        Set<PosixFilePermission> permissions = Disk.permissions(root);
        if (permissions.contains(PosixFilePermission.OTHERS_EXECUTE)) {
            for (Path path : DirectoryContent.of(root)) {
                Disk.makePrivate(path);
            }
            Disk.restrictToOwner(DataFiles.lock(root));
            if (!permissions.contains(PosixFilePermission.OTHERS_WRITE)) {
                Disk.restrictToOwner(root);
            }
        }
    }

    /**
     * Moves the directory's content elsewhere. After that this object can only be closed.
     *
     * @param mayRename whether the directory itself may be renamed, which also moves the hidden files in it
     * @return the new place: beside the directory, or inside it if the directory is not renamed
     */
    public Path moveAside(boolean mayRename) throws IOException {
        makePrivate();
        return mayRename ? DirectoryContent.moveAside(root) : DirectoryContent.moveInside(root);
    }

    /**
     * Moves the data of a removed instance aside, and makes this the directory of a new one. Until all is moved, {@code node.json} says that
     * the node was removed. So it does not run after a crash, and this can be repeated. The data of earlier instances is deleted, or
     * scaling down and up would fill the disk.
     *
     * @return a data directory inside this one, with the old data
     */
    public synchronized Path renew() throws IOException {
        update(identity.with(State.REMOVED, identity.origin()));
        Path aside = DataFiles.removed(root, identity.instance());
        for (Path earlier : DataFiles.allRemoved(root)) {
            if (!earlier.equals(aside)) {
                Disk.deleteTree(earlier);
            }
        }
        List<Path> data = new ArrayList<>(DirectoryContent.of(root));
        data.removeAll(DataFiles.identities(root));
        DirectoryContent.moveAll(data, aside, () -> {});
        IdentityFile.writeBoth(aside, identity);
        update(NodeIdentity.fresh(identity.nodeId(), identity.clusterId()));
        return aside;
    }

    /**
     * Finishes a {@link #moveAside} that a crash has interrupted.
     *
     * @return the new place; null when there was nothing to finish
     */
    public static @Nullable Path finishMoveAside(Path root) {
        if (!DirectoryContent.isHalfMoved(root)) {
            return null;
        }
        FileChannel lockFile = null;
        try {
            lockFile = lock(root);
            return DirectoryContent.moveInside(root);
        } catch (IOException e) {
            throw failure("cannot move aside what is in " + root, e);
        } finally {
            IOUtils.closeQuietly(lockFile);
        }
    }

    /**
     * Whether the log is lost. The log's directory is created before the store's, and the log before the vote. If the
     * later one exists without the earlier one, the log was lost, and the node might contradict its earlier votes and
     * acknowledgements.
     */
    public boolean hasLostLog() throws IOException {
        Path log = DataFiles.log(raft());
        boolean voted = Disk.exists(DataFiles.vote(raft()));
        boolean begun = Disk.exists(store()) || identity.state() == State.MEMBER;
        return (begun && !Disk.exists(log)) || (voted && !SegmentedLog.exists(log));
    }

    /**
     * Makes the directories that Raft needs, before the store is opened.
     *
     * @throws Refusal when the node {@link #hasLostLog}
     */
    public void prepareRaft() {
        try {
            if (hasLostLog()) {
                throw Reason.LOST_LOG.because("the data directory " + root
                        + " has lost its raft log, and with it what it has acknowledged. Turn storage.repair on"
                        + " if the node has other members, or else restore a backup");
            }
            // JRaft creates missing directories, but does not sync their parent. Its vote and its snapshots could then
            // be lost with their directories. It also relies on what it finds in them, which a killed process may not
            // have synced.
            for (Path directory : DataFiles.directories(raft())) {
                Disk.sync(Files.createDirectories(directory));
            }
            Disk.sync(raft());
            Disk.sync(root);
        } catch (IOException e) {
            throw failure("the data directory " + root + " cannot be used", e);
        }
    }

    /**
     * Changes the node's identity; it is on disk when this returns.
     *
     * @throws IOException when it cannot be written; the directory then keeps the old one
     */
    public synchronized void update(NodeIdentity changed) throws IOException {
        IdentityFile.writeBoth(root, changed);
        identity = changed;
    }

    /**
     * Changes the identity only if the node is still a member. Any other state stays: the first reason for which a node
     * leaves its cluster incarnation decides what its data is worth.
     *
     * @return whether it was a member
     */
    public synchronized boolean leave(NodeIdentity changed) throws IOException {
        boolean wasMember = identity.state() == State.MEMBER;
        if (wasMember) {
            update(changed);
        }
        return wasMember;
    }

    /** @param what could not be done, as the first half of a sentence */
    static Refusal failure(String what, IOException cause) {
        return (Disk.hasFailed(cause) ? Reason.STORAGE : Reason.UNUSABLE_DIRECTORY)
                .because(what + ": " + Disk.reason(cause), cause);
    }

    /** Releases the lock. If that fails, it is released when the process exits. */
    @Override
    public void close() {
        IOUtils.closeQuietly(lockFile);
    }
}

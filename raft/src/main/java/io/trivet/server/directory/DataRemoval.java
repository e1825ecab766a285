package io.trivet.server.directory;

import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.NodeIdentity.State;
import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The one way to take a node's data out of its directory. This must hold:
 *
 * <ul>
 *   <li>The directory is locked meanwhile. {@code LOCK} stays, so that two processes never lock different files.
 *   <li>Only what a node has written is removed. What was moved aside stays, and so do all other files.
 *   <li>The identity is removed before any data, as no node starts on data without one. So a kill leaves the whole
 *       node, or leftovers that a node refuses. The next removal finishes the work.
 * </ul>
 */
public final class DataRemoval {

    private final NodeConfig config;
    private final Path root;
    private final Runnable afterStep;

    /** @param afterStep runs after each step, for tests that crash there */
    DataRemoval(NodeConfig config, Runnable afterStep) {
        this.config = config;
        this.root = config.dataDir().toAbsolutePath().normalize();
        this.afterStep = afterStep;
    }

    public static DataRemoval of(NodeConfig config) {
        return new DataRemoval(config, () -> {});
    }

    /** What becomes of the data. */
    public enum Mode {
        DELETE,
        /**
         * Deletes the data only if the identity rules out writes that the cluster lacks, and otherwise moves it aside.
         * Meant for a node that its cluster lists.
         */
        DELETE_IF_REPLICATED,
        MOVE_ASIDE
    }

    /** The file that a process has open while it uses the data directory. */
    public Path lockFile() {
        return DataFiles.lock(root);
    }

    /** Deletes what an interrupted restore has written. Its identity stays, and keeps nodes from starting. */
    public static void clear(DataDirectory restoring) throws IOException {
        if (restoring.identity().state() != State.RESTORING) {
            throw new IllegalStateException(restoring.root() + " is not being restored");
        }
        for (Path path : DataFiles.data(restoring.root())) {
            Disk.deleteTree(path);
        }
    }

    /**
     * Leaves a directory in which the node starts as a new one. An interrupted move is finished in any mode.
     *
     * @return the directory within the data directory that has the data now; null if it was deleted, or there was none
     * @throws Refusal when the directory is in use, may not be a node's, or cannot be changed
     */
    public @Nullable Path remove(Mode mode) {
        if (Files.isRegularFile(root)) {
            throw Reason.UNUSABLE_DIRECTORY.because(root + " is a file, and no data directory");
        }
        try {
            if (!isClaimed() && !hasUnclaimedData()) {
                return null;
            }
            FileChannel lock = DataDirectory.lock(root);
            try (lock) {
                Path aside = removeLocked(mode);
                RestoreMarker.delete(root);
                Disk.sync(root);
                return aside;
            }
        } catch (IOException e) {
            throw DataDirectory.failure("cannot remove the data in " + root, e);
        }
    }

    /** Whether a node, a restore or a removal has marked the directory. {@code LOCK} proves nothing: a refused start leaves one. */
    private boolean isClaimed() throws IOException {
        return !present(DataFiles.identities(root)).isEmpty()
                || !present(DataFiles.voidIdentities(root)).isEmpty()
                || Disk.exists(DataFiles.partialRemoval(root))
                || RestoreMarker.find(root) != null;
    }

    /**
     * Whether an unmarked directory has a node's data. Refuses one that also has other files: its {@code raft} or
     * {@code backup} may belong to another program.
     */
    private boolean hasUnclaimedData() throws IOException {
        List<Path> data = present(DataFiles.data(root));
        if (!data.isEmpty() && !data.containsAll(DirectoryContent.of(root))) {
            throw Reason.UNUSABLE_DIRECTORY.because(
                    root + " has no " + DataFiles.IDENTITY + ", and has files that no node writes; nothing of it was"
                            + " removed. Correct data_dir, or delete " + data.get(0) + " yourself");
        }
        return !data.isEmpty();
    }

    private @Nullable Path removeLocked(Mode mode) throws IOException {
        if (DirectoryContent.isHalfMoved(root)) {
            return DirectoryContent.moveInside(root);
        }
        boolean keeps = mode == Mode.MOVE_ASIDE || (mode == Mode.DELETE_IF_REPLICATED && !isPlainMember());
        if (Disk.exists(DataFiles.partialRemoval(root))
                || (keeps && !present(DataFiles.data(root)).isEmpty())) {
            return moveAside();
        }
        for (Path identity : present(DataFiles.identities(root))) {
            Disk.rename(identity, DataFiles.voided(identity));
            Disk.sync(root);
            afterStep.run();
        }
        delete(DataFiles.data(root));
        delete(DataFiles.voidIdentities(root));
        return null;
    }

    /**
     * Whether every remaining identity file shows this node as new or as a member, so that it has neither diverged nor
     * been left out.
     */
    private boolean isPlainMember() throws IOException {
        List<Path> files = present(DataFiles.identities(root));
        return !files.isEmpty() && files.stream().allMatch(this::isOfPlainMember);
    }

    private boolean isOfPlainMember(Path file) {
        try {
            NodeIdentity identity = IdentityFile.read(file).content();
            return identity != null
                    && (identity.state() == State.MEMBER || identity.state() == State.NEW)
                    && identity.nodeId().equals(config.nodeId())
                    && identity.clusterId().equals(config.clusterId());
        } catch (IOException | Refusal e) {
            return false; // its state is unknown
        }
    }

    private Path moveAside() throws IOException {
        Path moving = DataFiles.partialRemoval(root);
        DirectoryContent.moveAll(present(DataFiles.identities(root)), moving, afterStep);
        DirectoryContent.moveAll(present(DataFiles.data(root)), moving, afterStep);
        delete(DataFiles.voidIdentities(root));
        return DirectoryContent.nameAside(root, moving);
    }

    private void delete(List<Path> names) throws IOException {
        for (Path path : present(names)) {
            Disk.deleteTree(path);
            afterStep.run();
        }
        Disk.sync(root);
    }

    /** Returns the paths that exist, in the given order. */
    private List<Path> present(List<Path> names) throws IOException {
        List<Path> all = Disk.exists(root) ? Disk.list(root) : List.of();
        return names.stream().filter(all::contains).toList();
    }
}

package io.trivet.server.backup;

import io.trivet.server.NodeUser;
import io.trivet.server.backup.BackupException.Kind;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.directory.DataRemoval;
import io.trivet.server.directory.DirectoryContent;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.directory.NodeIdentity.State;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Meta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A data directory as a restore finds it. If it has data, it is locked until it is vacated or closed. One thread. */
final class Destination implements AutoCloseable {
    private final Path root;
    private final @Nullable DataDirectory old;

    /** The result of an interrupted move, which was finished when the directory was opened. */
    private final @Nullable Path movedAside;

    private Destination(Path root, @Nullable DataDirectory old, @Nullable Path movedAside) {
        this.root = root;
        this.old = old;
        this.movedAside = movedAside;
    }

    /** Finishes an interrupted move, and locks the directory if it has data. */
    static Destination open(Path root) throws BackupException {
        Path movedAside = DataDirectory.finishMoveAside(root);
        try {
            return new Destination(root, DataDirectory.isUsed(root) ? DataDirectory.stopped(root) : null, movedAside);
        } catch (IOException e) {
            throw Kind.DISK.failed("cannot look into " + root, e);
        }
    }

    /** The identity of the node in the directory; null if there is none, or only an interrupted restore. */
    @Nullable NodeIdentity node() {
        return old == null || old.identity().state() == State.RESTORING ? null : old.identity();
    }

    /** The highest revision that clients may have seen from that node; 0 if it never ran, or its data cannot be read. */
    long revision(String version) {
        if (old == null || node() == null || old.identity().state() == State.NEW) {
            return 0;
        }
        try {
            return new StoppedNode(root, DataFiles.staging(root), version, false).revision(old);
        } catch (BackupException e) { // a corrupt log may be the reason for the restore
            return storedRevision(root);
        }
    }

    /** The highest revision in the stores that earlier restores, also interrupted ones, have moved aside; 0 if none can be read. */
    long earlierRevision() throws BackupException {
        return asides().stream().mapToLong(Destination::storedRevision).max().orElse(0);
    }

    /**
     * The user that root restores for, as in {@link NodeUser#other}. A directory without a node that has run may be root's only because
     * a restore was interrupted. Then the data that was moved aside shows the user. A restore creates no link, and that user
     * could point one at any directory of root.
     */
    Optional<NodeUser> user() throws BackupException {
        NodeIdentity node = node();
        boolean mayBeOfRestore = (node == null || node.state() == State.NEW) && !Files.isSymbolicLink(root);
        List<Path> candidates = new ArrayList<>(mayBeOfRestore ? asides() : List.of());
        candidates.add(root);
        return candidates.stream()
                .flatMap(path -> NodeUser.other(path).stream())
                .reduce((earlier, later) -> later);
    }

    /** Gives the directory to the node's user, who could otherwise not use what root has restored. */
    void giveTo(Optional<NodeUser> user) throws BackupException {
        try {
            if (user.isPresent()) {
                user.get().ownAll(root);
            }
        } catch (IOException e) {
            throw Kind.DISK.failed(
                    "all is restored, but " + root + " cannot be given to "
                            + user.get().name(),
                    e);
        }
    }

    private List<Path> asides() throws BackupException {
        try {
            return DirectoryContent.asides(root);
        } catch (IOException e) {
            throw Kind.DISK.failed("cannot look for the earlier data of " + root, e);
        }
    }

    private static long storedRevision(Path dataDirectory) {
        try (Database database = Database.openToRead(DataFiles.store(dataDirectory), StoppedNode.STORE)) {
            return Meta.open(database).revision();
        } catch (StoreException e) { // a corrupt store may be the reason for the restore
            return 0;
        }
    }

    /** Deletes what an interrupted restore has written, because the next one needs the space. */
    void clearInterrupted() throws BackupException {
        try {
            if (old != null && node() == null) {
                DataRemoval.clear(old);
            }
        } catch (IOException e) {
            throw Kind.DISK.failed("cannot empty " + root, e);
        }
    }

    /**
     * Moves the node aside, and unlocks the directory.
     *
     * @param staged the staged store, which stays where it is, even if that is inside the directory
     * @return where the node is now; null if there was none
     */
    @Nullable Path vacate(Path staged) throws BackupException {
        try {
            return old == null || node() == null ? movedAside : old.moveAside(!staged.startsWith(root));
        } catch (IOException e) {
            throw Kind.DISK.failed("cannot move aside what is in " + root, e);
        } finally {
            close();
        }
    }

    /**
     * Refuses a path that is not a directory, or that contains the backup: a repeated restore would delete the backup,
     * or no longer find it.
     */
    static void requireUsable(Path root, Path backup) throws BackupException {
        if (Files.exists(root) && !Files.isDirectory(root)) {
            throw Kind.DATA_DIRECTORY.because(root + " is a file, and no data directory");
        }
        try {
            if (Files.exists(backup)
                    && Files.exists(root)
                    && backup.toRealPath().startsWith(root.toRealPath())) {
                throw Kind.IN_THE_WAY.because(
                        backup + " lies in the data directory that it is to be restored to; move it elsewhere first");
            }
        } catch (IOException e) {
            throw Kind.DISK.failed("cannot look into " + root, e);
        }
    }

    @Override
    public void close() {
        if (old != null) {
            old.close();
        }
    }
}

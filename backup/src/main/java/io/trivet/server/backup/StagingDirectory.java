package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import io.trivet.server.directory.DataFiles;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * The hidden directory in which a restore prepares a store, before it changes the data directory. One rename then moves the store into
 * place.
 *
 * <p>It is beside the data directory if a rename from there is possible, and otherwise inside it, as on a mount point. Its name has a
 * random number, so that no restore ever takes over files that another one wrote. After a crash, the next restore deletes it.
 */
final class StagingDirectory implements AutoCloseable {
    private final Path path;

    private StagingDirectory(Path path) {
        this.path = path;
    }

    static StagingDirectory create(Path root) throws BackupException {
        Path parent = Disk.parent(root);
        String prefix = prefix(root);
        try {
            Disk.makeDirectories(parent);
            if (!Disk.exists(root)) {
                return new StagingDirectory(Files.createTempDirectory(parent, prefix + "."));
            }
            return new StagingDirectory(moveIfPossible(Files.createTempDirectory(root, prefix + "."), parent));
        } catch (IOException e) {
            throw Kind.DISK.failed("cannot make a temporary directory for " + root, e);
        }
    }

    private static String prefix(Path root) {
        return DataFiles.staging(root).getFileName().toString();
    }

    /** Deletes the staging directories of earlier restores of a data directory. */
    static void deleteAbandoned(Path root) throws BackupException {
        try {
            deleteAbandoned(Disk.parent(root), prefix(root));
            deleteAbandoned(root, prefix(root));
        } catch (IOException e) {
            throw Kind.DISK.failed("cannot look for the temporary directories of " + root, e);
        }
    }

    private static void deleteAbandoned(Path directory, String prefix) throws IOException {
        if (!Files.isReadable(directory)) {
            return; // it may not exist yet, and the parent may belong to another user
        }
        for (Path path : Disk.list(directory)) {
            String name = path.getFileName().toString();
            if (name.startsWith(prefix) && name.substring(prefix.length()).matches("(\\.[0-9]+)?")) {
                TemporaryFiles.delete(path);
            }
        }
    }

    /**
     * Moves the directory to the parent if a rename is possible. Only an attempt shows that: a rename also fails
     * between two mounts of one file system.
     */
    private static Path moveIfPossible(Path inside, Path parent) {
        try {
            return Files.move(inside, parent.resolve(inside.getFileName()), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            return inside;
        }
    }

    Path path() {
        return path;
    }

    Path store() {
        return DataFiles.store(path);
    }

    /** Deletes the directory with whatever is left in it. */
    @Override
    public void close() {
        TemporaryFiles.delete(path);
    }
}

package io.trivet.statemachine;

import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.storage.ImmutableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The directory of the live database, and the sibling directories through which another database replaces it. Each step
 * is one rename, so after a crash at any moment {@link #recover} finds either the old or the new database, complete:
 *
 * <ol>
 *   <li>{@code X.staging} is being built, and may be discarded,
 *   <li>{@code X.incoming} is complete and on disk, and will become the live one,
 *   <li>{@code X.outgoing} was the live one.
 * </ol>
 *
 * The apply thread owns it. Methods throw {@link StoreException} when the file system fails.
 */
public final class StoreDirectory {

    private final Path live;
    private final Path staging;
    private final Path incoming;
    private final Path outgoing;

    StoreDirectory(Path live) {
        this.live = live.toAbsolutePath().normalize();
        this.staging = beside(".staging");
        this.incoming = beside(".incoming");
        this.outgoing = beside(".outgoing");
    }

    private Path beside(String suffix) {
        return live.resolveSibling(live.getFileName() + suffix);
    }

    Path live() {
        return live;
    }

    Path staging() {
        return staging;
    }

    /** Completes or rolls back what a crash interrupted. Afterwards at most the live directory is left. */
    void recover() {
        attempt("make the directory above " + live, () -> Files.createDirectories(Disk.parent(live)));
        unstage();
        if (exists(incoming)) {
            retire();
            promote();
        } else if (exists(outgoing) && !exists(live)) {
            attempt("bring back " + live, () -> Disk.rename(outgoing, live));
        }
        discard();
    }

    private static boolean exists(Path directory) {
        try {
            return Disk.exists(directory);
        } catch (IOException e) {
            throw new StoreException("cannot look for " + directory + ": " + Disk.reason(e), e);
        }
    }

    /**
     * Whether the live path holds a database, or anything else that must not be mistaken for a store that was never
     * created.
     */
    boolean isOccupied() {
        try {
            return Disk.exists(live)
                    && !(Files.isDirectory(live) && Disk.list(live).isEmpty());
        } catch (IOException e) {
            throw new StoreException("cannot look into " + live + ": " + e.getMessage(), e);
        }
    }

    /** Copies a checkpoint to the staging directory, without its manifest. */
    void stage(Path checkpoint) {
        attempt("copy " + checkpoint, () -> {
            Disk.deleteTree(staging);
            ImmutableFiles.copyDatabase(checkpoint, staging);
            Files.deleteIfExists(staging.resolve(CheckpointManifest.FILE_NAME));
        });
    }

    void unstage() {
        attempt("delete " + staging, () -> Disk.deleteTree(staging));
    }

    /** Syncs the staged database, and commits to making it the live one. */
    void commit() {
        attempt("keep " + staging, () -> {
            Disk.syncDirectory(staging);
            Disk.rename(staging, incoming);
        });
    }

    /** Moves the live directory out of the way, if there is one. It must not be open. */
    void retire() {
        attempt("move " + live, () -> {
            if (Disk.exists(live)) {
                Disk.deleteTree(outgoing);
                Disk.rename(live, outgoing);
            }
        });
    }

    void promote() {
        attempt("move " + incoming, () -> Disk.rename(incoming, live));
    }

    void discard() {
        attempt("delete " + outgoing, () -> Disk.deleteTree(outgoing));
    }

    /** A file system operation. */
    private interface Step {
        void run() throws IOException;
    }

    private static void attempt(String what, Step step) {
        try {
            step.run();
        } catch (IOException | UncheckedIOException e) {
            throw new StoreException("cannot " + what + ": " + e, e);
        }
    }

    /** A live directory, and those that a replacement may leave beside it. */
    public static List<Path> all(Path live) {
        StoreDirectory directory = new StoreDirectory(live);
        return List.of(live, directory.staging, directory.incoming, directory.outgoing);
    }
}

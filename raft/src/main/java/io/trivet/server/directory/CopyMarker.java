package io.trivet.server.directory;

import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Empty files in {@code raft/snapshot} that mark a replica as a copy: it came from another member's snapshot, or may
 * have under an earlier release, and no check has found it equal to the replicas of all voters since. If that member's
 * replica was wrong, so is this one, so their equal digests prove nothing. Stateless.
 */
public final class CopyMarker {

    private CopyMarker() {}

    /**
     * Creates a marker without syncing it. The caller must sync the directory.
     *
     * @param index the snapshot's index
     */
    public static void add(Path snapshots, long index) throws IOException {
        Disk.createFile(DataFiles.copyMarker(snapshots, index), StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                .close();
    }

    public static boolean exists(Path snapshots) throws IOException {
        return !DataFiles.copyMarkers(snapshots).isEmpty();
    }

    /** Deletes the markers up to an index at which all voters had this replica's digest. */
    public static void deleteUpTo(Path snapshots, long index) throws IOException {
        for (long marked : DataFiles.copyMarkers(snapshots)) {
            if (marked <= index) {
                Files.deleteIfExists(DataFiles.copyMarker(snapshots, marked));
            }
        }
    }
}

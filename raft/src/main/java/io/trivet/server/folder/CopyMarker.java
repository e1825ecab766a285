package io.trivet.server.folder;

import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Empty files in {@code raft/snapshot}, which say that this replica has come from the snapshot of another member, or may have under an
 * earlier release, and has not been found equal to those of all voters since.
 * If that member was wrong, so is this one, so their equal digests prove nothing. Stateless.
 */
public final class CopyMarker {

    private CopyMarker() {}

    /** @param index that of the snapshot. The caller syncs the directory with the snapshot's own name */
    public static void add(Path snapshots, long index) throws IOException {
        Disk.createFile(DataFiles.copyMarker(snapshots, index), StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                .close();
    }

    public static boolean exists(Path snapshots) throws IOException {
        return !DataFiles.copyMarkers(snapshots).isEmpty();
    }

    /** All voters had this replica's digest at an index. */
    public static void deleteUpTo(Path snapshots, long index) throws IOException {
        for (long marked : DataFiles.copyMarkers(snapshots)) {
            if (marked <= index) {
                Files.deleteIfExists(DataFiles.copyMarker(snapshots, marked));
            }
        }
    }
}

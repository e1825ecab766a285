package io.trivet.server.folder;

import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory with the parts of a leader's snapshot that have arrived so far. The node has acknowledged nothing in
 * it. Stateless.
 */
public final class DownloadFolder {
    private static final Logger LOG = LoggerFactory.getLogger(DownloadFolder.class);

    /** The free space that a node needs to open its store and its log. A download leaves at least this much free. */
    public static final long START_BYTES = 16 << 20;

    private DownloadFolder() {}

    /**
     * Deletes the directory if the disk is too full for the node to start. A crash may leave any of its files, which is
     * safe: each is used independently of the others.
     */
    static void deleteIfDiskIsFull(Path snapshots) throws IOException {
        Path folder = DataFiles.download(snapshots);
        if (Files.exists(folder) && (folder.toFile().getUsableSpace() < START_BYTES || lacksInodes(folder))) {
            LOG.warn(
                    "the disk is full: this node deletes what has arrived of the leader's snapshot, so that it can start");
            Disk.deleteTree(folder);
        }
    }

    private static boolean lacksInodes(Path folder) {
        try {
            return Inodes.of(folder).areExhausted();
        } catch (IOException e) {
            return false; // the running node logs why they cannot be counted
        }
    }
}

package io.trivet.server.directory;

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
public final class DownloadDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(DownloadDirectory.class);

    /** The free space that a node needs to open its store and its log. A download leaves at least this much free. */
    public static final long START_BYTES = 16 << 20;

    private DownloadDirectory() {}

    /**
     * Deletes the directory if the disk is too full for the node to start. A crash may leave any of its files, which is
     * safe: each is used independently of the others.
     */
    static void deleteIfDiskIsFull(Path snapshots) throws IOException {
        Path directory = DataFiles.download(snapshots);
        if (Files.exists(directory) && (directory.toFile().getUsableSpace() < START_BYTES || lacksInodes(directory))) {
            LOG.warn(
                    "the disk is full: this node deletes what has arrived of the leader's snapshot, so that it can start");
            Disk.deleteTree(directory);
        }
    }

    private static boolean lacksInodes(Path directory) {
        try {
            return Inodes.of(directory).areExhausted();
        } catch (IOException e) {
            return false; // the running node logs why they cannot be counted
        }
    }
}

package io.trivet.server.archive.bucket;

import io.trivet.server.text.Sizes;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** Keeps the archiver from filling a disk, which may be a node's. */
public final class FreeSpace {
    /** Twice the default of {@code limits.min_free_disk}, below which a node rejects writes. */
    private static final long RESERVE = 2L << 30;

    private FreeSpace() {}

    /**
     * Fails unless the reserve stays free after {@code bytes} more are written. On a small disk, the reserve is half of
     * its size.
     */
    public static void require(Path directory, long bytes) throws IOException {
        FileStore disk = Files.getFileStore(directory);
        long reserve = Math.min(RESERVE, disk.getTotalSpace() / 2);
        long free = disk.getUsableSpace();
        if (free - bytes < reserve) {
            throw new IOException("the disk of " + directory + " has " + Sizes.format(free) + " free, and "
                    + Sizes.format(reserve) + " must stay free after " + Sizes.format(bytes) + " more");
        }
    }
}

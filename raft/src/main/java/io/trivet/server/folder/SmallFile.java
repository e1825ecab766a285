package io.trivet.server.folder;

import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.disk.OsError;
import io.trivet.statemachine.disk.Shortage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the small files of a data directory. A shortage of memory or file descriptors is waited for, and never passes for a lost file. */
public final class SmallFile {
    private static final Logger LOG = LoggerFactory.getLogger(SmallFile.class);

    private SmallFile() {}

    /** Null when the file is missing. */
    static byte @Nullable [] read(Path file) throws IOException {
        try {
            return Shortage.outlast(() -> Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /**
     * Reads a file that a node can do without. Each restart would fail at the same bad sector, so such a file counts as lost.
     *
     * @return no bytes when the file is missing or unreadable
     * @throws IOException when a shortage does not pass
     */
    public static byte[] readOrEmpty(Path file) throws IOException {
        try {
            byte[] bytes = read(file);
            return bytes == null ? new byte[0] : bytes;
        } catch (IOException e) {
            if (OsError.SHORTAGE.caused(e)) {
                throw e;
            }
            LOG.warn("cannot read {}, so this node does without it: {}; check the disk", file, Disk.reason(e));
            return new byte[0];
        }
    }
}

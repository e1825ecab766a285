package io.trivet.server.backup;

import java.io.IOException;
import java.io.OutputStream;

/** Where a backup comes from. Its {@code toString} names it for the operator. */
public interface Source {
    /**
     * Writes a whole backup file. Blocks.
     *
     * @throws IOException only when the stream fails
     * @throws BackupException when the source fails, or stops early
     */
    void writeTo(OutputStream out) throws IOException, BackupException;

    /** The kind of failure to report if what was written is not a valid backup. */
    BackupException.Kind blame();
}

package io.trivet.server.backup;

import java.io.IOException;
import java.io.OutputStream;

/** Where a backup comes from. Its {@code toString} names that for the operator. */
public interface Source {
    /**
     * Writes a whole backup file. Blocks.
     *
     * @throws IOException only when the stream fails
     * @throws BackupException when the source does, or ends early
     */
    void writeTo(OutputStream out) throws IOException, BackupException;

    /** What has failed if the result turns out not to be a backup. */
    BackupException.Kind blame();
}

package io.trivet.server.backup;

import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes temporary files. A failure is only a warning, as it does not affect a backup or a restore. Stateless. */
final class TemporaryFiles {
    private static final Logger LOG = LoggerFactory.getLogger(TemporaryFiles.class);

    private TemporaryFiles() {}

    /** Deletes a file or a directory with its content, if it exists. */
    static void delete(Path path) {
        try {
            Disk.deleteTree(path);
        } catch (IOException e) {
            LOG.warn("{} is of no more use and could not be deleted: {}", path, Disk.reason(e));
        }
    }
}

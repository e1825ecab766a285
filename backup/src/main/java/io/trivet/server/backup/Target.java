package io.trivet.server.backup;

import io.trivet.statemachine.checkpoint.BackupFile;
import java.nio.file.Path;

/** Where a backup is saved. */
public interface Target {
    /**
     * A file that is complete, verified and on disk.
     *
     * @param wallMillis the clock of its store
     */
    record Saved(Path file, BackupFile backup, BackupIncarnation incarnation, long wallMillis) {
        Saved at(Path name) {
            return new Saved(name, backup, incarnation, wallMillis);
        }
    }

    /** Saves a backup. If that fails, existing files are unchanged and nothing is left beside them. */
    Saved save(Source source, Progress progress) throws BackupException;
}

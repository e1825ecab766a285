package io.trivet.server.backup;

import io.trivet.server.failure.ExitCode;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A backup could not be made, verified or restored. The message is all that the operator sees. */
public final class BackupException extends Exception {

    /** The cause, which determines the exit code. */
    public enum Kind {
        /** The command would overwrite something. */
        IN_THE_WAY(ExitCode.CONFIGURATION),
        /** The command lacks a choice that only the operator can make. */
        UNDECIDED(ExitCode.CONFIGURATION),
        /** The file is corrupt, of a newer format, or not a backup at all. */
        NOT_A_BACKUP(ExitCode.BACKUP),
        /** The disk is full or has failed, or a permission is missing. */
        DISK(ExitCode.STORAGE),
        /** The running node that was asked for the backup has failed. */
        NODE(ExitCode.CLUSTER),
        /** The data directory of a stopped node cannot be used. */
        DATA_DIRECTORY(ExitCode.DATA_DIRECTORY);

        private final ExitCode exitCode;

        Kind(ExitCode exitCode) {
            this.exitCode = exitCode;
        }

        BackupException because(String message) {
            return because(message, null);
        }

        BackupException because(String message, @Nullable Throwable cause) {
            return new BackupException(this, message, cause);
        }

        /** Creates an exception with the message of its cause. */
        BackupException because(Exception cause) {
            return because(String.valueOf(cause.getMessage()), cause);
        }

        /** Creates an exception whose message is what has failed, a colon, and the cause's reason. */
        BackupException failed(String what, Exception cause) {
            return because(
                    what + ": " + (cause instanceof IOException io ? Disk.reason(io) : cause.getMessage()), cause);
        }
    }

    private final Kind kind;

    private BackupException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }

    public ExitCode exitCode() {
        return kind.exitCode;
    }
}

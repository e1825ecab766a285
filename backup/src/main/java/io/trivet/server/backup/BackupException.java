package io.trivet.server.backup;

import io.trivet.server.failure.ExitCode;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A backup could not be made, verified or restored. The message is all that the operator sees. */
public final class BackupException extends Exception {

    /** The cause. */
    public enum Kind {
        /** The command would overwrite something. */
        IN_THE_WAY(ExitCode.CONFIGURATION),
        /** The file is damaged, of a newer format, or no backup at all. */
        NOT_A_BACKUP(ExitCode.BACKUP),
        /** The disk: there is no space or no permission, or it has failed. */
        DISK(ExitCode.STORAGE),
        /** The running node that the backup comes from. */
        NODE(ExitCode.CLUSTER),
        /** The data folder of a stopped node. */
        DATA_FOLDER(ExitCode.DATA_FOLDER);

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

        /** With the message of the cause. */
        BackupException because(Exception cause) {
            return because(String.valueOf(cause.getMessage()), cause);
        }

        /** Says what has failed, and after a colon the reason that the cause gives. */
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

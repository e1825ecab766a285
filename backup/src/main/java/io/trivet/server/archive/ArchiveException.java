package io.trivet.server.archive;

import io.trivet.server.archive.bucket.BucketException;
import io.trivet.server.failure.ExitCode;
import org.jspecify.annotations.Nullable;

/** An archive command cannot continue. The message is all that the operator sees. */
public final class ArchiveException extends Exception {
    private final ExitCode exitCode;

    public ArchiveException(ExitCode exitCode, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.exitCode = exitCode;
    }

    public ArchiveException(ExitCode exitCode, String message) {
        this(exitCode, message, null);
    }

    public ArchiveException(BucketException cause) {
        this(exitCode(cause.kind()), String.valueOf(cause.getMessage()), cause);
    }

    public static ExitCode exitCode(BucketException.Kind kind) {
        return switch (kind) {
            case MISSING -> ExitCode.BACKUP;
            case REFUSED -> ExitCode.CONFIGURATION;
            case UNAVAILABLE -> ExitCode.STORAGE;
        };
    }

    public ExitCode exitCode() {
        return exitCode;
    }
}

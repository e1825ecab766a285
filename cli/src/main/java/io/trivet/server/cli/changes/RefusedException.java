package io.trivet.server.cli.changes;

import io.trivet.server.failure.ExitCode;

/** A command cannot do what it is asked, and has written nothing. The message says what to do. */
final class RefusedException extends RuntimeException {
    private final ExitCode exitCode;

    RefusedException(ExitCode exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    ExitCode exitCode() {
        return exitCode;
    }
}

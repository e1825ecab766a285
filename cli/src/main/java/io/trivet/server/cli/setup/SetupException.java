package io.trivet.server.cli.setup;

/** The arguments are invalid, or do not fit the files of an earlier run. Nothing was written. */
final class SetupException extends Exception {
    SetupException(String message) {
        super(message);
    }
}

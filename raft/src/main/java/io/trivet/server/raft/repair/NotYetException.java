package io.trivet.server.raft.repair;

/**
 * A repair cannot continue with what the members have now. The message says what it waits for, as a phrase to follow
 * "waits".
 */
public final class NotYetException extends Exception {
    private static final long serialVersionUID = 1;

    NotYetException(String message) {
        super(message, null, false, false);
    }
}

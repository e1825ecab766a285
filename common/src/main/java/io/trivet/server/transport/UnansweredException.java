package io.trivet.server.transport;

/** A message was sent, or perhaps was, and it will not be answered. */
public final class UnansweredException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UnansweredException(String message) {
        super(message, null, false, false);
    }
}

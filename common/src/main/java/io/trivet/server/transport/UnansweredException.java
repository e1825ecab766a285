package io.trivet.server.transport;

/** A message was sent, or perhaps was, and it will not be answered. */
public final class UnansweredException extends RuntimeException {
    UnansweredException(String message) {
        super(message, null, false, false);
    }
}

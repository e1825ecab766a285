package io.trivet.server.transport;

/** A message was certainly not sent. */
public final class UnsentException extends RuntimeException {
    UnsentException(String message) {
        super(message, null, false, false);
    }
}

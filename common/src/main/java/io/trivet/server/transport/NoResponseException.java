package io.trivet.server.transport;

/** A request was sent, or may have been, and no response will be delivered. */
public final class NoResponseException extends RuntimeException {
    NoResponseException(String message) {
        super(message, null, false, false);
    }
}

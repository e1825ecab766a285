package io.trivet.server.folder;

/** This node has less than it once acknowledged. The message says how that is known. */
public final class ForgottenException extends RuntimeException {
    public ForgottenException(String message) {
        super(message, null, false, false);
    }
}

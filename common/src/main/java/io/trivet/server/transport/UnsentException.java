package io.trivet.server.transport;

/** A message was certainly not sent. */
public sealed class UnsentException extends RuntimeException permits WrongPeerException, OldPeerException {
    UnsentException(String message) {
        super(message, null, false, false);
    }
}

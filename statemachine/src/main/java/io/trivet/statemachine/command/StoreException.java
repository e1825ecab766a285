package io.trivet.statemachine.command;

import org.jspecify.annotations.Nullable;

/**
 * The store cannot continue: storage failed, or holds or was given bytes that it cannot read. The replica must halt;
 * skipping or guessing would make replicas diverge. The message is one sentence for an operator.
 */
public sealed class StoreException extends RuntimeException permits CorruptException, NewerFormatException {
    public StoreException(String message) {
        super(message);
    }

    public StoreException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}

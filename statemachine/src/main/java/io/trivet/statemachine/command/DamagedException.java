package io.trivet.statemachine.command;

import org.jspecify.annotations.Nullable;

/** A file was read, and is not what was written: a checksum or a digest differs. Reading it again does not help. */
public final class DamagedException extends StoreException {

    public DamagedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}

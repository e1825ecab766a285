package io.trivet.statemachine.command;

import org.jspecify.annotations.Nullable;

/**
 * Stored data is corrupt: what was read is not what was written, as when a checksum or a digest differs. A retry does
 * not help.
 */
public final class CorruptException extends StoreException {

    public CorruptException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}

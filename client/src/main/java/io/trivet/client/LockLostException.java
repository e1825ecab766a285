package io.trivet.client;

import io.trivet.client.http.CallResult;
import org.jspecify.annotations.Nullable;

/**
 * A lock is no longer held, and another client may have it. It is thrown by {@link Lock#runWhileHeld}, and by a write with
 * {@link WriteOptions#whileHeld}.
 *
 * <pre>{@code
 * try {
 *     client.lock("jobs/report").runWhileHeld(lock -> report(lock));
 * } catch (LockLostException e) {
 *     log.warn("the report is left to others", e);
 * }
 * }</pre>
 */
public final class LockLostException extends TrivetException {
    /** Creates an exception with the code {@code lock_lost}. */
    public LockLostException(String message) {
        this(message, null);
    }

    /** Creates an exception with the code {@code lock_lost}, and what the interrupted task has thrown. */
    public LockLostException(String message, @Nullable Throwable cause) {
        super(message, 0, "lock_lost", cause);
    }

    LockLostException(CallResult response) {
        super(response, "");
    }
}

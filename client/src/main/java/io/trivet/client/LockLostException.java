package io.trivet.client;

import io.trivet.client.http.Answer;
import org.jspecify.annotations.Nullable;

/**
 * A lock is not held any more: {@link Lock#runWhileHeld} was interrupted, or a write {@linkplain WriteOptions#whileHeld under the lock}
 * refused. Another client may have it.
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
    LockLostException(Answer answer) {
        super(answer);
    }

    /** @param cause what the loss has led to */
    LockLostException(String key, @Nullable Throwable cause) {
        super("the lock " + key + " is no longer held", 0, "lock_lost", cause);
    }
}

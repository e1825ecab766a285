package io.trivet.client;

import io.trivet.client.http.CallResult;
import org.jspecify.annotations.Nullable;

/**
 * A write may have been applied, or may still be, at most once. No response arrived before the timeout or an interrupt. To learn the
 * outcome, retry with the same {@linkplain WriteOptions#idempotencyKey idempotency key}. The first attempt must have had that key too:
 *
 * <pre>{@code
 * Consumer<WriteOptions> once = o -> o.idempotencyKey("order-17");
 * try {
 *     client.transact(order, once);
 * } catch (OutcomeUnknownException e) {
 *     client.transact(order, once); // perhaps by another process
 * }
 * }</pre>
 */
public sealed class OutcomeUnknownException extends TrivetException permits ResponseEvictedException {
    /** Creates an exception without a status or code. */
    public OutcomeUnknownException(String message) {
        super(message);
    }

    /** Creates an exception with a cause, and without a status or code. */
    public OutcomeUnknownException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    OutcomeUnknownException(CallResult response) {
        this(response, "it may have been done, or may still be: ");
    }

    OutcomeUnknownException(CallResult response, String prefix) {
        super(response, prefix);
    }
}

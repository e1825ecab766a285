package io.trivet.server.concurrent;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * The total time that a request may take if it waits in a queue.
 *
 * @param time at least the request's timeout
 * @param hasLeft whether its client has left, in which case only the request's timeout applies. Called on any thread
 */
public record QueueTimeout(Duration time, BooleanSupplier hasLeft) {
    /** A queue timeout for a caller that never leaves. */
    public static QueueTimeout of(Duration time) {
        return new QueueTimeout(time, () -> false);
    }
}

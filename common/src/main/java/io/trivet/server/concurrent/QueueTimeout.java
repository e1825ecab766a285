package io.trivet.server.concurrent;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * How long a request may take in all if it waits its turn in a queue.
 *
 * @param time at least the request's timeout
 * @param hasLeft whether its client has left; then only that timeout applies. Called on any thread
 */
public record QueueTimeout(Duration time, BooleanSupplier hasLeft) {
    /** For a caller that does not leave. */
    public static QueueTimeout of(Duration time) {
        return new QueueTimeout(time, () -> false);
    }
}

package io.trivet.bench.load.generator;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * What the clients of one run share. Used only by the event loop thread.
 *
 * @param strict whether a failed call fails the run
 * @param start when the run began, from {@link System#nanoTime}
 * @param result completes when the last client is done, or when the run fails
 */
record Run(
        Work work,
        Schedule schedule,
        Recorder recorder,
        boolean strict,
        long start,
        CompletableFuture<LoadResult> result) {

    /** Longer than a server takes to report a timeout of its own. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    /** A strict run waits longer, since one timeout fails it. */
    private static final Duration STRICT_CALL_TIMEOUT = Duration.ofMinutes(2);

    /** Returns the nanoseconds since the run began. */
    long now() {
        return System.nanoTime() - start;
    }

    Duration callTimeout() {
        return strict ? STRICT_CALL_TIMEOUT : CALL_TIMEOUT;
    }

    void failed(String code) {
        recorder.failed(code);
        if (strict) {
            result.completeExceptionally(new IllegalStateException("a call failed: " + code));
        }
    }
}

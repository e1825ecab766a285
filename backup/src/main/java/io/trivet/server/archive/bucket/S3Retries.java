package io.trivet.server.archive.bucket;

import io.trivet.server.archive.bucket.BucketException.Kind;
import io.trivet.server.archive.bucket.S3Failures.Action;
import java.io.IOException;
import java.time.Duration;
import org.apache.commons.io.function.IOSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retries reads during an outage. The SDK's quick retries correct a skewed clock, but stop when its token bucket is
 * empty, and do not cover a download's body. Thread-safe.
 */
final class S3Retries {
    private static final Logger LOG = LoggerFactory.getLogger(S3Retries.class);
    private static final long MAX_PAUSE_MILLIS = 5_000;

    private final S3Failures failures;
    private final Duration maxOutage;

    /**
     * Retries start only after the server has responded once. Before that, a failure more likely means a wrong
     * endpoint.
     */
    private volatile boolean hasResponded;

    S3Retries(S3Failures failures, Duration maxOutage) {
        this.failures = failures;
        this.maxOutage = maxOutage;
    }

    <T> T call(Action action, String name, IOSupplier<T> call) throws BucketException {
        long deadline = System.nanoTime() + maxOutage.toNanos();
        for (long pauseMillis = 0; ; pauseMillis = Math.min(2 * pauseMillis + 100, MAX_PAUSE_MILLIS)) {
            try {
                Thread.sleep(pauseMillis);
                T result = call.get();
                hasResponded = true;
                return result;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw failures.of(action, name, e);
            } catch (IOException
                    | RuntimeException e) { // the SDK throws several types for a response that it cannot parse
                if (failures.isFromServer(e)) {
                    hasResponded = true;
                }
                BucketException failure = failures.of(action, name, e);
                boolean isTransient = hasResponded && failure.kind() == Kind.UNAVAILABLE;
                if (!isTransient || failures.isStopped() || System.nanoTime() - deadline >= 0) {
                    throw failure;
                } else if (pauseMillis == 0) {
                    LOG.warn("{}; retrying for up to {} s", failure.getMessage(), maxOutage.toSeconds());
                }
            }
        }
    }
}

package io.trivet.bench.load.generator;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Waits for work that runs on another thread. */
public final class Futures {

    private Futures() {}

    /**
     * Returns the future's result, or throws the unchecked exception that it has failed with.
     *
     * @param what names the result in the message of a timeout
     */
    public static <T> T await(CompletableFuture<T> future, Duration timeout, String what) {
        try {
            return future.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException("not within " + timeout.toSeconds() + " s: " + what, e);
        }
    }
}

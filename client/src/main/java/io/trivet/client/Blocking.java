package io.trivet.client;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Waits for the client's futures on the program's thread. An interrupted thread stays interrupted. */
final class Blocking {
    private Blocking() {}

    /** Waits for a call that changes nothing. An interrupt cancels it. */
    static <T> T read(CompletableFuture<T> call) {
        return await(call, e -> new TrivetException("interrupted before the response came", e));
    }

    /** Waits for a call that may change something. An interrupt cancels it. */
    static <T> T write(CompletableFuture<T> call) {
        return await(
                call,
                e -> new OutcomeUnknownException("interrupted before the response came; it may have been done", e));
    }

    private static <T> T await(CompletableFuture<T> call, Function<InterruptedException, TrivetException> interrupted) {
        try {
            return call.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            if (call.cancel(false)) {
                throw interrupted.apply(e);
            }
            return await(call, interrupted); // it has just completed, perhaps with a lock that must be released
        } catch (ExecutionException e) {
            throw failure(e);
        }
    }

    /** Gives the exception the stack trace of the calling thread. */
    private static RuntimeException failure(ExecutionException e) {
        Throwable cause = Objects.requireNonNull(e.getCause());
        if (cause instanceof TrivetException exception) {
            exception.fillInStackTrace();
            return exception;
        }
        return new IllegalStateException(cause);
    }

    /**
     * Waits for the work of a {@code close()}, even on an interrupted thread. The work continues in the background
     * after a failure or the timeout.
     */
    static void close(Future<?> work, Duration timeout) {
        long end = System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
        boolean wasInterrupted = false;
        try {
            while (true) {
                try {
                    work.get(end - System.nanoTime(), TimeUnit.NANOSECONDS);
                    return;
                } catch (InterruptedException e) {
                    wasInterrupted = true;
                } catch (ExecutionException | TimeoutException e) {
                    return;
                }
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}

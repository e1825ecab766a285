package io.trivet.client.http.wire;

import java.util.concurrent.CompletionException;

/** Finds the cause of a future's failure. */
public final class Failures {
    private Failures() {}

    /** Removes the {@link CompletionException} that a dependent stage adds. */
    public static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}

package io.trivet.torture.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Runs work whose failure no caller can handle. An I/O error becomes an {@link UncheckedIOException}. An interrupt
 * becomes an {@link IllegalStateException}, and the thread stays interrupted.
 */
public final class Unchecked {

    /** Work that has a result. */
    public interface Query<T> {
        T get() throws IOException, InterruptedException;
    }

    /** Work that has no result. */
    public interface Action {
        void run() throws IOException, InterruptedException;
    }

    private Unchecked() {}

    public static <T> T get(Query<T> query) {
        try {
            return query.get();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting", e);
        }
    }

    public static void run(Action action) {
        get(() -> {
            action.run();
            return true;
        });
    }
}

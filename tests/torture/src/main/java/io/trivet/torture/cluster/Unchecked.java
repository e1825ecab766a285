package io.trivet.torture.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;

/** Work on files whose failure no caller can mend. It throws {@link UncheckedIOException}. */
public final class Unchecked {

    /** Work that has a result. */
    public interface Query<T> {
        T get() throws IOException;
    }

    /** Work that has none. */
    public interface Action {
        void run() throws IOException;
    }

    private Unchecked() {}

    public static <T> T get(Query<T> query) {
        try {
            return query.get();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static void run(Action action) {
        try {
            action.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

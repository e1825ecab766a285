package io.trivet.statemachine.disk;

import java.io.IOException;
import java.time.Duration;

/**
 * Retries a read while memory or file descriptors are short ({@link OsError#SHORTAGE}). Stateless; blocks the calling
 * thread.
 */
public final class Shortage {
    /** After this long, a shortage is considered permanent. */
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration PAUSE = Duration.ofMillis(50);

    /** A read without side effects, which is safe to retry. */
    @FunctionalInterface
    public interface Reading<T> {
        T run() throws IOException;
    }

    private Shortage() {}

    /** Runs a read with retries. Rethrows a shortage after 30 s or an interrupt, and any other error immediately. */
    public static <T> T retry(Reading<T> reading) throws IOException {
        return retry(reading, PAUSE);
    }

    static <T> T retry(Reading<T> reading, Duration pause) throws IOException {
        for (long left = RETRY_TIMEOUT.dividedBy(PAUSE); ; left--) {
            try {
                return reading.run();
            } catch (IOException | RuntimeException e) {
                if (!OsError.SHORTAGE.caused(e) || left == 0 || !sleep(pause)) {
                    throw e;
                }
            }
        }
    }

    private static boolean sleep(Duration pause) {
        try {
            Thread.sleep(pause.toMillis());
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}

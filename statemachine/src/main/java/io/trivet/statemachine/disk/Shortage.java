package io.trivet.statemachine.disk;

import java.io.IOException;
import java.time.Duration;

/** Repeats a read while memory or file descriptors are short ({@link OsError#SHORTAGE}). Stateless; blocks the calling thread. */
public final class Shortage {
    /** After so long, a shortage is taken to stay. */
    private static final Duration LONGEST = Duration.ofSeconds(30);

    private static final Duration PAUSE = Duration.ofMillis(50);

    /** Changes nothing, so it may be repeated. */
    @FunctionalInterface
    public interface Reading<T> {
        T run() throws IOException;
    }

    private Shortage() {}

    /** Throws what the read has thrown last: at once for any other error, and for a shortage after 30 s or an interrupt. */
    public static <T> T outlast(Reading<T> reading) throws IOException {
        return outlast(reading, PAUSE);
    }

    static <T> T outlast(Reading<T> reading, Duration pause) throws IOException {
        for (long left = LONGEST.dividedBy(PAUSE); ; left--) {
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

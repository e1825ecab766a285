package io.trivet.server.cli.options;

import java.time.Duration;

/** How long a command goes on asking. */
public final class Patience {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final long end;

    public Patience(Duration time) {
        end = System.nanoTime() + time.toNanos();
    }

    /** Pauses before the next question; returns false, at once, when the time is over. */
    public boolean pause() throws InterruptedException {
        if (System.nanoTime() - end >= 0) {
            return false;
        }
        Thread.sleep(POLL_INTERVAL.toMillis());
        return true;
    }
}

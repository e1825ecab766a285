package io.trivet.server.cli.options;

import java.time.Duration;

/** The timeout of a polling loop. */
public final class PollTimeout {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final long deadline;

    public PollTimeout(Duration time) {
        deadline = System.nanoTime() + time.toNanos();
    }

    /** Sleeps until the next poll. Returns false immediately if the timeout has passed. */
    public boolean pause() throws InterruptedException {
        return pause(POLL_INTERVAL);
    }

    /** Like {@link #pause()}, for a loop with its own interval. */
    public boolean pause(Duration interval) throws InterruptedException {
        if (hasPassed()) {
            return false;
        }
        Thread.sleep(interval.toMillis());
        return true;
    }

    public boolean hasPassed() {
        return System.nanoTime() - deadline >= 0;
    }
}

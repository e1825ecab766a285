package io.trivet.torture.cluster;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A signal that Java cannot send. */
public enum Signal {
    /** Freezes a process: it keeps its connections and its memory, and does nothing. */
    STOP,
    /** Lets a frozen process continue. */
    CONT;

    private static final Duration LIMIT = Duration.ofSeconds(20);

    /**
     * Sends the signal.
     *
     * @throws IllegalStateException when it cannot be sent
     */
    public void send(long pid) {
        Process kill = Unchecked.get(new ProcessBuilder("kill", "-" + name(), Long.toString(pid))::start);
        if (!Unchecked.get(() -> kill.waitFor(LIMIT.toMillis(), TimeUnit.MILLISECONDS)) || kill.exitValue() != 0) {
            throw new IllegalStateException("kill -" + name() + " " + pid + " failed");
        }
    }
}

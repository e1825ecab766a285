package io.trivet.torture.cluster;

import io.trivet.testing.Poll;
import java.nio.charset.StandardCharsets;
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
     * Sends the signal, and waits for {@link #STOP} to take effect: on a busy machine a process may still respond for 100 ms.
     *
     * @throws IllegalStateException when it cannot be sent
     */
    public void send(long pid) {
        Process kill = Unchecked.get(new ProcessBuilder("kill", "-" + name(), Long.toString(pid))::start);
        if (!Unchecked.get(() -> kill.waitFor(LIMIT.toMillis(), TimeUnit.MILLISECONDS)) || kill.exitValue() != 0) {
            throw new IllegalStateException("kill -" + name() + " " + pid + " failed");
        } else if (this == STOP) {
            Poll.until("the process " + pid + " has stopped", LIMIT, () -> !isRunning(pid));
        }
    }

    /** Whether a process is neither stopped nor has exited. */
    private static boolean isRunning(long pid) {
        Process ps = Unchecked.get(new ProcessBuilder("ps", "-o", "state=", "-p", Long.toString(pid))::start);
        String state = new String(Unchecked.get(ps.getInputStream()::readAllBytes), StandardCharsets.US_ASCII);
        return !state.strip().matches("([TtZ].*)?");
    }
}

package io.trivet.server.raft.election;

import io.trivet.server.concurrent.Scheduler;
import java.util.function.LongSupplier;

/**
 * Notices that no leader has sent anything for an election timeout, in which this node was listening. It counts the time in
 * steps, on the thread that reads the leader's messages, and a step that ends late counts only as long as it was meant to be.
 * So a pause of the process or of that thread counts as one step at most, and the messages that it has left unread are read
 * before the next.
 */
final class SilenceTimer {
    /** As many as the leader sends heartbeats in a timeout. */
    private static final int STEPS = 10;

    private final long timeout;
    private final Scheduler scheduler;
    private final EarlyElection.Timer reader;
    private final LongSupplier lastContactAt;
    private final Runnable timedOut;

    /**
     * @param timeout in nanoseconds
     * @param reader the thread that reads the leader's messages
     * @param lastContactAt by {@link Scheduler#nanoTime}
     * @param timedOut runs on that thread after each timeout, for as long as the silence lasts; must not block
     */
    SilenceTimer(
            long timeout,
            Scheduler scheduler,
            EarlyElection.Timer reader,
            LongSupplier lastContactAt,
            Runnable timedOut) {
        this.timeout = timeout;
        this.scheduler = scheduler;
        this.reader = reader;
        this.lastContactAt = lastContactAt;
        this.timedOut = timedOut;
    }

    void start() {
        step(0);
    }

    private void step(long silence) {
        long step = Math.min(timeout / STEPS, timeout - silence);
        reader.after(step, () -> check(silence + step));
    }

    private void check(long counted) {
        long silence = Math.min(counted, scheduler.nanoTime() - lastContactAt.getAsLong());
        if (silence < timeout) {
            step(silence);
        } else {
            step(0);
            timedOut.run();
        }
    }
}

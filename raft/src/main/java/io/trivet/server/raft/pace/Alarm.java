package io.trivet.server.raft.pace;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Wakes an owner that waits for a time. Asking again sets no second timer, so the owner may ask for each call that it
 * queues. The owner's lock guards it.
 */
public final class Alarm {
    private final Scheduler clock;
    private final TimerThread timer;
    private final Runnable wake;

    /** The times of the timers that are set, earliest first. */
    private final Deque<Long> times = new ArrayDeque<>();

    /** @param wake runs on the timer's thread, and asks again if the owner still waits */
    public Alarm(Scheduler clock, TimerThread timer, Runnable wake) {
        this.clock = clock;
        this.timer = timer;
        this.wake = wake;
    }

    /** Whether a time has come. If not, the owner is woken then at the latest. */
    public boolean hasCome(long nanoTime) {
        long now = clock.nanoTime();
        if (nanoTime - now <= 0) {
            return true;
        }
        while (!times.isEmpty() && times.getFirst() - now <= 0) {
            times.removeFirst();
        }
        if (times.isEmpty() || nanoTime - times.getFirst() < 0) {
            times.addFirst(nanoTime);
            timer.after(nanoTime - now, wake);
        }
        return false;
    }
}

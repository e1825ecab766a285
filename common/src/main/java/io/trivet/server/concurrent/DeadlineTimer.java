package io.trivet.server.concurrent;

import java.time.Duration;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks up to 20 ms after they are due. Designed for deadlines, nearly all of which are cancelled before they
 * pass: adding or cancelling one takes no lock, and hardly ever wakes the thread.
 *
 * <p>Threads put new timeouts into a queue. The timer's thread moves those that are not cancelled to its heap: every 10
 * ms while there are many, and less often on an idle node. Those that are cancelled later stay in the heap, without
 * their task, until its size has doubled.
 *
 * <p>A {@code ScheduledExecutorService} would take a lock for each deadline. A timer wheel takes none, but wakes 100 times a second
 * even when nothing waits, which costs an idle node 0.5 % of a core.
 */
final class DeadlineTimer {
    private static final Logger LOG = LoggerFactory.getLogger(DeadlineTimer.class);
    private static final long TICK = Duration.ofMillis(10).toNanos();

    /**
     * The tick of an idle node. It is shorter than the timeout of a heartbeat, of which a leader sends about twenty a
     * second.
     */
    private static final long IDLE_TICK = Duration.ofMillis(400).toNanos();

    /** With at most this many new timeouts in a tick, the queue may be drained less often. */
    private static final int FEW = 16;

    private static final int MIN_PURGED = 1_024;

    /** A task and its due time. The task is cleared once it was cancelled or has run. */
    static final class Timeout extends AtomicReference<Runnable> implements Scheduler.Timeout, Comparable<Timeout> {
        private final long nanoTime;

        private Timeout(long nanoTime, Runnable task) {
            super(task);
            this.nanoTime = nanoTime;
        }

        @Override
        public void cancel() {
            set(null);
        }

        private boolean isCancelled() {
            return get() == null;
        }

        @Override
        public int compareTo(Timeout other) {
            return Long.signum(nanoTime - other.nanoTime);
        }
    }

    private final Queue<Timeout> added = new ConcurrentLinkedQueue<>();
    private volatile long nextLook = System.nanoTime();
    private final Thread thread;

    // Confined to the timer's thread.
    private final PriorityQueue<Timeout> waiting = new PriorityQueue<>();
    private int purgeAt = MIN_PURGED;

    /** @param name the name of its thread */
    DeadlineTimer(String name) {
        thread = Threads.named(name).newThread(this::run);
    }

    DeadlineTimer start() {
        thread.start();
        return this;
    }

    /** @param task runs on the timer's thread, and must not block */
    Timeout add(long nanoTime, Runnable task) {
        Timeout timeout = new Timeout(nanoTime, task);
        added.add(timeout);
        if (nextLook - nanoTime > TICK) {
            LockSupport.unpark(thread);
        }
        return timeout;
    }

    private void run() {
        while (true) {
            long now = System.nanoTime();
            long pause = look(now);
            nextLook = now + pause;
            // A timeout that was added just now may not have woken the thread.
            LockSupport.parkNanos(this, added.isEmpty() ? pause : TICK);
        }
    }

    /** Runs the tasks that are due. Returns the nanoseconds until the next check. Called by the timer's thread. */
    long look(long now) {
        int moved = 0;
        boolean isShort = false;
        for (Timeout next = added.poll(); next != null; next = added.poll()) {
            moved++;
            isShort |= next.nanoTime - now < IDLE_TICK;
            if (!next.isCancelled()) {
                waiting.add(next);
            }
        }
        if (waiting.size() >= purgeAt) {
            waiting.removeIf(Timeout::isCancelled);
            purgeAt = Math.max(MIN_PURGED, 2 * waiting.size());
        }
        Timeout first = waiting.peek();
        while (first != null && (first.isCancelled() || first.nanoTime - now <= 0)) {
            waiting.remove();
            run(first);
            first = waiting.peek();
        }
        long longest = moved > FEW || isShort ? TICK : IDLE_TICK; // or each short one would wake the thread
        return first == null ? longest : Math.max(TICK, Math.min(longest, first.nanoTime - now));
    }

    /** How many timeouts the heap has. */
    int size() {
        return waiting.size();
    }

    private static void run(Timeout due) {
        Runnable task = due.getAndSet(null);
        if (task == null) {
            return;
        }
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            LOG.error("a deadline's task failed", e);
        }
    }
}

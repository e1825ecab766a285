package io.trivet.server.raft.jraft;

import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;
import io.trivet.server.concurrent.Threads;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A timer that does not mistake this node's own stall for the silence of others. If the process got no CPU time for a
 * while, the timer is due at once when it resumes, perhaps before other threads have read what has arrived meanwhile.
 * So a task that is late waits for as long again, up to half a second. (etcd counts ticks instead of time, and a
 * process that does not run counts none.)
 *
 * <p>JRaft makes these timers for all nodes of a process alike, so each has its own thread, and does not use a node's
 * scheduler.
 */
final class ElectionTimer implements Timer {
    private static final Logger LOG = LoggerFactory.getLogger("io.trivet.server.raft.election.ElectionTimer");
    private static final long LATE = Duration.ofMillis(50).toNanos();
    private static final long LONGEST_PAUSE = Duration.ofMillis(500).toNanos();

    private final ScheduledThreadPoolExecutor thread;
    private final BooleanSupplier isHeld;

    /**
     * @param name the name of the timer's thread
     * @param started the thread waits for it before its first task
     * @param isHeld a task that is due while it is true waits for its delay again
     */
    ElectionTimer(String name, CompletableFuture<?> started, BooleanSupplier isHeld) {
        this.isHeld = isHeld;
        thread = new ScheduledThreadPoolExecutor(1, Threads.named(name)) {
            @Override
            protected void beforeExecute(Thread current, Runnable task) {
                started.join();
                pauseIfLate(-((Delayed) task).getDelay(TimeUnit.NANOSECONDS));
            }
        };
        thread.setRemoveOnCancelPolicy(true);
    }

    private static void pauseIfLate(long nanos) {
        if (nanos > LATE) {
            try {
                TimeUnit.NANOSECONDS.sleep(Math.min(nanos, LONGEST_PAUSE));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
        Scheduled timeout = new Scheduled(task);
        timeout.future.complete(thread.scheduleWithFixedDelay(timeout, delay, Math.max(1, delay), unit));
        return timeout;
    }

    /** Does not interrupt the task that runs, as that would close files that JRaft still uses. */
    @Override
    public Set<Timeout> stop() {
        thread.shutdown();
        return Set.of();
    }

    private final class Scheduled implements Timeout, Runnable {
        private final TimerTask task;
        private final CompletableFuture<ScheduledFuture<?>> future = new CompletableFuture<>();
        private volatile boolean isExpired;

        Scheduled(TimerTask task) {
            this.task = task;
        }

        @Override
        public void run() {
            try {
                if (!isHeld.getAsBoolean() && cancel()) {
                    isExpired = true;
                    task.run(this);
                }
            } catch (Exception e) {
                LOG.error("an election's timer failed", e);
            }
        }

        @Override
        public boolean cancel() {
            return future.join().cancel(false);
        }

        @Override
        public boolean isCancelled() {
            return future.join().isCancelled() && !isExpired;
        }

        @Override
        public boolean isExpired() {
            return isExpired;
        }

        @Override
        public Timer timer() {
            return ElectionTimer.this;
        }

        @Override
        public TimerTask task() {
            return task;
        }
    }
}

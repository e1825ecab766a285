package io.trivet.server.archive.run;

import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats a step on a thread of its own. After a failure it backs off, and warns once a minute. */
final class Loop {
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
    private static final Duration FIRST_BACKOFF = Duration.ofMillis(250);
    private static final Duration WARN_EVERY = Duration.ofMinutes(1);

    /** Some work, which may be repeated after it has failed. */
    @FunctionalInterface
    interface Step {
        /** Returns the pause before the next step. */
        Duration run() throws IOException;
    }

    private final String task;
    private final Step step;
    private final Duration longestBackoff;
    private final CountDownLatch stop = new CountDownLatch(1);
    private final Thread thread;

    /**
     * @param task continues "cannot …"
     * @param crash receives a failure that no step expects, which ends the loop
     */
    Loop(String task, Step step, Duration longestBackoff, CompletableFuture<?> crash) {
        this.task = task;
        this.step = step;
        this.longestBackoff = longestBackoff;
        this.thread = new Thread(this::run, "trivet-archive: " + task);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((ended, failure) -> crash.completeExceptionally(failure));
    }

    void start() {
        thread.start();
    }

    /** Has no further step begin, and returns whether the current one has ended in time. */
    boolean stop(Duration timeout) throws InterruptedException {
        stop.countDown();
        TimeUnit.NANOSECONDS.timedJoin(thread, timeout.toNanos());
        return !thread.isAlive();
    }

    private void run() {
        Duration pause = Duration.ZERO;
        int failures = 0;
        long warned = 0;
        while (!isStoppedWithin(pause)) {
            try {
                pause = step.run();
                if (failures > 0) {
                    LOG.info("can {} again", task);
                }
                failures = 0;
            } catch (IOException e) {
                if (stop.getCount() > 0 && (failures == 0 || Clocks.SYSTEM.hasPassed(WARN_EVERY, warned))) {
                    LOG.warn("cannot {}, and will try again: {}", task, reason(e));
                    warned = System.nanoTime();
                }
                Duration doubled = failures++ == 0 ? FIRST_BACKOFF : pause.multipliedBy(2);
                pause = doubled.compareTo(longestBackoff) < 0 ? doubled : longestBackoff;
            }
        }
    }

    private boolean isStoppedWithin(Duration pause) {
        try {
            return stop.await(pause.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** Some exceptions say nothing but the name of a file. */
    static String reason(IOException failure) {
        if (failure instanceof FileSystemException e) {
            return e.getFile() + ": " + Disk.reason(e);
        }
        return String.valueOf(failure.getMessage());
    }
}

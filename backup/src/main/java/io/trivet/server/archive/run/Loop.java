package io.trivet.server.archive.run;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats a step on its own thread. After a failure it backs off, and warns once a minute. */
final class Loop {
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
    private static final Duration FIRST_BACKOFF = Duration.ofMillis(250);
    private static final Duration WARN_EVERY = Duration.ofMinutes(1);

    /** A unit of work, which may be retried after a failure. */
    @FunctionalInterface
    interface Step {
        /** Returns the pause before the next step. */
        Duration run() throws IOException;
    }

    private final String task;
    private final Step step;
    private final Duration maxBackoff;
    private final CountDownLatch stop = new CountDownLatch(1);
    private final Thread thread;
    private final Clocks clocks;

    /** Zero after a successful step. */
    private Duration backoff = Duration.ZERO;

    private long warnedAt;
    private int backoffFactor;

    /**
     * @param task completes "cannot …" in the log
     * @param crash receives an unexpected exception, which stops the loop
     */
    Loop(String task, Step step, Duration maxBackoff, Clocks clocks, CompletableFuture<?> crash) {
        this.clocks = clocks;
        this.task = task;
        this.step = step;
        this.maxBackoff = maxBackoff;
        this.thread =
                Thread.ofPlatform().name("trivet-archive: " + task).daemon().unstarted(this::run);
        thread.setUncaughtExceptionHandler((crashed, failure) -> crash.completeExceptionally(failure));
    }

    /**
     * Makes the backoff at least {@code factor} times as long as the failed step took. Meant for steps that put load on
     * the nodes.
     */
    @CanIgnoreReturnValue
    Loop withBackoffFactor(int factor) {
        backoffFactor = factor;
        return this;
    }

    void start() {
        thread.start();
    }

    /** Prevents further steps, and returns whether the current one finished within the timeout. */
    boolean stop(Duration timeout) throws InterruptedException {
        stop.countDown();
        TimeUnit.NANOSECONDS.timedJoin(thread, timeout.toNanos());
        return !thread.isAlive();
    }

    private void run() {
        Duration pause = Duration.ZERO;
        while (!isStoppedWithin(pause)) {
            pause = runStep();
        }
    }

    /** Runs one step, and returns the pause before the next. */
    Duration runStep() {
        long begun = clocks.nanoTime();
        try {
            Duration pause = step.run();
            if (!backoff.isZero()) {
                LOG.info("can {} again", task);
            }
            backoff = Duration.ZERO;
            return pause;
        } catch (IOException e) {
            if (stop.getCount() > 0 && (backoff.isZero() || clocks.hasPassed(WARN_EVERY, warnedAt))) {
                LOG.warn("cannot {}, and will try again: {}", task, reason(e));
                warnedAt = clocks.nanoTime();
            }
            Duration doubled = backoff.isZero() ? FIRST_BACKOFF : backoff.multipliedBy(2);
            backoff = Collections.min(List.of(doubled, maxBackoff));
            return Collections.max(List.of(backoff, clocks.since(begun).multipliedBy(backoffFactor)));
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

    /** Describes a failure. The message of some exceptions is only a file name. */
    static String reason(IOException failure) {
        if (failure instanceof FileSystemException e) {
            return e.getFile() + ": " + Disk.reason(e);
        }
        return String.valueOf(failure.getMessage());
    }
}

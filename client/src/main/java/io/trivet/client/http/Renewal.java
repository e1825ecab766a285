package io.trivet.client.http;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;

/**
 * Keeps something alive that ends unless it is renewed. A renewal is worth its ttl from the moment in which it was sent, by this
 * process's own clock: the node has counted from later on. So the loss is noticed in time without any answer.
 */
public final class Renewal {
    private static final long MIN_TIMEOUT_NANOS = Duration.ofMillis(100).toNanos();
    private static final long MAX_TIMEOUT_NANOS = Duration.ofSeconds(15).toNanos();
    private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(2).toNanos();

    private final Transport transport;
    private final long ttlNanos;
    private final Function<Duration, CompletableFuture<Result>> renew;
    private final CompletableFuture<Void> lost = new CompletableFuture<>();
    private volatile Runnable forget = () -> {};
    private volatile long sentNanos;
    private volatile boolean stopped;
    private volatile Future<?> next = CompletableFuture.completedFuture(null);
    private volatile Future<?> expiry = CompletableFuture.completedFuture(null);

    /** What came of a renewal. */
    public enum Result {
        DONE,
        /** There was no answer that says so, or the opposite. */
        UNKNOWN,
        LOST
    }

    /**
     * @param sentNanos when the last successful request was sent
     * @param renew sends one that may take so long
     */
    public Renewal(
            Transport transport, Duration ttl, long sentNanos, Function<Duration, CompletableFuture<Result>> renew) {
        this.transport = transport;
        this.ttlNanos = ttl.toNanos();
        this.sentNanos = sentNanos;
        this.renew = renew;
        renewed(sentNanos);
        this.forget = transport.atClose(this::lose);
    }

    /** Completes when it is lost, and never once it was stopped. */
    public CompletableFuture<Void> lost() {
        return lost;
    }

    /** Whether it certainly still lasts. */
    public boolean isAlive() {
        return !stopped && !lost.isDone() && left() > 0;
    }

    /** The last tenth is for those who have to stop what they do. */
    private long left() {
        return sentNanos + ttlNanos / 10 * 9 - transport.nanoTime();
    }

    /** How long a request about it makes sense. */
    public Duration timeout() {
        return Duration.ofNanos(Math.max(MIN_TIMEOUT_NANOS, Math.min(MAX_TIMEOUT_NANOS, left())));
    }

    private void renewed(long sent) {
        sentNanos = sent;
        Future<?> before = expiry;
        expiry = transport.after(Duration.ofNanos(Math.max(0, left())), this::expire);
        before.cancel(false);
        schedule(ttlNanos / 3 - (transport.nanoTime() - sent));
    }

    private void schedule(long nanos) {
        if (!stopped && !lost.isDone()) {
            next = transport.after(Duration.ofNanos(Math.max(0, nanos)), this::renew);
        }
    }

    private void expire() {
        if (left() <= 0) {
            lose();
        }
    }

    private void lose() {
        if (!stopped) {
            lost.complete(null);
            stop();
        }
    }

    private void renew() {
        if (stopped || lost.isDone()) {
            return;
        }
        long sent = transport.nanoTime();
        renew.apply(timeout()).whenComplete((result, failure) -> {
            if (result == Result.DONE) {
                renewed(sent);
            } else if (result == Result.LOST) {
                lose();
            } else {
                schedule(Math.min(ttlNanos / 20, MAX_PAUSE_NANOS));
            }
        });
    }

    /** Renews it no more. */
    public void stop() {
        stopped = true;
        next.cancel(false);
        expiry.cancel(false);
        forget.run();
    }
}

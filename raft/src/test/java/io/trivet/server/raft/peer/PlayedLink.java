package io.trivet.server.raft.peer;

import io.trivet.server.concurrent.ManualScheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * A link that sends responses one after the other, in the time of a {@link ManualScheduler}. Waiting for a response moves
 * the clock until it is there, so a test needs only one thread.
 */
public final class PlayedLink {
    private static final Duration STEP = Duration.ofMillis(1);

    private final ManualScheduler clock;
    private final long roundTrip;
    private long bytesPerSecond;
    private long freeAt;
    private long longestQueue;
    private long sentBytes;
    private int inFlight;
    private int mostInFlight;

    public PlayedLink(ManualScheduler clock, Duration roundTrip, long bytesPerSecond) {
        this.clock = clock;
        this.roundTrip = roundTrip.toNanos();
        this.bytesPerSecond = bytesPerSecond;
        this.freeAt = clock.nanoTime();
    }

    public void setRate(long newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
    }

    /** Responds to a request that is sent now. The future fails if the response takes longer than the timeout. */
    public <T> CompletableFuture<T> respond(T response, long bytes, Duration timeout) {
        long now = clock.nanoTime();
        freeAt = Math.max(freeAt, now) + Duration.ofSeconds(bytes).toNanos() / bytesPerSecond;
        longestQueue = Math.max(longestQueue, freeAt - now);
        sentBytes += bytes;
        mostInFlight = Math.max(mostInFlight, ++inFlight);
        CompletableFuture<T> future = never();
        if (freeAt + roundTrip - now > timeout.toNanos()) {
            clock.at(now + timeout.toNanos(), () -> future.completeExceptionally(new IllegalStateException("late")));
        }
        clock.at(freeAt + roundTrip, () -> {
            inFlight--;
            future.complete(response);
        });
        return future;
    }

    /** A response that does not arrive unless the test completes it. */
    public <T> CompletableFuture<T> never() {
        return new CompletableFuture<>() {
            @Override
            public <U> CompletableFuture<U> newIncompleteFuture() {
                return never();
            }

            @Override
            public T get() throws InterruptedException, ExecutionException {
                while (!isDone()) {
                    clock.advance(STEP);
                }
                return super.get();
            }
        };
    }

    /** The longest that a heartbeat would have waited for the link. */
    public Duration longestQueue() {
        return Duration.ofNanos(longestQueue);
    }

    public long sentBytes() {
        return sentBytes;
    }

    /** The most requests that were sent and had no response yet. */
    public int mostInFlight() {
        return mostInFlight;
    }
}

package io.trivet.server.raft.peer;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.QueueTimeout;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.failure.FailureException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/**
 * Limits the requests in flight of a node that fetches data from a member in pieces. A piece counts from its request
 * until it is taken, so the window also bounds the memory of both nodes. Used by one thread, which it blocks.
 *
 * <p>The quickest response gives the round trip, so the first request should be a small one. What another response takes
 * beyond that, it has waited in a queue. Heartbeats and entries that share the link wait there too. So the window exceeds
 * {@link #NEAR_BYTES} only while the wait is shorter than the round trip, and a slow link gets less.
 */
public final class FetchWindow {
    private static final int MIN_BYTES = 64 << 10;

    /** Enough for a link on which the round trip is not the limit. */
    private static final int NEAR_BYTES = 1 << 20;

    /** As much as a leader has in flight to a member that catches up from the log. */
    private static final int MAX_BYTES = 8 << 20;

    /** Each request costs the member a read, however small it is. */
    private static final int MAX_PIECES = 32;

    /** After a longer wait for heartbeats, a follower would soon take its leader for dead. */
    private static final long LONGEST_WAIT = Duration.ofMillis(500).toNanos();

    private final Scheduler scheduler;
    private final Duration timeout;
    private long window = MIN_BYTES;
    private long roundTrip = Long.MAX_VALUE;
    private long bytesInFlight;
    private int piecesInFlight;
    private volatile long lastArrival;

    /** @param timeout for how long no response at all may arrive */
    public FetchWindow(Scheduler scheduler, Duration timeout) {
        this.scheduler = scheduler;
        this.timeout = timeout;
        this.lastArrival = scheduler.nanoTime();
    }

    /** The size for the next piece, where there is a choice: one piece is sent while the next is asked for. */
    public int pieceBytes() {
        return (int) Math.min(window / 2, NEAR_BYTES);
    }

    /** Whether a piece may be requested now: the window is rounded to whole pieces, and to at least one. */
    public boolean hasRoom(long bytes) {
        return piecesInFlight == 0 || (piecesInFlight < MAX_PIECES && bytesInFlight + bytes / 2 <= window);
    }

    /**
     * Requests a piece, whether or not there is room.
     *
     * @param bytes its expected size
     * @param send sends the request with a timeout, which allows for all pieces that may arrive first
     */
    public <T> Piece<T> request(long bytes, Function<Duration, CompletableFuture<T>> send) {
        bytesInFlight += bytes;
        piecesInFlight++;
        long begun = scheduler.nanoTime();
        return new Piece<>(bytes, send.apply(longestTimeout()).thenApply(response -> {
            long now = scheduler.nanoTime();
            lastArrival = now;
            return new Arrival<>(response, now - begun);
        }));
    }

    private Duration longestTimeout() {
        return timeout.multipliedBy(MAX_PIECES);
    }

    /**
     * Moves the window toward the size that a response suggests, so that it at most doubles or halves in a round trip.
     * It grows only while it is used: small files arrive quickly over any link.
     */
    private void adapt(long bytes, long nanos) {
        roundTrip = Math.min(roundTrip, nanos);
        long wait = nanos - roundTrip;
        long target;
        if (wait > LONGEST_WAIT) {
            target = MIN_BYTES;
        } else if (wait > LONGEST_WAIT / 2) {
            target = Math.min(window, NEAR_BYTES);
        } else {
            target = wait < roundTrip ? MAX_BYTES : NEAR_BYTES;
        }
        boolean isUsed = bytesInFlight >= window / 2;
        window = Math.clamp(target, window - bytes / 2, isUsed ? window + bytes : window);
    }

    private record Arrival<T>(T response, long nanos) {}

    /** A piece that was requested. */
    public final class Piece<T> {
        private final long bytes;
        private final CompletableFuture<Arrival<T>> arrival;

        private Piece(long bytes, CompletableFuture<Arrival<T>> arrival) {
            this.bytes = bytes;
            this.arrival = arrival;
        }

        /**
         * Waits for the response, and frees its room. Must be called at most once.
         *
         * @throws ExecutionException when the request has failed, or the member has been silent for the timeout
         */
        public T take() throws ExecutionException, InterruptedException {
            try {
                Arrival<T> arrived = Deadline.after(timeout, QueueTimeout.of(longestTimeout()), scheduler)
                        .limit(
                                arrival,
                                () -> FailureException.unknown("the member has stopped sending"),
                                Runnable::run,
                                () -> lastArrival)
                        .get();
                adapt(bytes, arrived.nanos());
                return arrived.response();
            } finally {
                bytesInFlight -= bytes;
                piecesInFlight--;
            }
        }
    }
}

package io.trivet.server.service;

import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Tracks the requests of type {@code R} that wait at this node, and limits their number. Thread-safe. */
final class WaitingRequests<T, R extends WaitingRequest<T>> implements AutoCloseable {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    private final StoreAccess access;
    /** Keyed by sequence number, so that the order is the same each time a simulation is replayed. */
    private final Map<Long, R> all = new ConcurrentHashMap<>();

    private final AtomicLong begun = new AtomicLong();
    private final AtomicInteger count = new AtomicInteger();
    private final int max;
    private final String refusal;
    private volatile boolean isStopping;

    /**
     * @param access counts the refusals
     * @param timer checks whether the clients are still authorized
     * @param max how many requests may wait
     * @param refusal the message when the limit is reached
     */
    WaitingRequests(StoreAccess access, TimerThread timer, int max, String refusal) {
        this.access = access;
        this.max = max;
        this.refusal = refusal;
        timer.every(CHECK_INTERVAL, () -> all().forEach(WaitingRequest::checkAllowed));
    }

    CompletableFuture<T> begin(R request) {
        if (count.incrementAndGet() > max) {
            count.decrementAndGet();
            return access.refuse(FailureException.unavailable(Cause.OVERLOADED, refusal));
        }
        long number = begun.incrementAndGet();
        all.put(number, request);
        if (isStopping) {
            request.stop();
        }
        return request.begin().whenComplete((result, failure) -> {
            all.remove(number);
            count.decrementAndGet();
        });
    }

    /** Fails a request because there is no memory for its wait. */
    CompletableFuture<T> noMemory() {
        return access.refuse(FailureException.unavailable(
                Cause.OVERLOADED, "waiting requests and watches take all the memory that this node has for them"));
    }

    Collection<R> all() {
        return all.values();
    }

    int count() {
        return count.get();
    }

    /** Fails all waiting requests, and refuses new ones. */
    @Override
    public void close() {
        isStopping = true;
        all().forEach(WaitingRequest::stop);
    }
}

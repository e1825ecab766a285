package io.trivet.client.http;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The time for which the client may rely on one lease or lock. The TTL counts from when the last successful renewal was sent, by the
 * client's clock. The node starts counting later, so the client notices a loss in time without any response. Thread-safe.
 *
 * <p>A tenure ends once: a late response does not revive it.
 */
public final class Tenure {
    /** The longest {@link #timeout}. */
    public static final Duration MAX_TIMEOUT = Duration.ofSeconds(15);

    private static final long MIN_TIMEOUT_NANOS = Duration.ofMillis(100).toNanos();

    /** The default of {@code limits.max_timeout}. */
    private static final long MAX_HEDGED_NANOS = Duration.ofSeconds(60).toNanos();

    private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(2).toNanos();

    private final Transport transport;
    private final Duration ttl;
    private final CompletableFuture<End> ended = new CompletableFuture<>();
    private final Supplier<CompletableFuture<Void>> lost;
    private volatile long renewedNanos;
    private volatile @Nullable CallResult refusal;
    private volatile Future<?> expiry = CompletableFuture.completedFuture(null);

    /** How a tenure ends. */
    public enum End {
        RELEASED,
        LOST
    }

    /** @param sentNanos when the request was sent that started the TTL */
    public Tenure(Transport transport, Duration ttl, long sentNanos) {
        this.transport = transport;
        this.ttl = ttl;
        this.renewedNanos = sentNanos;
        this.lost = transport
                .callbacks()
                .share(ended.thenCompose(how ->
                        how == End.LOST ? CompletableFuture.<Void>completedFuture(null) : new CompletableFuture<>()));
        awaitExpiry();
        Runnable deregister = transport.atClose(() -> end(End.LOST));
        ended.thenRun(() -> {
            expiry.cancel(false);
            deregister.run();
        });
    }

    private void awaitExpiry() {
        if (isAlive()) {
            expiry = transport.after(Duration.ofNanos(leftNanos()), this::awaitExpiry);
        }
    }

    private long leftNanos() {
        return renewedNanos - transport.nanoTime() + ttl.minus(grace()).toNanos();
    }

    public Duration ttl() {
        return ttl;
    }

    /** The last part of the TTL, in which the holder stops its work. */
    public Duration grace() {
        return ttl.dividedBy(10);
    }

    /** The timeout for a request about the lease or lock. */
    public Duration timeout() {
        return Duration.ofNanos(Math.max(MIN_TIMEOUT_NANOS, Math.min(MAX_TIMEOUT.toNanos(), leftNanos())));
    }

    /** Lets a request on which the tenure depends wait for a slow node, for as long as the tenure lasts. */
    Call hedged(Call call) {
        return call.hedged(Duration.ofNanos(Math.max(MIN_TIMEOUT_NANOS, Math.min(MAX_HEDGED_NANOS, leftNanos()))));
    }

    /** The pause before a failed request about the lease or lock is retried. */
    public Duration retryPause() {
        return Duration.ofNanos(Math.min(ttl.toNanos() / 20, MAX_PAUSE_NANOS));
    }

    /** When the last successful renewal was sent. */
    public long renewedNanos() {
        return renewedNanos;
    }

    public synchronized void renewed(long sentNanos) {
        if (sentNanos - renewedNanos > 0) {
            renewedNanos = sentNanos;
        }
        refusal = null;
    }

    /** Notes a failed renewal. A node's response says more than a later lack of one. */
    synchronized void notRenewed(CallResult response) {
        if (refusal == null || response.informativeness() >= refusal.informativeness()) {
            refusal = response;
        }
    }

    /** Why the renewals since the last successful one have failed; null if none has. */
    public @Nullable CallResult refusal() {
        return refusal;
    }

    /**
     * Whether the holder may rely on the lease or lock. Reads the clock, because the timer is late after a pause of the
     * process.
     */
    public boolean isAlive() {
        if (leftNanos() <= 0) {
            end(End.LOST);
        }
        return !ended.isDone();
    }

    /** Whether some of the TTL remains, even if the tenure has ended. */
    public boolean isWithinTtl() {
        return transport.nanoTime() - renewedNanos < ttl.toNanos();
    }

    /** Ends the tenure, unless it has ended already. */
    public void end(End how) {
        ended.complete(how);
    }

    /** Completes when the tenure ends. Only the client's own listeners may use it, and they must not block. */
    public CompletableFuture<End> ended() {
        return ended;
    }

    /**
     * Returns a future of the loss for the program's listeners, which may block. It never completes after a release.
     */
    public CompletableFuture<Void> lost() {
        return lost.get();
    }
}

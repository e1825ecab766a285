package io.trivet.client;

import io.trivet.client.http.Call;
import io.trivet.client.http.CallResult;
import io.trivet.client.http.Transport;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Acquires a lock, with as many requests as that takes. */
final class LockRequest {
    /** How long to try to release a lock, unless its TTL is shorter. */
    private static final Duration MAX_RELEASE_TIME = Duration.ofMinutes(1);

    private final Transport transport;
    private final String key;
    private final LockOptions options;
    private final Duration timeout;
    private final long start;
    private final Duration wait;
    private final CompletableFuture<Optional<Lock>> result = new CompletableFuture<>();
    private volatile @Nullable CompletableFuture<CallResult> inFlight;

    /** The Idempotency-Key of the request that may have acquired the lock; empty when there is none. */
    private volatile String pendingKey = "";

    LockRequest(Transport transport, String key, LockOptions options, Duration wait, Duration timeout) {
        this.transport = transport;
        this.start = transport.nanoTime();
        this.key = Objects.requireNonNull(key, "key");
        this.options = options;
        this.wait = Objects.requireNonNull(wait, "wait");
        this.timeout = timeout;
    }

    /**
     * Completes with the lock, or empty if another client still has it. Cancelling the future gives up the place in the
     * queue.
     */
    CompletableFuture<Optional<Lock>> send() {
        result.whenComplete((lock, failure) -> end());
        ask();
        return result;
    }

    private void end() {
        CompletableFuture<CallResult> current = inFlight;
        if (current != null) {
            current.cancel(false);
        }
        String idempotencyKey = pendingKey;
        if (result.isCompletedExceptionally() && !idempotencyKey.isEmpty()) {
            giveBack(idempotencyKey);
            abandon(idempotencyKey);
        }
    }

    /** An attempt without a response may be granted later. With a TTL, that lock would expire. */
    private void abandon(String idempotencyKey) {
        Lease lease = options.lease();
        if (lease != null) {
            lease.locks().abandon(key, () -> giveBack(idempotencyKey));
        }
    }

    private void ask() {
        Duration left = wait.minusNanos(transport.nanoTime() - start);
        String idempotencyKey = UUID.randomUUID().toString();
        pendingKey = idempotencyKey;
        long sent = transport.nanoTime();
        Call call = call(idempotencyKey, left.isNegative() ? Duration.ZERO : left, timeout);
        send(call, response -> {
            if (response.status() != 200 && !response.isUnsure()) {
                pendingKey = "";
                if (call.wasRetried()) {
                    abandon(idempotencyKey);
                }
            }
            if (response.status() == 200) {
                granted(token(response), response.incarnation(), sent);
            } else if (response.code().equals("lock_held")) {
                result.complete(Optional.empty());
            } else {
                failed(response);
            }
        });
    }

    /**
     * Builds the request. With the same Idempotency-Key it keeps its place, and gets the same lock, through any node.
     */
    private Call call(String idempotencyKey, Duration left, Duration time) {
        return new Call(Call.Kind.REPEATABLE_WRITE, "POST", "/v1/locks/" + Json.path(key), time)
                .header("Idempotency-Key", idempotencyKey)
                .waitingFor(left, options::json)
                .urgent();
    }

    /** Gives up the place in the queue, or releases the lock if that was granted: the cluster does not know that no client wants it. */
    private void giveBack(String idempotencyKey) {
        Duration time = options.ttl().compareTo(MAX_RELEASE_TIME) < 0 ? options.ttl() : MAX_RELEASE_TIME;
        Lease lease = options.lease();
        transport.giveBack(
                call(idempotencyKey, Duration.ZERO, time),
                response -> response.status() == 200
                        ? Lock.call(key, token(response), response.incarnation(), "DELETE", time)
                        : null,
                () -> lease != null && lease.tenure().isAlive());
    }

    private static long token(CallResult response) {
        return Json.body(response).path("token").asLong();
    }

    /**
     * Handles a grant. The TTL counts from some time between the request and the response. If those were far apart, the
     * lock is renewed at once.
     */
    private void granted(long token, String incarnation, long sent) {
        Duration age = Duration.ofNanos(transport.nanoTime() - sent);
        if (age.multipliedBy(3).compareTo(options.ttl()) < 0) {
            complete(token, incarnation, sent);
            return;
        }
        long renewed = transport.nanoTime();
        send(Lock.call(key, token, incarnation, "PUT", timeout), response -> {
            if (response.status() == 200) {
                complete(token, incarnation, renewed);
            } else {
                failed(response);
            }
        });
    }

    private void complete(long token, String incarnation, long sent) {
        Lock lock = new Lock(transport, key, token, incarnation, options, sent);
        if (!result.complete(Optional.of(lock))) {
            lock.giveBack(Duration.ZERO); // no caller waits for it any more
        }
    }

    private void failed(CallResult response) {
        if (response.code().equals(Lock.GONE) && !result.isDone()) {
            ask(); // it had been granted, but the response came too late
        } else {
            result.completeExceptionally(TrivetException.of(response));
        }
    }

    private void send(Call call, Consumer<CallResult> then) {
        CompletableFuture<CallResult> response = transport.send(call);
        inFlight = response;
        if (result.isDone()) { // check before the response can complete it, or a quick failure would release twice
            end();
        }
        response.thenAccept(then).exceptionally(failure -> {
            result.completeExceptionally(failure);
            return null;
        });
    }
}

package io.trivet.client;

import io.trivet.client.http.Answer;
import io.trivet.client.http.Call;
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
    private static final Duration MAX_RETURN = Duration.ofMinutes(1);

    private final Transport transport;
    private final String key;
    private final LockOptions options;
    private final Duration timeout;
    private final long start;
    private final Duration wait;
    private final CompletableFuture<Optional<Lock>> result = new CompletableFuture<>();
    private volatile @Nullable CompletableFuture<Answer> asking;

    /** The Idempotency-Key of the request that may have acquired the lock; empty when there is none. */
    private volatile String unanswered = "";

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
        CompletableFuture<Answer> current = asking;
        if (current != null) {
            current.cancel(false);
        }
        String once = unanswered;
        if (result.isCompletedExceptionally() && !once.isEmpty()) {
            giveBack(once);
            abandon(once);
        }
    }

    /** An attempt without a response may be granted later. With a TTL, that lock would expire. */
    private void abandon(String once) {
        Lease lease = options.lease();
        if (lease != null) {
            lease.locks().abandon(key, () -> giveBack(once));
        }
    }

    private void ask() {
        Duration left = wait.minusNanos(transport.nanoTime() - start);
        String once = UUID.randomUUID().toString();
        unanswered = once;
        long sent = transport.nanoTime();
        Call call = call(once, left.isNegative() ? Duration.ZERO : left, timeout);
        send(call, answer -> {
            if (answer.status() != 200 && !answer.isUnsure()) {
                unanswered = "";
                if (call.wasRetried()) {
                    abandon(once);
                }
            }
            if (answer.status() == 200) {
                granted(token(answer), sent);
            } else if (answer.code().equals("lock_held")) {
                result.complete(Optional.empty());
            } else {
                failed(answer);
            }
        });
    }

    /**
     * Builds the request. With the same Idempotency-Key it keeps its place, and gets the same lock, through any node.
     */
    private Call call(String once, Duration left, Duration time) {
        return new Call(Call.Kind.REPEATABLE_WRITE, "POST", "/v1/locks/" + Json.path(key), time)
                .header("Idempotency-Key", once)
                .waitingFor(left, options::json)
                .urgent();
    }

    /** Gives up the place in the queue, or releases the lock if that was granted: the cluster does not know that no client wants it. */
    private void giveBack(String once) {
        Duration time = options.ttl().compareTo(MAX_RETURN) < 0 ? options.ttl() : MAX_RETURN;
        Lease lease = options.lease();
        transport.giveBack(
                call(once, Duration.ZERO, time),
                answer -> answer.status() == 200 ? Lock.call(key, token(answer), "DELETE", time) : null,
                () -> lease != null && lease.tenure().isAlive());
    }

    private static long token(Answer answer) {
        return Json.body(answer).path("token").asLong();
    }

    /**
     * Handles a grant. The TTL counts from some time between the request and the response. If those were far apart, the
     * lock is renewed at once.
     */
    private void granted(long token, long sent) {
        Duration age = Duration.ofNanos(transport.nanoTime() - sent);
        if (age.multipliedBy(3).compareTo(options.ttl()) < 0) {
            complete(token, sent);
            return;
        }
        long renewed = transport.nanoTime();
        send(Lock.call(key, token, "PUT", timeout), answer -> {
            if (answer.status() == 200) {
                complete(token, renewed);
            } else {
                failed(answer);
            }
        });
    }

    private void complete(long token, long sent) {
        Lock lock = new Lock(transport, key, token, options, sent);
        if (!result.complete(Optional.of(lock))) {
            lock.release(); // no caller waits for it any more
        }
    }

    private void failed(Answer answer) {
        if (answer.code().equals("lock_lost") && !result.isDone()) {
            ask(); // it had been granted, but the response came too late
        } else {
            result.completeExceptionally(TrivetException.of(answer));
        }
    }

    private void send(Call call, Consumer<Answer> then) {
        CompletableFuture<Answer> answer = transport.send(call);
        asking = answer;
        if (result.isDone()) { // check before the response can complete it, or a quick failure would release twice
            end();
        }
        answer.thenAccept(then).exceptionally(failure -> {
            result.completeExceptionally(failure);
            return null;
        });
    }
}

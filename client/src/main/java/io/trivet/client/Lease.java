package io.trivet.client;

import io.trivet.client.http.Answer;
import io.trivet.client.http.Call;
import io.trivet.client.http.Renewal;
import io.trivet.client.http.Transport;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

/**
 * A time that many records share. The client keeps it alive until it is closed, or this process ends; then all its records are deleted at
 * one revision.
 *
 * <pre>{@code
 * Lease lease = client.lease(Duration.ofSeconds(10));
 * client.put("services/web/a", "10.0.0.7:80", o -> o.lease(lease));
 * lease.lost().thenRun(this::register); // no node could be reached for ten seconds
 * }</pre>
 */
public final class Lease implements AutoCloseable {
    private static final String PATH = "/v1/leases";

    private final Transport transport;
    private final String id;
    private final Renewal renewal;

    private Lease(Transport transport, String id, Duration ttl, long sentNanos) {
        this.transport = transport;
        this.id = id;
        this.renewal = new Renewal(transport, ttl, sentNanos, this::renew);
    }

    static CompletableFuture<Lease> grant(Transport transport, Duration ttl, Duration timeout) {
        Call call = new Call(Call.Kind.REPEATABLE_WRITE, "POST", PATH, timeout)
                .header("Idempotency-Key", UUID.randomUUID().toString())
                .body(Json.bytes(Json.object().put("ttl", Json.duration(ttl))));
        long sent = transport.nanoTime();
        CompletableFuture<Lease> granted = new CompletableFuture<>();
        CompletableFuture<Answer> asking = transport.send(call);
        granted.whenComplete((lease, failure) -> {
            if (failure instanceof CancellationException || failure instanceof OutcomeUnknownException) {
                asking.cancel(false);
                transport.giveBack(call, answer -> answer.status() == 201 ? end(id(answer), timeout) : null);
            }
        });
        asking.thenAccept(answer -> {
                    if (answer.status() != 201) {
                        throw TrivetException.of(answer);
                    }
                    Lease lease = new Lease(transport, id(answer), ttl, sent);
                    if (!granted.complete(lease)) {
                        lease.end(); // no caller waits for it any more
                    }
                })
                .exceptionally(failure -> {
                    granted.completeExceptionally(Objects.requireNonNullElse(failure.getCause(), failure));
                    return null;
                });
        return granted;
    }

    private static String id(Answer answer) {
        return Json.body(answer).path("id").asText();
    }

    private static Call end(String id, Duration timeout) {
        return new Call(Call.Kind.REPEATABLE_WRITE, "DELETE", PATH + "/" + id, timeout).urgent();
    }

    private CompletableFuture<Renewal.Result> renew(Duration timeout) {
        Call call = new Call(Call.Kind.REPEATABLE_WRITE, "POST", PATH + "/" + id + "/keepalive", timeout);
        return transport.send(call.urgent(), Lease::renewed);
    }

    static Renewal.Result renewed(Answer answer) {
        if (answer.status() == 200) {
            return Renewal.Result.DONE;
        }
        boolean isLost =
                answer.code().equals("lease_not_found") || answer.code().equals("lock_lost");
        return isLost ? Renewal.Result.LOST : Renewal.Result.UNKNOWN;
    }

    /** What the cluster calls it. */
    public String id() {
        return id;
    }

    /**
     * Completes when the lease has ended, or may have because it could not be renewed; by this process's own clock, and before another
     * client sees it. It never completes once the lease is closed.
     */
    public CompletableFuture<Void> lost() {
        return renewal.lost().copy();
    }

    Renewal renewal() {
        return renewal;
    }

    /**
     * Ends it, also when the client is closed meanwhile; completes when its records are gone. If the cluster cannot be reached, they go when
     * the ttl has passed.
     */
    public CompletableFuture<Void> end() {
        Duration timeout = renewal.timeout();
        renewal.stop();
        return transport.giveBack(end(id, timeout), answer -> null);
    }

    /** Ends it, and waits for that. */
    @Override
    public void close() {
        TrivetClient.awaitQuietly(end());
    }
}

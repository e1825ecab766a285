package io.trivet.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.trivet.client.http.Call;
import io.trivet.client.http.CallResult;
import io.trivet.client.http.LeasedLocks;
import io.trivet.client.http.Renewal;
import io.trivet.client.http.Tenure;
import io.trivet.client.http.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

/**
 * One TTL for many records and locks. The client renews it until it is closed, or this process exits. Then all its records are deleted in
 * one revision. Thread-safe.
 *
 * <pre>{@code
 * try (Lease lease = client.lease(Duration.ofSeconds(10))) {
 *     client.put("imports/17/progress", "0%", o -> o.lease(lease));
 *     runImport();
 * }
 * }</pre>
 *
 * <p>A lease that is {@linkplain #lost lost} stays lost. For a record that comes back after an outage, use a {@link Registration}.
 */
public final class Lease implements AutoCloseable {
    private static final String PATH = "/v1/leases";

    private final Transport transport;
    private final String id;
    private final String incarnation;
    private final Tenure tenure;
    private final LeasedLocks locks;

    private Lease(Transport transport, CallResult granted, Duration ttl, long sentNanos) {
        this.transport = transport;
        this.id = id(granted);
        this.incarnation = granted.incarnation();
        this.tenure = new Tenure(transport, ttl, sentNanos);
        this.locks = new LeasedLocks(transport, tenure, new LockRequests());
        Renewal.start(transport, tenure, this::keepalive, locks::check);
    }

    static CompletableFuture<Lease> grant(Transport transport, Duration ttl, Duration timeout) {
        Call call = new Call(Call.Kind.REPEATABLE_WRITE, "POST", PATH, timeout)
                .header("Idempotency-Key", UUID.randomUUID().toString())
                .body(Json.bytes(Json.object().put("ttl", Json.duration(ttl))));
        long sent = transport.nanoTime();
        CompletableFuture<Lease> granted = new CompletableFuture<>();
        CompletableFuture<CallResult> pending = transport.send(call);
        granted.whenComplete((lease, failure) -> {
            if (failure instanceof CancellationException || failure instanceof OutcomeUnknownException) {
                pending.cancel(false);
                transport.giveBack(
                        call, response -> response.status() == 201 ? end(id(response), timeout) : null, () -> false);
            }
        });
        pending.thenAccept(response -> {
                    if (response.status() != 201) {
                        throw TrivetException.of(response);
                    }
                    Lease lease = new Lease(transport, response, ttl, sent);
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

    private static String id(CallResult response) {
        return Json.body(response).path("id").asText();
    }

    private static Call end(String id, Duration timeout) {
        return new Call(Call.Kind.REPEATABLE_WRITE, "DELETE", PATH + "/" + id, timeout).urgent();
    }

    /** A restore keeps the lease, but may give the tokens of its locks to others. So it is lost with its cluster incarnation. */
    private Call keepalive(Duration timeout) {
        return new Call(Call.Kind.REPEATABLE_WRITE, "POST", PATH + "/" + id + "/keepalive", timeout)
                .boundTo(incarnation, "lease_not_found")
                .urgent();
    }

    private final class LockRequests implements LeasedLocks.Requests {
        /**
         * Reads the locks with a transaction without writes, which is linearizable. It uses lists, as only they can
         * leave out the values.
         */
        @Override
        public Call read(List<String> keys) {
            Operation<?>[] lists = keys.stream()
                    .map(key -> Operation.list(Range.between(key, key + "\0"), ListOptions::keysOnly))
                    .toArray(Operation<?>[]::new);
            return new Call(Call.Kind.READ, "POST", "/v1/txn", tenure.timeout())
                    .body(Transaction.when().then(lists).json())
                    .urgent();
        }

        @Override
        public List<LeasedLocks.Holder> holders(CallResult response) {
            List<LeasedLocks.Holder> holders = new ArrayList<>();
            for (JsonNode list : Json.body(response).path("results")) {
                JsonNode item = list.path("items").path(0);
                holders.add(new LeasedLocks.Holder(
                        item.path("create_revision").asLong(),
                        id.equals(item.path("lease").asText())));
            }
            return holders;
        }

        @Override
        public Call release(String key, long token) {
            return Lock.call(key, token, incarnation, "DELETE", tenure.timeout());
        }
    }

    /** Returns the lease's ID in the cluster. */
    public String id() {
        return id;
    }

    /**
     * Returns whether the lease is neither closed nor {@linkplain #lost lost}. It cannot have expired while this is true. Once false, it
     * stays false.
     */
    public boolean isAlive() {
        return tenure.isAlive();
    }

    /**
     * Returns a future that completes when the lease is lost, and never after it is closed. If renewals fail, that is before it can expire.
     * A revocation, or a cluster that was restored or replaced, is noticed at the next renewal. Callers share the future, so it cannot be
     * cancelled or completed, and {@code orTimeout} returns another.
     */
    public CompletableFuture<Void> lost() {
        return tenure.lost();
    }

    Tenure tenure() {
        return tenure;
    }

    LeasedLocks locks() {
        return locks;
    }

    /**
     * Revokes the lease, even if the client is closed meanwhile. Its locks are lost at once. The future completes when its records are
     * deleted, or after at most 15 s without a response. The client then retries until the lease expires.
     */
    public CompletableFuture<Void> end() {
        return transport.callbacks().observe(revoke());
    }

    private CompletableFuture<Void> revoke() {
        tenure.end(Tenure.End.RELEASED);
        return transport.giveBack(end(id, tenure.timeout()), response -> null, tenure::isWithinTtl);
    }

    /** Revokes the lease as {@link #end()} does, and waits for that. An interrupted thread waits too, and stays interrupted. */
    @Override
    public void close() {
        Blocking.close(revoke(), Tenure.MAX_TIMEOUT);
    }
}

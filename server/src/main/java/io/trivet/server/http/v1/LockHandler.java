package io.trivet.server.http.v1;

import io.trivet.server.http.access.ClientWrites;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Idempotency;
import io.trivet.server.http.message.JsonObject;
import io.trivet.server.http.message.Lifetimes;
import io.trivet.server.http.message.LockJson;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.service.LockService;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.ReadService;
import io.trivet.server.service.StoreAccess;
import io.trivet.server.service.WaitingClient;
import io.trivet.statemachine.checkpoint.Sha256;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.HeldLock;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.LockRequest;
import io.trivet.statemachine.command.Permission.Access;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.Outcome.Reason;
import io.trivet.statemachine.storage.KeyRecord;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * {@code /v1/locks/{key}}: locks. A lock is a record that only one client can create, and that passes to the next
 * waiter when it is deleted.
 */
public final class LockHandler {
    public static final String PATH = "/v1/locks/";

    /** A placeholder for the ticket in the digest of a request, because the ticket is derived from this digest. */
    private static final byte[] UNKNOWN_TICKET = new byte[1];

    private final StoreAccess access;
    private final ReadService reads;
    private final LockService locks;
    private final ClientWrites writes;

    public LockHandler(StoreAccess access, ReadService reads, LockService locks, ClientWrites writes) {
        this.access = access;
        this.reads = reads;
        this.writes = writes;
        this.locks = locks;
    }

    public CompletableFuture<Response> lock(Request request) {
        byte[] key = request.key();
        LockJson asked = LockJson.parse(request);
        WaitingClient client = request.waitingClient();
        LockService.Request wanted = wanted(request, key, asked);
        request.authorization().require(Access.WRITE, KeyRange.ofKey(key));
        ReadOptions options = request.readOptions(ReadOptions.Consistency.LINEARIZABLE, 0);
        return locks.lock(wanted, asked.waitTimeout(), options, client, request.executor())
                .thenApply(result -> {
                    Map<String, String> headers = new LinkedHashMap<>();
                    Outcome outcome = requireDone(result, headers);
                    if (outcome instanceof Outcome.LockHeld held) {
                        throw ErrorResponses.lockHeld(headers, LockJson.holder(held.record(), access.clusterMillis()));
                    }
                    return Response.json(200, headers, LockJson.of(key, (Outcome.Locked) outcome));
                });
    }

    /**
     * A client that retries a request with its {@code Idempotency-Key} has the same ticket, and so the same place in
     * the queue, or the same lock.
     */
    private LockService.Request wanted(Request request, byte[] key, LockJson asked) {
        Command asking = new Command.Lock(key, asked.request(UNKNOWN_TICKET), false);
        IdempotencyKey idempotencyKey = writes.idempotencyKey(request, asking, null);
        LockRequest wanted = asked.request(idempotencyKey == null ? randomTicket() : ticket(idempotencyKey));
        return new LockService.Request(
                key,
                wanted.ticket(),
                idempotencyKey != null,
                waits -> writes.write(request, new Command.Lock(key, wanted, waits), idempotencyKey, null));
    }

    private static byte[] ticket(IdempotencyKey key) {
        MessageDigest digest = Sha256.digest();
        digest.update(key.value());
        return digest.digest(key.request());
    }

    private static byte[] randomTicket() {
        UUID random = UUID.randomUUID();
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(random.getMostSignificantBits())
                .putLong(random.getLeastSignificantBits())
                .array();
    }

    public CompletableFuture<Response> renew(Request request) {
        byte[] key = request.key();
        String ttl = request.body().length == 0
                ? ""
                : JsonObject.parseTexts(request.body(), "ttl").requiredText("ttl");
        long millis = ttl.isEmpty() ? 0 : Lifetimes.ttlMillis("ttl", ttl);
        Command renew = new Command.RenewLock(key, request.fencingToken(), millis, ttl);
        return renewLock(request, renew, key).thenApply(result -> {
            Map<String, String> headers = new LinkedHashMap<>();
            Outcome outcome = requireDone(result, headers);
            Outcome.Locked renewed = outcome instanceof Outcome.Leased leased
                    ? new Outcome.Locked(leased.revision(), request.fencingToken(), leased.ttl())
                    : (Outcome.Locked) outcome;
            return Response.json(200, headers, LockJson.of(key, renewed));
        });
    }

    private CompletableFuture<Outcome> renewLock(Request request, Command renew, byte[] key) {
        return writes.write(request, renew)
                .thenCompose(result -> result instanceof Outcome.NotPossible notPossible
                                && notPossible.reason() == Reason.LOCK_OF_LEASE
                        ? renewLease(request, renew, key)
                        : CompletableFuture.completedFuture(result));
    }

    /** Renews the lease to which a lock is attached, if the caller may do that. */
    private CompletableFuture<Outcome> renewLease(Request request, Command renew, byte[] key) {
        ReadOptions newest = request.readOptions(ReadOptions.Consistency.LINEARIZABLE, 0);
        return reads.read(key, newest, request.executor()).thenCompose(read -> {
            KeyRecord lock = read.record();
            if (lock == null || lock.lease() == 0) { // the lock has changed since
                return renewLock(request, renew, key);
            }
            return writes.write(
                    request,
                    new Command.RenewLease(lock.lease()),
                    writes.idempotencyKey(request, renew, null),
                    new HeldLock(key, request.fencingToken()));
        });
    }

    public CompletableFuture<Response> unlock(Request request) {
        String after = request.parameters().text("after");
        Command unlock = after == null
                ? LockService.unlock(request.key(), request.fencingToken())
                : locks.unlockAfter(request.key(), request.fencingToken(), Lifetimes.ttlMillis("after", after), after);
        return writes.write(request, unlock).thenApply(result -> {
            Map<String, String> headers = new LinkedHashMap<>();
            if (requireDone(result, headers) instanceof Outcome.Transacted done && !done.succeeded()) {
                throw ErrorResponses.lockLost(headers);
            }
            return Response.empty(204, headers);
        });
    }

    private static Outcome requireDone(Outcome result, Map<String, String> headers) {
        Outcome outcome = Idempotency.unwrapped(result, headers);
        if (outcome instanceof Outcome.NotPossible notPossible && notPossible.reason() == Reason.LOCK_LOST) {
            throw ErrorResponses.lockLost(headers);
        }
        return Idempotency.requireDone(outcome, headers);
    }
}

package io.trivet.server.http.message;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.LockRequest;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.KeyRecord;
import java.time.Duration;
import java.util.Set;

/**
 * A lock request in JSON. Also encodes the responses to such requests.
 *
 * @param lifetime how long the lock is held after the grant or a renewal
 * @param ttl the lifetime as the client wrote it; empty with a lease
 * @param waitTimeout how long to wait for the lock
 */
public record LockJson(Lifetime lifetime, String ttl, byte[] value, String contentType, Duration waitTimeout) {

    /** @throws ProblemException 400 when the body is anything else, or 413 for a value that is too long */
    public static LockJson parse(Request request) {
        JsonObject json = JsonObject.parse(request.body());
        json.requireOnly(Set.of("ttl", "lease", "wait", "value"));
        Lifetime lifetime = Lifetimes.of(json);
        if (lifetime instanceof Lifetime.Forever || lifetime instanceof Lifetime.Kept) {
            throw json.wrong("ttl", "must say how long the lock is held, or lease must name the lease that holds it");
        }
        String ttl = json.text("ttl");
        String wait = json.text("wait");
        byte[] value = json.bytes("value");
        return new LockJson(
                lifetime,
                ttl == null ? "" : ttl,
                request.checkedValue(value == null ? new byte[0] : value),
                json.has("value_base64") ? TransactionJson.BYTES : TransactionJson.TEXT,
                wait == null ? Duration.ZERO : Request.parsedWait(wait));
    }

    /** @param ticket as in {@link LockRequest} */
    public LockRequest request(byte[] ticket) {
        return new LockRequest(ticket, value, contentType, lifetime, ttl);
    }

    /** Describes the holder of a lock to another client that wants it. */
    public static ObjectNode holder(KeyRecord record, long clusterMillis) {
        ObjectNode json = Json.object();
        RecordJson.put(json, "value", record.value());
        json.put("token", record.createRevision());
        if (record.expiry() != null) {
            json.put("remaining", record.expiry().left(clusterMillis) + "ms");
        }
        return json;
    }

    /** Describes a lock to the client that holds it. */
    public static ObjectNode of(byte[] key, Outcome.Locked locked) {
        ObjectNode json = Json.object();
        RecordJson.put(json, "key", key);
        json.put("token", locked.fencingToken());
        if (!locked.ttl().isEmpty()) {
            json.put("ttl", locked.ttl());
        }
        return json;
    }
}

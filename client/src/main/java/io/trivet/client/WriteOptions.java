package io.trivet.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.client.http.Call;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The options of a write: its conditions, and how long the record lives.
 *
 * <pre>{@code
 * client.put("boss", "ann", o -> o.ifAbsent());
 * client.put("session/ann", "online", o -> o.ttl(Duration.ofSeconds(30)));
 * client.put("reports/today", "done", o -> o.whileHeld(lock));
 * }</pre>
 */
public final class WriteOptions {
    private static final String IDEMPOTENCY_KEY = "Idempotency-Key";

    private final Map<String, String> headers =
            new TreeMap<>(Map.of(IDEMPOTENCY_KEY, UUID.randomUUID().toString()));
    private @Nullable Duration timeout;
    private boolean isKeyGiven;
    private String lockIncarnation = "";

    WriteOptions() {}

    private WriteOptions header(String name, String value) {
        headers.put(name, Objects.requireNonNull(value, name));
        return this;
    }

    /** Writes only if the key has no record. Otherwise the call fails with {@link ConditionFailedException}. */
    public WriteOptions ifAbsent() {
        return header("If-None-Match", "*");
    }

    /** Writes only if the key has a record. Otherwise the call fails with {@link ConditionFailedException}. */
    public WriteOptions ifPresent() {
        headers.putIfAbsent("If-Match", "*"); // ifRevision includes it
        return this;
    }

    /** Writes only if the record still has this {@link KeyValue#modRevision}. Otherwise the call fails with {@link ConditionFailedException}. */
    public WriteOptions ifRevision(long modRevision) {
        return header("If-Match", "\"" + modRevision + "\"");
    }

    /** Writes only if this lock is still held, which the cluster decides. Otherwise the call fails with {@link LockLostException}. */
    public WriteOptions whileHeld(Lock lock) {
        whileHeld(lock.key(), lock.token());
        lockIncarnation = lock.incarnation();
        return this;
    }

    /**
     * Writes only if the lock at this key is still held with this fencing token. The holder may be another process.
     *
     * @throws IllegalStateException if the write has another lock already
     */
    public WriteOptions whileHeld(String key, long token) {
        String lock = Lock.header(key, token);
        if (!headers.getOrDefault("Kv-Lock", lock).equals(lock)) {
            throw new IllegalStateException(
                    "a write has one lock; check further ones in a transaction, with Compare.createRevision");
        }
        return header("Kv-Lock", lock);
    }

    /** Lets the record expire after this time, unless it is written again. */
    public WriteOptions ttl(Duration time) {
        return header("Kv-Ttl", Json.duration(time));
    }

    /** Keeps the deadline or the lease of the record that this write replaces. */
    public WriteOptions keepTtl() {
        return header("Kv-Ttl", "keep");
    }

    /** Attaches the record to a lease. It is deleted when the lease expires or is revoked. */
    public WriteOptions lease(Lease lease) {
        return lease(lease.id());
    }

    /** Attaches the record to the lease with this ID, which another process may keep alive. */
    public WriteOptions lease(String id) {
        return header("Kv-Lease", id);
    }

    /** Sets the content type. By default it is {@code text/plain} for a string, and {@code application/octet-stream} for bytes. */
    public WriteOptions contentType(String type) {
        return header("Content-Type", type);
    }

    /**
     * Sets the idempotency key, of 1 to 255 visible characters. Writes with the same key are applied only once, even if they come
     * from different processes: always within 10 minutes, and within 24 hours unless a million other keys came between.
     * By default the client generates a key for each call, which covers only its own retries.
     */
    public WriteOptions idempotencyKey(String key) {
        isKeyGiven = true;
        return header(IDEMPOTENCY_KEY, key);
    }

    /** Sets the call's timeout, which includes all its retries. */
    public WriteOptions timeout(Duration newTimeout) {
        timeout = Objects.requireNonNull(newTimeout, "timeout");
        return this;
    }

    Duration timeoutOr(Duration otherwise) {
        return timeout == null ? otherwise : timeout;
    }

    WriteOptions contentTypeOr(String type) {
        headers.putIfAbsent("Content-Type", type);
        return this;
    }

    /** Moves the options that describe the record to those of an operation, and keeps those of the request. */
    void moveRecordOptionsTo(WriteOptions operation) {
        for (String name : List.of("Content-Type", "Kv-Ttl", "Kv-Lease")) {
            String value = headers.remove(name);
            if (value != null) {
                operation.header(name, value);
            }
        }
    }

    /** @param isRepeated whether the client retries writes; otherwise it generates no key */
    boolean hasKey(boolean isRepeated) {
        return isRepeated || isKeyGiven;
    }

    void addTo(Call call, boolean isRepeated) {
        call.boundTo(lockIncarnation, Lock.GONE);
        headers.forEach((name, value) -> {
            if (!name.equals(IDEMPOTENCY_KEY) || hasKey(isRepeated)) {
                call.header(name, value);
            }
        });
    }

    /** Adds the options to an operation of a transaction. Conditions are refused, as the transaction has its own. */
    void addTo(ObjectNode operation) {
        headers.forEach((name, value) -> {
            switch (name) {
                case "Content-Type" -> operation.put("content_type", value);
                case "Kv-Ttl" -> operation.put("ttl", value);
                case "Kv-Lease" -> operation.put("lease", value);
                case IDEMPOTENCY_KEY -> checkOfOperation(!isKeyGiven, name);
                default -> checkOfOperation(false, name);
            }
        });
        checkOfOperation(timeout == null, "timeout");
    }

    private static void checkOfOperation(boolean isValid, String name) {
        if (!isValid) {
            throw new IllegalArgumentException(name + " is for a whole transaction, not for one of its operations");
        }
    }
}

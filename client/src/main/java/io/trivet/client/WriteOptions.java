package io.trivet.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.client.http.Call;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * On what condition to write, and how long the record stays.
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

    WriteOptions() {}

    private WriteOptions header(String name, String value) {
        headers.put(name, value);
        return this;
    }

    /** Only if the key has no record. Otherwise the write fails with {@link ConditionFailedException}, as for the other two. */
    public WriteOptions ifAbsent() {
        return header("If-None-Match", "*");
    }

    /** Only if the key has a record. */
    public WriteOptions ifPresent() {
        return header("If-Match", "*");
    }

    /** Only if the key's record is still the one that this revision has written. */
    public WriteOptions ifRevision(long modRevision) {
        return header("If-Match", "\"" + modRevision + "\"");
    }

    /** Only while this lock is held, which the cluster decides. Otherwise the write fails with {@link LockLostException}. */
    public WriteOptions whileHeld(Lock lock) {
        return whileHeld(lock.key(), lock.token());
    }

    /** The same with a lock that another process holds, and for which this one works. */
    public WriteOptions whileHeld(String key, long token) {
        return header("Kv-Lock", Lock.header(key, token));
    }

    /** The record is deleted once this has passed, unless it is written again. */
    public WriteOptions ttl(Duration time) {
        return header("Kv-Ttl", Json.duration(time));
    }

    /** The record stays as long as the one that it replaces. */
    public WriteOptions keepTtl() {
        return header("Kv-Ttl", "keep");
    }

    /** The record ends with this lease. */
    public WriteOptions lease(Lease lease) {
        return lease(lease.id());
    }

    /** The same with a lease that another process keeps alive. */
    public WriteOptions lease(String id) {
        return header("Kv-Lease", id);
    }

    /** The content type. By default it is text for a string, and {@code application/octet-stream} for bytes. */
    public WriteOptions contentType(String type) {
        return header("Content-Type", type);
    }

    /**
     * The client makes a key for every write, so that it can repeat it. With one of your own, from 1 to 255 visible characters, you can
     * repeat it too: within 24 hours, whatever has become of this process, it is done once.
     */
    public WriteOptions idempotencyKey(String key) {
        isKeyGiven = true;
        return header(IDEMPOTENCY_KEY, key);
    }

    /** How long the call may take, with all its retries. */
    public WriteOptions timeout(Duration newTimeout) {
        timeout = newTimeout;
        return this;
    }

    Duration timeoutOr(Duration otherwise) {
        return timeout == null ? otherwise : timeout;
    }

    WriteOptions contentTypeOr(String type) {
        headers.putIfAbsent("Content-Type", type);
        return this;
    }

    /** @param isRepeated whether the client repeats writes; it makes no key otherwise */
    boolean hasKey(boolean isRepeated) {
        return isRepeated || isKeyGiven;
    }

    void addTo(Call call, boolean isRepeated) {
        headers.forEach((name, value) -> {
            if (!name.equals(IDEMPOTENCY_KEY) || hasKey(isRepeated)) {
                call.header(name, value);
            }
        });
    }

    /** For an operation of a transaction, which has conditions of its own. */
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

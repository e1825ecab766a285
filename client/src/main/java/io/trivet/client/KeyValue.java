package io.trivet.client;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A record as it was at some revision. Immutable.
 *
 * <pre>{@code
 * KeyValue db = client.get("config/db").orElseThrow();
 * client.put("config/db", db.text() + ",db4", o -> o.ifRevision(db.modRevision()));
 * }</pre>
 *
 * @param key the key; see {@link Keys} for binary ones
 * @param value the value; empty if only keys were requested
 * @param contentType the media type that the value was written with
 * @param modRevision the revision of its last write, which is also its ETag
 * @param createRevision the revision that created the key; for a lock, its fencing token
 * @param version the number of writes since then, beginning with 1
 * @param modified the time of its last write, by the leader's clock; null if release 0.1 wrote it
 * @param ttl the time that was left until its expiry, when the node sent it; null if it has no TTL of its own
 * @param lease the ID of its lease; null if it has none
 */
public record KeyValue(
        String key,
        byte[] value,
        String contentType,
        long modRevision,
        long createRevision,
        long version,
        @Nullable Instant modified,
        @Nullable Duration ttl,
        @Nullable String lease) {

    /** Copies the value. */
    public KeyValue {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(contentType, "contentType");
        value = value.clone();
    }

    /** Returns a copy of the value. */
    @Override
    public byte[] value() {
        return value.clone();
    }

    /** Returns the value, decoded as UTF-8. Other bytes are represented as in {@link Keys}, so writing the text back keeps them. */
    public String text() {
        return Keys.of(value);
    }

    /** Returns whether the other record has the same key, revision and value. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof KeyValue that
                && key.equals(that.key)
                && modRevision == that.modRevision
                && Arrays.equals(value, that.value);
    }

    @Override
    public int hashCode() {
        return key.hashCode() * 31 + Long.hashCode(modRevision);
    }

    /** Returns the key and the revision. It leaves out the value, which may be a secret. */
    @Override
    public String toString() {
        return key + " of revision " + modRevision;
    }
}

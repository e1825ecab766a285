package io.trivet.server.http;

import io.undertow.util.HttpString;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The headers with which a client can modify a write. Each {@link Route} names those that it accepts. */
enum WriteHeader {
    CONDITION(
            "PUT and DELETE of /v1/kv/{key} have conditions, and /v1/txn has \"compare\"", "If-Match", "If-None-Match"),
    TTL(
            "only a call of /v1 that writes one record has it; others have a ttl or lease in the body",
            "Kv-Ttl",
            "Kv-Lease"),
    LOCK("only /v1 has it, for writes of records and leases", "Kv-Lock"),
    IDEMPOTENCY_KEY(
            "only /v1 has it, for writes of records, leases, locks and quotas, and for new tokens", "Idempotency-Key"),
    INCARNATION("only /v1 has it, for records, leases and locks", "Kv-Incarnation"),
    /** A part of a value cannot be written, so no call accepts it. */
    RANGE("a value is written as a whole", "Content-Range"),
    /** Any other name with {@link #PREFIX}: a typo, or a response header that the client takes for a condition. */
    UNKNOWN("a write may have Kv-Ttl, Kv-Lease, Kv-Lock or Kv-Incarnation, and its condition is If-Match");

    private static final String PREFIX = "Kv-";

    /** Every write satisfies this header of reads. */
    private static final HttpString MIN_REVISION = new HttpString("Kv-Min-Revision");

    private static final Map<HttpString, WriteHeader> BY_NAME = new HashMap<>();

    static {
        for (WriteHeader header : values()) {
            header.names.forEach(name -> BY_NAME.put(new HttpString(name), header));
        }
    }

    private final String hint;

    @SuppressWarnings("ImmutableEnumChecker") // List.of cannot be changed
    private final List<String> names;

    WriteHeader(String hint, String... names) {
        this.hint = hint;
        this.names = List.of(names);
    }

    /** Returns null for a header that does not modify a write. */
    static @Nullable WriteHeader of(HttpString name) {
        boolean isOurs =
                name.toString().regionMatches(true, 0, PREFIX, 0, PREFIX.length()) && !name.equals(MIN_REVISION);
        return BY_NAME.getOrDefault(name, isOurs ? UNKNOWN : null);
    }

    List<String> names() {
        return names;
    }

    /** A hint for the error message on where the feature is available. */
    String hint() {
        return hint;
    }
}

package io.trivet.server.http;

import java.util.List;

/** The headers with which a client can modify a write. Each {@link Route} names those that it accepts. */
enum WriteHeader {
    CONDITION(
            "PUT and DELETE of /v1/kv/{key} have conditions, and /v1/txn has \"compare\"", "If-Match", "If-None-Match"),
    TTL("only a call that writes one record has it; others have a ttl or lease in the body", "Kv-Ttl", "Kv-Lease"),
    LOCK("only writes of records and leases have it", "Kv-Lock"),
    IDEMPOTENCY_KEY("only writes of records, leases and locks have it", "Idempotency-Key"),
    /** A part of a value cannot be written, so no call accepts it. */
    RANGE("a value is written as a whole", "Content-Range");

    private final String hint;

    @SuppressWarnings("ImmutableEnumChecker") // List.of cannot be changed
    private final List<String> names;

    WriteHeader(String hint, String... names) {
        this.hint = hint;
        this.names = List.of(names);
    }

    List<String> names() {
        return names;
    }

    /** A hint for the error message on where the feature is available. */
    String hint() {
        return hint;
    }
}

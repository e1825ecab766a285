package io.trivet.server.http;

import io.trivet.server.config.NodeConfig.Limits;

/**
 * The largest body that a call accepts.
 *
 * @param bytes the maximum size
 * @param detail the explanation for a client whose body is larger
 */
record BodyLimit(long bytes, String detail) {
    private static final int JSON_REST = 4096;

    static BodyLimit of(int bytes) {
        return new BodyLimit(bytes, "at most " + bytes + " bytes are accepted here");
    }

    /** The limit for a body that is a record's value. */
    static BodyLimit ofValue(Limits limits) {
        return new BodyLimit(limits.maxValueBytes(), "a value has at most " + limits.maxValueBytes() + " bytes");
    }

    /**
     * The limit for a transaction. It is capped by the memory for requests, or every attempt would be refused as
     * overload.
     */
    static BodyLimit ofTransaction(Limits limits) {
        int bytes = (int) Math.min(limits.maxTransactionBytes(), limits.maxInflightBytes());
        return new BodyLimit(bytes, "a transaction has at most " + bytes + " bytes");
    }

    /** The limit for a key and a value in JSON, which may need six bytes for one. Memory bounds it as it does a transaction. */
    static BodyLimit ofSet(Limits limits) {
        long bytes = 6L * (limits.maxKeyBytes() + limits.maxValueBytes()) + JSON_REST;
        return new BodyLimit(
                Math.min(bytes, limits.maxInflightBytes()), ofValue(limits).detail());
    }
}

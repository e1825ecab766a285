package io.trivet.server.cli.changes;

import io.trivet.client.KeyValue;

/**
 * A file or a record, as far as these commands compare it.
 *
 * @param expires whether it is a lock, or has a lease or a TTL
 */
@SuppressWarnings("ArrayRecordComponent") // values are large, and nothing changes them
record Entry(String key, byte[] value, String contentType, boolean expires) {
    /** A lock has a TTL or a lease too. */
    static Entry of(KeyValue record) {
        return new Entry(
                record.key(), record.value(), record.contentType(), record.ttl() != null || record.lease() != null);
    }
}

package io.trivet.statemachine.storage;

import io.trivet.statemachine.command.ExpiryTime;
import org.jspecify.annotations.Nullable;

/**
 * What the store holds for a key at some revision. The value array is not copied: the caller that gets a record owns it alone
 * and must not change the bytes while others may read them.
 *
 * @param modRevision the revision that wrote this record, at least 1
 * @param createRevision the revision that created the key, at most {@code modRevision}
 * @param version how many times the key was written since it was created, 1 for the first
 * @param ordinal the position, within its revision, of the change that wrote it, from 0
 * @param modifiedMillis when it was written, by the store's clock; 0 for a record from before timestamps existed
 * @param expiry when it expires; null if it never does. A stored record with a lease has null too, as the lease holds
 *     the expiry
 * @param lease the lease that it is attached to, 0 without one
 * @param holder the lock's holder; null when the record is not a lock
 * @param contentType the media type as the client wrote it, possibly empty
 * @param value the bytes, possibly none
 */
@SuppressWarnings("AvoidCommonTypeNames") // what the docs and the HTTP API call it; nothing here needs java.lang.Record
public record KeyRecord(
        long modRevision,
        long createRevision,
        long version,
        int ordinal,
        long modifiedMillis,
        @Nullable ExpiryTime expiry,
        long lease,
        @Nullable Holder holder,
        String contentType,
        byte[] value) {
    private static final byte[] NONE = {};

    /**
     * The holder of a lock.
     *
     * @param ticket the ticket of the request that got the lock
     * @param ttl the lock's TTL as the client wrote it; empty when it has a lease
     * @param hasReleased whether the holder has given the lock up. It then only keeps others out until it expires
     */
    public record Holder(byte[] ticket, String ttl, boolean hasReleased) {
        public Holder(byte[] ticket, String ttl) {
            this(ticket, ttl, false);
        }
    }

    /** Returns a copy with an empty value. */
    public KeyRecord withoutValue() {
        return new KeyRecord(
                modRevision,
                createRevision,
                version,
                ordinal,
                modifiedMillis,
                expiry,
                lease,
                holder,
                contentType,
                NONE);
    }

    /** The record's own effective expiry. A new leader renews locks that are not released, but no other records. */
    public @Nullable ExpiryTime expiryAt(ClusterTime time) {
        return holder == null || holder.hasReleased() || expiry == null ? expiry : time.renewed(expiry);
    }

    /** Returns a copy with another expiry, or with none. */
    public KeyRecord withExpiry(@Nullable ExpiryTime other) {
        return withExpiry(other, lease, holder);
    }

    /** Returns a copy with another expiry, lease and holder. */
    public KeyRecord withExpiry(@Nullable ExpiryTime other, long ofLease, @Nullable Holder heldBy) {
        return new KeyRecord(
                modRevision,
                createRevision,
                version,
                ordinal,
                modifiedMillis,
                other,
                ofLease,
                heldBy,
                contentType,
                value);
    }
}

package io.trivet.client.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The locks and elections that are held, through Trivet's API or etcd's, sorted by key.
 *
 * <pre>{@code
 * for (LockList.Entry lock : client.locks(Range.prefix("jobs/")).locks()) {
 *     System.out.println(lock.key() + " is held by " + lock.holder().value());
 * }
 * }</pre>
 *
 * @param more whether further locks follow the last one
 * @param complete false if the node had too many records to examine, so that locks or waiters may be missing
 */
public record LockList(long revision, List<Entry> locks, boolean more, boolean complete) {
    /** Creates the record, with copies of the collections. */
    public LockList {
        locks = List.copyOf(locks);
    }

    /**
     * A lock or an election.
     *
     * @param kind {@code lock}, {@code etcd_lock} or {@code etcd_election}
     * @param key with etcd's API, the name of the lock or election
     * @param waiting the number of waiters
     * @param waiters the first 10, in queue order
     */
    public record Entry(String kind, String key, Client holder, long waiting, List<Client> waiters) {
        /** Creates the record, with copies of the collections. */
        public Entry {
            Objects.requireNonNull(kind, "kind");
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(holder, "holder");
            waiters = List.copyOf(waiters);
        }
    }

    /**
     * A holder or a waiter. A waiter for the kind {@code lock} has only a value.
     *
     * @param value at most its first 256 bytes; {@code Keys.bytes} recovers those of a binary value
     * @param valueBytes the length of the whole value
     * @param token the fencing token; 0 if it has none yet
     * @param since when it acquired the lock; null with etcd's API
     * @param asked when it joined the queue; only with etcd's API
     * @param modified replaces {@code since} or {@code asked} once its record was rewritten: the time of that write
     * @param ttl the time left until it expires, if it does
     * @param lease the id of its lease, if it has one
     */
    public record Client(
            String value,
            long valueBytes,
            long token,
            @Nullable Instant since,
            @Nullable Instant asked,
            @Nullable Instant modified,
            @Nullable Duration ttl,
            @Nullable String lease) {
        /** Creates the record. Only components that are {@code @Nullable} may be null. */
        public Client {
            Objects.requireNonNull(value, "value");
        }
    }
}

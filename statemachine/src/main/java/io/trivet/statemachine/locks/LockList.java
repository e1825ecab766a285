package io.trivet.statemachine.locks;

import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.storage.KeyRecord;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The locks at one revision, in the order of their names. It has no tickets, because knowing a ticket is enough to get
 * the lock. Arrays are not copied.
 *
 * @param more whether further locks follow the last one
 * @param isComplete false when the store has too many candidates to examine them all, so that locks or waiters may be
 *     missing
 */
public record LockList(long revision, List<Lock> locks, boolean more, boolean isComplete) {
    /** How many waiters of a lock are listed; the others are only counted. */
    public static final int MAX_WAITERS = 10;

    /** Longer values are truncated. */
    public static final int MAX_VALUE_BYTES = 256;

    public enum Kind {
        /** One record, and a queue of requests. */
        LOCK,
        /** A queue of keys without values. */
        ETCD_LOCK,
        /** A queue of keys with values. */
        ETCD_ELECTION
    }

    /**
     * A lock that is held.
     *
     * @param name its key, or the prefix of its queue's keys before their last slash
     * @param waiters the first waiters, in order
     * @param waiting the total number of waiters
     */
    public record Lock(Kind kind, byte[] name, Client holder, List<Client> waiters, int waiting) {}

    /**
     * A holder or a waiter.
     *
     * @param value the start of its value
     * @param valueBytes the length of its whole value
     * @param record null for a request that waits, as it has none
     */
    public record Client(
            byte[] value, int valueBytes, @Nullable Written record) {
        private static final int MAX_CONTINUATION_BYTES = 3;

        static Client ofRequest(byte[] value) {
            return new Client(start(value), value.length, null);
        }

        /** @param record must carry its effective expiry */
        static Client of(KeyRecord record) {
            Written written = new Written(
                    record.createRevision(),
                    record.version(),
                    record.modifiedMillis(),
                    record.expiry(),
                    record.lease());
            return new Client(start(record.value()), record.value().length, written);
        }

        /** Truncates a value at a UTF-8 character boundary, so that text stays valid. */
        private static byte[] start(byte[] value) {
            if (value.length <= MAX_VALUE_BYTES) {
                return value;
            }
            int end = MAX_VALUE_BYTES;
            while (end > MAX_VALUE_BYTES - MAX_CONTINUATION_BYTES && (value[end] & 0xC0) == 0x80) {
                end--;
            }
            return Arrays.copyOf(value, end);
        }
    }

    /** The fields of a client's {@link KeyRecord} that the list shows. */
    public record Written(
            long createRevision,
            long version,
            long modifiedMillis,
            @Nullable ExpiryTime expiry,
            long lease) {}
}

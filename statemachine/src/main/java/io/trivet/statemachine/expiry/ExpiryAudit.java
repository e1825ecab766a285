package io.trivet.statemachine.expiry;

import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.RecordCodec;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * Checks that the rows of {@link ExpiryRows} are exactly those that the current records and the leases need. Single
 * use, one thread.
 */
public final class ExpiryAudit {

    private final View view;
    private final boolean hasAllLocks;
    private long due;
    private long leased;

    /**
     * A checksum that takes constant memory: what the records add to their leases, minus the totals that the leases
     * store.
     */
    private long unclaimed;

    public ExpiryAudit(View view) {
        this.view = view;
        this.hasAllLocks = LockIndex.isComplete(view);
    }

    /** Whether a record has the expiry rows that it needs. Must be called exactly once per record. */
    public boolean isNoted(byte[] key, byte[] row) {
        if (!RecordCodec.expires(row)) {
            return true;
        }
        require(!hasAllLocks || LockIndex.has(view, key, row), "the index of locks lacks one");
        KeyRecord record = RecordCodec.decodeWithoutValue(row);
        ExpiryTime expiry = record.expiry();
        if (expiry != null) {
            due++;
            return record.lease() == 0 && isDue(ExpiryRows.dueKey(expiry, key), expiry);
        }
        leased++;
        unclaimed += fingerprint(record.lease(), 1, Leases.bytes(key, row));
        return view.get(Family.META, ExpiryRows.keyOfLease(record.lease(), key)) != null;
    }

    private boolean isDue(byte[] place, ExpiryTime expiry) {
        return Arrays.equals(view.get(Family.META, place), ExpiryRows.ttl(expiry));
    }

    /** @throws StoreException when a lease is inconsistent with its records, or a row exists that nothing needs */
    public void requireNothingElse() {
        ExpiryRows.forEachLease(view, this::requireAgrees);
        require(unclaimed == 0, "a lease has ended before its records, or does not agree with them");
        require(count(ExpiryRows.DUE) == due, "it ends what it does not have");
        require(count(ExpiryRows.KEY_OF_LEASE) == leased, "a lease has a record that is not there");
        require(LockIndex.hasOnlyLocks(view), "the index of locks has a key that is none");
        LockWaiters.audit(view);
    }

    private void requireAgrees(Lease lease) {
        due++;
        unclaimed -= fingerprint(lease.id(), lease.keys(), lease.bytes());
        require(isDue(ExpiryRows.dueKey(lease.expiry(), lease.id()), lease.expiry()), "nothing says when a lease ends");
    }

    /** A hash that is linear in keys and bytes, so the fingerprints of a lease's records add up to the lease's own. */
    private static long fingerprint(long lease, int keys, long bytes) {
        SplittableRandom factors = new SplittableRandom(lease);
        return keys * factors.nextLong() + bytes * factors.nextLong();
    }

    private long count(byte kind) {
        try (Cursor rows = Meta.rows(view, kind)) {
            return rows.skip(Integer.MAX_VALUE);
        }
    }

    private static void require(boolean agrees, String problem) {
        if (!agrees) {
            throw new StoreException("the store contradicts itself: " + problem);
        }
    }
}

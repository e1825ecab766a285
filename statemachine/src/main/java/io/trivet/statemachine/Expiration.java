package io.trivet.statemachine;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.expiry.Lease;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.Outcome.Reason;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.RecordCodec;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Revokes leases, and deletes expired leases, records, tokens and idempotency results. Single use, on the apply thread.
 */
final class Expiration {
    /** After deleting this many bytes, the rest is left to a later command, because expiry blocks other writes. */
    private static final long MAX_BYTES = 8 << 20;

    private static final int PREFETCH_KEYS = 8;

    private final ApplyBatch batch;
    private long records;
    private long bytes;

    Expiration(ApplyBatch batch) {
        this.batch = batch;
    }

    /** Revokes a lease. Its keys must be in the database. */
    Outcome revoke(long id) {
        Lease lease = batch.leases().lease(id);
        if (lease == null) {
            return batch.rejected(Reason.LEASE_NOT_FOUND);
        }
        delete(lease, false);
        return new Outcome.RecordsDeleted(batch.state().revision(), records);
    }

    /** Deletes what has expired. All of it must be in the database. */
    Outcome expire(Command.Expire expire) {
        batch.noteHour();
        batch.indexOlderLocks();
        batch.expireTokens();
        batch.expireOutcomes();
        if (batch.isMigrating()) { // etcd expires its leases, and the migration copies that
            return new Outcome.RecordsDeleted(batch.state().revision(), 0);
        }
        expireRecords(expire.keys());
        for (long id : expire.leases()) {
            Lease lease = batch.leases().lease(id);
            if (lease != null && bytes < MAX_BYTES) {
                expire(lease);
            }
        }
        return new Outcome.RecordsDeleted(batch.state().revision(), records);
    }

    /**
     * Deletes a lease if it has expired. If a new leader has renewed it, stores the new deadline, so that the lease is
     * not found due again before then.
     */
    private void expire(Lease lease) {
        ExpiryTime expiry = batch.leases().time().renewed(lease.expiry());
        if (batch.leases().time().hasExpired(expiry)) {
            delete(lease, true);
        } else if (!expiry.equals(lease.expiry())) {
            batch.leases().setExpiry(batch.batch(), lease, expiry);
        }
    }

    private void expireRecords(List<byte[]> keys) {
        TreeMap<byte[], KeyDraft> expiredRecords = new TreeMap<>(Arrays::compareUnsigned);
        forEach(keys, MAX_BYTES, key -> {
            byte[] row = batch.currentRow(key);
            KeyRecord record = row != null && RecordCodec.expires(row) ? RecordCodec.decodeWithoutValue(row) : null;
            ExpiryTime expiry =
                    record == null ? null : record.expiryAt(batch.leases().time());
            if (row == null || record == null || expiry == null) {
                return;
            } else if (batch.leases().time().hasExpired(expiry)) {
                expiredRecords.put(key, deleted(key, row, true));
            } else if (!expiry.equals(record.expiry())) {
                batch.replace(key, RecordCodec.encode(batch.record(row).withExpiry(expiry)));
                bytes += RecordCodec.wholeBytes(row);
            }
        });
        change(expiredRecords.values());
    }

    /** Visits keys, prefetching a few at a time, until {@code maxBytes} have been deleted. */
    private void forEach(List<byte[]> keys, long maxBytes, Consumer<byte[]> use) {
        for (int i = 0; i < keys.size() && bytes < maxBytes; i += PREFETCH_KEYS) {
            List<byte[]> next = keys.subList(i, Math.min(i + PREFETCH_KEYS, keys.size()));
            batch.lookUp(next);
            next.forEach(use);
            batch.reportProgress();
        }
    }

    private void delete(Lease lease, boolean expired) {
        TreeMap<byte[], KeyDraft> keys = new TreeMap<>(Arrays::compareUnsigned);
        forEach(
                batch.leases().keys(lease, batch::reportProgress),
                Long.MAX_VALUE,
                key -> keys.put(key, deleted(key, Objects.requireNonNull(batch.currentRow(key)), expired)));
        change(keys.values());
        batch.leases().remove(batch.batch(), lease);
    }

    private KeyDraft deleted(byte[] key, byte[] row, boolean expired) {
        bytes += key.length + RecordCodec.wholeBytes(row);
        KeyDraft draft = new KeyDraft(key, row, null);
        draft.expired = expired;
        return draft;
    }

    private void change(Collection<KeyDraft> deleted) {
        if (!deleted.isEmpty()) {
            batch.change(deleted);
            records += deleted.size();
        }
    }
}

package io.trivet.statemachine.checkpoint;

import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.accounts.Tokens;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.expiry.ExpiryRows;
import io.trivet.statemachine.expiry.Leases;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.Keys;
import io.trivet.statemachine.storage.LongValues;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.RecordCodec;
import io.trivet.statemachine.storage.StoreOptions;
import io.trivet.statemachine.storage.StoreState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Supplier;

/**
 * The content of a checkpoint as etcd keeps it: current records in the order of their revisions, and leases. A record
 * with a ttl of its own gets a lease. The records are sorted in a separate database, without their long values, so
 * memory use does not grow with them. One thread.
 */
public final class RecordsByRevision implements AutoCloseable {
    private static final StoreOptions SMALL = new StoreOptions(8 << 20, 1 << 20, 16 << 20);
    private static final int BATCH_BYTES = 4 << 20;
    private static final int KEY_START = Long.BYTES + Integer.BYTES;

    private final Database store;
    private final Database sorted;

    /** Receives records. */
    public interface RecordVisitor {
        /**
         * @param record the record with its lease, and perhaps without its value
         * @param value reads the value
         */
        void visit(byte[] key, KeyRecord record, int valueBytes, Supplier<byte[]> value) throws IOException;
    }

    /** Receives leases. */
    public interface LeaseVisitor {
        void visit(long id, long ttlMillis) throws IOException;
    }

    private RecordsByRevision(Database store, Database sorted) {
        this.store = store;
        this.sorted = sorted;
    }

    /**
     * Sorts the records of a checkpoint, which it does not change.
     *
     * @param work a directory that does not exist; the caller deletes it
     * @throws StoreException when the checkpoint cannot be read, or the directory cannot be written
     */
    public static RecordsByRevision open(Path checkpoint, Path work) {
        Database store = Database.openToRead(checkpoint, SMALL);
        Database sorted = null;
        try {
            sorted = Database.create(work, SMALL);
            RecordsByRevision records = new RecordsByRevision(store, sorted);
            records.sort();
            return records;
        } catch (RuntimeException | Error e) {
            if (sorted != null) {
                sorted.close();
            }
            store.close();
            throw e;
        }
    }

    private void sort() {
        long now = new Leases(store).time().millis();
        try (View view = store.view();
                Cursor rows = view.rows(Family.LATEST);
                Batch batch = sorted.batch()) {
            long madeLease = 0;
            for (; rows.hasRow(); rows.next()) {
                byte[] row = rows.value();
                KeyRecord record = RecordCodec.decodeWithoutValue(row);
                ExpiryTime expiry = record.expiry();
                if (expiry != null) {
                    do {
                        madeLease++;
                    } while (ExpiryRows.find(view, madeLease) != null);
                    putLease(batch, madeLease, record.holder() == null ? expiry.left(now) : expiry.ttlMillis());
                }
                byte[] place = concat(Keys.change(record.modRevision(), record.ordinal()), rows.key());
                long lease = expiry == null ? record.lease() : madeLease;
                batch.put(Family.CHANGES, place, concat(Keys.number(lease), row));
                writeIfFull(batch);
            }
            ExpiryRows.forEachLease(view, lease -> {
                putLease(batch, lease.id(), lease.expiry().ttlMillis());
                writeIfFull(batch);
            });
            sorted.write(batch);
        }
    }

    private static void putLease(Batch batch, long id, long ttlMillis) {
        batch.put(Family.META, Keys.number(id), Keys.number(ttlMillis));
    }

    private void writeIfFull(Batch batch) {
        if (batch.bytes() >= BATCH_BYTES) {
            sorted.write(batch);
            batch.reset();
        }
    }

    private static byte[] concat(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length)
                .put(first)
                .put(second)
                .array();
    }

    public StoreState state() {
        return Meta.open(store);
    }

    public Accounts accounts() {
        return new Tokens(store).all();
    }

    public void records(RecordVisitor visitor) throws IOException {
        LongValues values = new LongValues(store);
        try (Cursor rows = sorted.rows(Family.CHANGES, new byte[0], null)) {
            for (; rows.hasRow(); rows.next()) {
                byte[] place = rows.key();
                byte[] both = rows.value();
                byte[] row = Arrays.copyOfRange(both, Long.BYTES, both.length);
                visitor.visit(
                        Arrays.copyOfRange(place, KEY_START, place.length),
                        RecordCodec.decodeWithoutValue(row)
                                .withExpiry(null, ByteBuffer.wrap(both).getLong(), null),
                        RecordCodec.isValueApart(row)
                                ? RecordCodec.bytesApart(row)
                                : RecordCodec.fields(row).valueLength(),
                        () -> values.record(row).value());
            }
        }
    }

    /** Visits the leases in the order of their IDs. */
    public void leases(LeaseVisitor visitor) throws IOException {
        try (Cursor rows = sorted.rows(Family.META, new byte[0], null)) {
            for (; rows.hasRow(); rows.next()) {
                visitor.visit(
                        ByteBuffer.wrap(rows.key()).getLong(),
                        ByteBuffer.wrap(rows.value()).getLong());
            }
        }
    }

    @Override
    public void close() {
        sorted.close();
        store.close();
    }
}

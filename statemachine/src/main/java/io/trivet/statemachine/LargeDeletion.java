package io.trivet.statemachine;

import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.Keys;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.RowSource;
import io.trivet.statemachine.storage.Version;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the records of a transaction's {@link Sweep}s, which belong to the store's newest revision. They may be more
 * than fit into memory, so they are written in {@linkplain ApplyBatch#writeStep steps}. The first step has everything
 * else of the entry, and this plan. The last one deletes the plan. So a store that has a plan when it is opened has
 * crashed in between, and can finish the revision without its log. Runs on the apply thread.
 *
 * @param author of the revision, whose first change may be in a later step
 */
record LargeDeletion(List<Part> parts, String author) {
    private static final int VERSION = 2;

    /** The format version of plans without an author, as all are before {@link Level#STAMPS}. */
    private static final int WITHOUT_AUTHOR = 1;

    private static final int PART_BYTES = 4 * Integer.BYTES;

    /**
     * The records from {@code first} to {@code last} (inclusive) that are older than the revision.
     *
     * @param ordinal the ordinal of the change that deletes the first of them
     */
    record Part(byte[] first, byte[] last, int ordinal, int records) {}

    /** The deletion that a crash has interrupted; null when there is none. */
    static @Nullable LargeDeletion interrupted(RowSource rows) {
        byte[] row = rows.get(Family.META, Meta.DELETING);
        if (row == null) {
            return null;
        }
        ByteReader in = new ByteReader(row, "the plan of a large deletion");
        int version = in.version(VERSION);
        List<Part> parts = in.list(PART_BYTES, one -> new Part(one.bytes(), one.bytes(), one.size(), one.size()));
        String author = version == WITHOUT_AUTHOR ? "" : in.text();
        in.end();
        return new LargeDeletion(parts, author);
    }

    byte[] encode() {
        ByteWriter plan = new ByteWriter(PART_BYTES * (1 + parts.size()))
                .unsignedByte(author.isEmpty() ? WITHOUT_AUTHOR : VERSION)
                .list(
                        parts,
                        (part, out) -> out.bytes(part.first())
                                .bytes(part.last())
                                .count(part.ordinal())
                                .count(part.records()));
        return (author.isEmpty() ? plan : plan.text(author)).toBytes();
    }

    /** Writes all steps that are left. The entry must be {@linkplain ApplyBatch#advance marked as applied}. */
    void run(Database database, ApplyBatch pending) {
        pending.continueAs(author);
        pending.batch().put(Family.META, Meta.DELETING, encode());
        pending.writeStep();
        for (Part part : parts) {
            delete(part, nextOrdinal(database, pending.state().revision(), part), pending);
        }
        pending.batch().delete(Family.META, Meta.DELETING);
        pending.writeStep();
    }

    /** Where a part continues: after the changes that it has written before a crash. */
    private static int nextOrdinal(Database database, long revision, Part part) {
        RowSource.Row last = database.lastRow(
                Family.CHANGES,
                Keys.change(revision, part.ordinal()),
                Keys.change(revision, part.ordinal() + part.records() - 1));
        return last == null ? part.ordinal() : ByteBuffer.wrap(last.key()).getInt(Long.BYTES) + 1;
    }

    private static void delete(Part part, int next, ApplyBatch pending) {
        long revision = pending.state().revision();
        int ordinal = next;
        for (KeyRange rest = KeyRange.ALL.from(part.first()).upTo(part.last()); rest != null; ) {
            try (Cursor rows = pending.rows(rest)) {
                for (; rows.hasRow() && !pending.isStepFull(); rows.next()) {
                    byte[] row = rows.value();
                    if (Version.of(row).modRevision() < revision) { // not a put, nor a lock that was handed over
                        pending.deleteAt(rows.key(), row, ordinal++);
                    }
                }
                rest = rows.hasRow() ? rest.from(rows.key()) : null;
            }
            if (pending.isStepFull()) {
                pending.writeStep();
            }
        }
        if (ordinal != part.ordinal() + part.records()) {
            throw new StoreException("the store contradicts itself: revision " + revision + " has counted "
                    + part.records() + " records in a range, and deleted " + (ordinal - part.ordinal()));
        }
    }
}

package io.trivet.statemachine;

import io.trivet.statemachine.command.CopiedRecord;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.Worker;
import io.trivet.statemachine.expiry.ExpiryAudit;
import io.trivet.statemachine.quota.Quotas;
import io.trivet.statemachine.storage.Change;
import io.trivet.statemachine.storage.Change.Kind;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.Keys;
import io.trivet.statemachine.storage.LongValues;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.RecordCodec;
import io.trivet.statemachine.storage.RevisionTimes;
import io.trivet.statemachine.storage.StoreState;
import io.trivet.statemachine.storage.SupersededValues;
import io.trivet.statemachine.storage.Version;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a store's content could have resulted from applying commands:
 *
 * <ul>
 *   <li>Every revision after the compacted one has its changes.
 *   <li>The record that a change wrote exists exactly once: as the key's current record, or in the change that
 *       superseded it.
 *   <li>{@code history} notes exactly the changes that it should.
 * </ul>
 *
 * <p>So nothing is missing, and nothing is left that compaction should have deleted. Single use, one thread; takes one
 * bit of memory per revision.
 *
 * <p>A lookup for each row would take most of the time. So an audit reads the families in order, and compares sums of
 * fingerprints: those of the rows that other rows call for, and those of the rows that are there. Sums cannot say which
 * row is wrong, so an audit that fails is repeated with the lookups.
 */
final class Audit {
    private final View view;
    private final boolean looksUp;
    private final StoreState state;
    private final LongConsumer progress;
    private final RevisionTimes.@Nullable Moment oldestTime;

    /** Whether revision 1 may have no change, as in a store that reached it without a write. */
    private final boolean mayBeginEmpty;

    /** The revisions whose first change has had its record found, indexed by distance from the compacted revision. */
    private final BitSet found = new BitSet();

    /** The sum of the fingerprints of the changes with an ordinal above 0, minus those whose record was found. */
    private long laterMissing;

    /** The sum of the fingerprints of the records that changes wrote, minus those of the records that are there. */
    private long recordsMissing;

    /** The sum of the fingerprints of the rows of {@code history} that changes call for. */
    private long notes;

    private long keys;
    private long superseded;
    private long changes;
    private long readBytes;

    /** The sum of the fingerprints of the long values that records refer to. */
    private long longValues;

    /** The sum of the fingerprints of the values that are stored apart. A second thread computes it. */
    private long storedValues;

    private Audit(View view, LongConsumer progress, boolean looksUp) {
        this.looksUp = looksUp;
        this.progress = progress;
        this.view = view;
        this.state = Meta.state(view);
        this.oldestTime = RevisionTimes.oldest(view);
        this.mayBeginEmpty = Meta.level(view) >= Level.FIRST_REVISION;
    }

    /**
     * @param progress receives the number of bytes of records and values read so far
     * @throws StoreException naming the first inconsistency
     */
    static AuditReport run(View view, LongConsumer progress) {
        try {
            return new Audit(view, progress, false).run();
        } catch (StoreException unnamed) {
            new Audit(view, progress, true).run();
            throw unnamed;
        }
    }

    private AuditReport run() {
        require(
                state.compactedRevision() <= state.revision(),
                "it is compacted to revision " + state.compactedRevision() + ", beyond revision " + state.revision());
        try (Worker values = new Worker("trivet-audit")) {
            values.submit(this::readValues);
            auditLatest();
            require(keys == state.keys(), "it has " + keys + " keys and counts " + state.keys());
            auditChanges();
            auditHistory();
            Quotas.audit(view);
            values.await();
        } catch (IOException e) {
            throw new StoreException("the audit was interrupted", e);
        }
        require(storedValues == longValues, "its long values are not those of its records");
        return new AuditReport(state.revision(), state.compactedRevision(), keys, superseded, changes);
    }

    private void auditLatest() {
        ExpiryAudit expiries = new ExpiryAudit(view);
        try (Cursor rows = view.rows(Family.LATEST)) {
            for (; rows.hasRow(); rows.next()) {
                auditRecord(rows.key(), rows.value());
                require(expiries.isNoted(rows.key(), rows.value()), "nothing says when a record ends", rows.key());
                keys++;
            }
        }
        expiries.requireNothingElse();
    }

    /** Checks a current or superseded record against the change that wrote it, unless that is compacted. */
    private void auditRecord(byte[] key, byte[] row) {
        KeyRecord record = RecordCodec.decodeWithoutValue(row);
        longValues += RecordCodec.isValueApart(row) ? fingerprint(LongValues.key(row), RecordCodec.bytesApart(row)) : 0;
        read(row);
        long revision = record.modRevision();
        requireConsistentVersion(key, record);
        require(revision <= state.revision(), "a record is newer than the store", key);
        if (revision <= state.compactedRevision()) {
            return;
        }
        long fingerprint = fingerprint(key, revision, record.ordinal(), record.version(), record.createRevision());
        recordsMissing -= fingerprint;
        if (looksUp) {
            Change change = change(revision, record.ordinal());
            boolean written = change != null && written(revision, record.ordinal(), change) == fingerprint;
            require(written, "revision " + revision + " did not write what is there", key);
        }
        if (!find(revision, record.ordinal())) {
            throw inconsistency("the record of revision " + revision + " is there twice", key);
        }
    }

    /** The fingerprint of the record that a change wrote; 0 if it wrote none. */
    private static long written(long revision, int ordinal, Change change) {
        if (!change.kind().leavesRecord()) {
            return 0;
        }
        byte[] row = change.previous();
        if (row == null || change.kind() == Kind.RECREATE) {
            return fingerprint(change.key(), revision, ordinal, 1, revision);
        }
        Version previous = Version.of(row);
        return fingerprint(change.key(), revision, ordinal, previous.number() + 1, previous.createRevision());
    }

    /**
     * Marks a change's record as found. Returns false for a duplicate, which it detects only for a revision's first
     * change.
     */
    private boolean find(long revision, int ordinal) {
        if (ordinal > 0) {
            laterMissing -= fingerprint(revision, ordinal);
            return true;
        }
        boolean first = !found.get(distance(revision));
        found.set(distance(revision));
        return first;
    }

    private static void requireConsistentVersion(byte[] key, KeyRecord record) {
        boolean consistent = CopiedRecord.isConsistent(record.createRevision(), record.modRevision(), record.version());
        require(consistent, "a record's version contradicts its revisions", key);
    }

    /**
     * All changes except those of a {@linkplain Meta#putRecalled recalled} revision, which lack their previous records.
     */
    private Cursor wholeChanges() {
        return Meta.recalled(view) == state.compactedRevision()
                ? view.rows(Family.CHANGES, Keys.change(state.compactedRevision() + 1, 0), null)
                : view.rows(Family.CHANGES);
    }

    private void auditChanges() {
        try (Cursor rows = wholeChanges()) {
            for (long revision = state.compactedRevision() + 1; revision <= state.revision(); revision++) {
                int ordinal = 0;
                while (rows.hasRow() && Arrays.equals(rows.key(), Keys.change(revision, ordinal))) {
                    laterMissing += ordinal == 0 ? 0 : fingerprint(revision, ordinal);
                    auditChange(revision, ordinal++, Change.decode(rows.value()));
                    rows.next();
                    changes++;
                }
                if (ordinal == 0) {
                    found.set(distance(revision));
                }
                require(
                        ordinal > 0 || (revision == 1 && mayBeginEmpty),
                        "the change of revision " + revision + " is not where it should be");
            }
            require(!rows.hasRow(), "it has changes that it should not have");
        }
        long missing = state.compactedRevision() + 1 + found.nextClearBit(0);
        require(missing > state.revision(), "the record of revision " + missing + " is missing");
        require(laterMissing == 0, "a record of a revision with several changes is missing, or there twice");
        require(recordsMissing == 0, "its records are not those that its changes wrote");
    }

    private void auditChange(long revision, int ordinal, Change change) {
        boolean needsStamp = ordinal == 0 && oldestTime != null && revision > oldestTime.revision();
        require(
                needsStamp == (change.stamp() != null),
                "the time of revision " + revision + " is not where it should be");
        recordsMissing += written(revision, ordinal, change);
        byte[] previous = change.previous();
        if (previous != null) {
            boolean earlier = Version.of(previous).modRevision() < revision;
            require(earlier, "revision " + revision + " superseded a later one", change.key());
            auditRecord(change.key(), previous);
            superseded++;
        }
        if (previous != null && RecordCodec.isValueApart(previous)) {
            boolean isNoted = expectNote(Keys.supersededValue(revision, ordinal), SupersededValues.note(previous));
            require(isNoted, "the value that revision " + revision + " superseded is not noted", change.key());
        }
        if (!change.kind().leavesRecord()) {
            find(revision, ordinal); // it wrote no record that could be missing
        }
        if (change.isNoted()) {
            boolean byKey = expectNote(Keys.history(change.key(), revision), Change.noted(ordinal));
            boolean byRevision = expectNote(Keys.note(revision, ordinal), change.key());
            require(byKey && byRevision, "revision " + revision + " is not noted in the history", change.key());
        }
    }

    /** Adds a row that {@code history} must have. Returns false if a lookup shows that it does not. */
    private boolean expectNote(byte[] key, byte[] value) {
        notes += fingerprint(key, fingerprint(value, 0));
        return !looksUp || Arrays.equals(view.get(Family.HISTORY, key), value);
    }

    /** Checks that {@code history} has the expected rows. After lookups, a difference can only be an extra row. */
    private void auditHistory() {
        long stored = 0;
        try (Cursor rows = view.rows(Family.HISTORY)) {
            for (; rows.hasRow(); rows.next()) {
                stored += fingerprint(rows.key(), fingerprint(rows.value(), 0));
            }
        }
        require(stored == notes, "its history notes changes that it does not have");
    }

    /**
     * Reads the long values sequentially and compares two sums, because a lookup per record would cause random disk
     * reads.
     */
    private void readValues() {
        try (Cursor rows = view.rows(Family.VALUES)) {
            for (; rows.hasRow(); rows.next()) {
                byte[] value = rows.value();
                storedValues += fingerprint(rows.key(), value.length);
                read(value);
            }
        }
    }

    private static long fingerprint(byte[] key, long revision, int ordinal, long version, long createRevision) {
        return fingerprint(key, fingerprint(fingerprint(fingerprint(revision, ordinal), version), createRevision));
    }

    private static long fingerprint(long first, long second) {
        return new SplittableRandom(new SplittableRandom(first).nextLong() + second).nextLong();
    }

    private static long fingerprint(byte[] key, long number) {
        long hash = fingerprint(number, key.length);
        for (byte next : key) {
            hash = new SplittableRandom(hash + next).nextLong();
        }
        return hash;
    }

    private synchronized void read(byte[] bytes) {
        readBytes += bytes.length;
        progress.accept(readBytes);
    }

    private int distance(long revision) {
        return Math.toIntExact(revision - state.compactedRevision() - 1);
    }

    private @Nullable Change change(long revision, int ordinal) {
        byte[] row = view.get(Family.CHANGES, Keys.change(revision, ordinal));
        return row == null ? null : Change.decode(row);
    }

    private static void require(boolean agrees, String problem) {
        if (!agrees) {
            throw new StoreException("the store contradicts itself: " + problem);
        }
    }

    private static void require(boolean agrees, String problem, byte[] key) {
        if (!agrees) {
            throw inconsistency(problem, key);
        }
    }

    private static StoreException inconsistency(String problem, byte[] key) {
        String text = new String(key, StandardCharsets.ISO_8859_1);
        boolean printable = text.chars().allMatch(c -> c > ' ' && c < 0x7F);
        return new StoreException("the store contradicts itself: " + problem + ", key "
                + (printable ? text : "0x" + HexFormat.of().formatHex(key)));
    }
}

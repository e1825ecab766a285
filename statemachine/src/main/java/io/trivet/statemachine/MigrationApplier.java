package io.trivet.statemachine;

import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.CopiedRecord;
import io.trivet.statemachine.command.KeyBytes;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.MigrationStep;
import io.trivet.statemachine.command.MigrationStep.CopiedLease;
import io.trivet.statemachine.command.MigrationStep.Position;
import io.trivet.statemachine.expiry.ExpiryRows;
import io.trivet.statemachine.expiry.Lease;
import io.trivet.statemachine.expiry.Leases;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.Outcome.Reason;
import io.trivet.statemachine.storage.Change;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.LongValues;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.Migration;
import io.trivet.statemachine.storage.RecordCodec;
import io.trivet.statemachine.storage.Version;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Applies one {@link MigrationStep}. All earlier entries must be in the database. Single use, on the apply thread. */
final class MigrationApplier {
    private static final String CONTENT_TYPE = "application/octet-stream";
    private static final byte[] FIRST_KEY = {};

    /** The first ordinal for copied long values. It is above the ordinal of any change of a migration. */
    private static final int FIRST_COPIED_ORDINAL = 1 << 20;

    /** How many records, or leases, one step of an abort deletes. */
    private static final int MAX_ABORT_DELETIONS = 5_000;

    /** From {@link Level#ABORT_BYTE_LIMIT} on, a step of an abort also stops after this many bytes of keys. */
    private static final int MAX_ABORT_KEY_BYTES = 8 << 20;

    private final Database database;
    private final ApplyBatch pending;
    private final Batch batch;
    private final Leases leases;
    private final @Nullable Migration before;
    private long longValues;
    private long changedBytes;
    private boolean replacesRecords;

    MigrationApplier(Database database, ApplyBatch pending, @Nullable Migration before) {
        this.database = database;
        this.pending = pending;
        this.batch = pending.batch();
        this.leases = pending.leases();
        this.before = before;
        this.longValues = before == null ? 0 : before.longValues();
    }

    /** Whether the step may have changed records without writing history. */
    boolean replacesRecords() {
        return replacesRecords;
    }

    /** @param index the index of the command's log entry */
    Outcome apply(Command.Migrate command, long index) {
        Reason refusal = apply(command.source(), command.step(), index);
        return refusal == null ? new Outcome.Migrated(pending.state().revision()) : pending.rejected(refusal);
    }

    /** Applies a step. Like the methods below, returns the reason for rejecting it, or null on success. */
    private @Nullable Reason apply(long source, MigrationStep step, long index) {
        if (step instanceof MigrationStep.Abort) {
            return before == null ? Reason.MIGRATION_ELSEWHERE : abort();
        } else if (source == Migration.ABORTED || (before != null && before.source() != source)) {
            return Reason.MIGRATION_ELSEWHERE;
        } else if (step instanceof MigrationStep.Begin begin) {
            return begin(source, begin.revision());
        } else if (before == null) {
            return Reason.MIGRATION_ELSEWHERE;
        } else if (step instanceof MigrationStep.SetLeases set) {
            set.leases().forEach(this::setLease);
            return null;
        } else if (step instanceof MigrationStep.Copy copy) {
            return copy(source, new Position(pending.state().revision(), before.nextKey()), copy);
        } else if (before.nextKey() != null) {
            return Reason.MIGRATION_ELSEWHERE;
        } else if (step instanceof MigrationStep.Follow follow) {
            return follow(follow.changes());
        } else if (step instanceof MigrationStep.Recall recall) {
            return recall(recall);
        } else if (step instanceof MigrationStep.Finish finish) {
            return finish(finish, index);
        }
        throw new AssertionError(step);
    }

    private @Nullable Reason begin(long source, long revision) {
        if (revision < pending.state().revision()
                || (before == null && pending.state().keys() > 0)) {
            return Reason.MIGRATION_ELSEWHERE;
        }
        Meta.deleteHistory(database, batch, pending.state());
        Migration.putFinished(batch, 0);
        moveTo(source, new Position(revision, FIRST_KEY));
        return null;
    }

    private void moveTo(long source, Position position) {
        pending.skipTo(position.revision());
        Migration.put(batch, new Migration(source, position.nextKey(), longValues));
        replacesRecords = true;
    }

    private @Nullable Reason copy(long source, Position here, MigrationStep.Copy copy) {
        long revision = copy.to().revision();
        if (here.nextKey() == null || !here.isSameAs(copy.from()) || revision < here.revision()) {
            return Reason.MIGRATION_ELSEWHERE;
        }
        Map<KeyBytes, KeyDraft> drafts = new LinkedHashMap<>();
        for (CopiedRecord record : copy.records()) {
            if (record.modRevision() > revision) {
                return Reason.MIGRATION_DIFFERS;
            }
            drafts.put(new KeyBytes(record.key()), draft(record, copiedOrdinal(record), 0));
        }
        if (!makeLeases(copy.records(), drafts.values())) {
            return Reason.LEASE_FULL;
        }
        drafts.values().forEach(draft -> pending.load(draft.key, draft.row));
        moveTo(source, copy.to());
        return null;
    }

    private int copiedOrdinal(CopiedRecord record) {
        return record.value().length < LongValues.MIN_BYTES
                ? 0
                : FIRST_COPIED_ORDINAL + (int) (longValues++ % (Integer.MAX_VALUE - FIRST_COPIED_ORDINAL));
    }

    private KeyDraft draft(CopiedRecord record, int ordinal, long modifiedMillis) {
        byte[] row = record.isDeletion()
                ? null
                : RecordCodec.encode(new KeyRecord(
                        record.modRevision(),
                        record.createRevision(),
                        record.version(),
                        ordinal,
                        modifiedMillis,
                        null,
                        record.lease(),
                        null,
                        CONTENT_TYPE,
                        record.value()));
        return new KeyDraft(record.key(), pending.currentRow(record.key()), row);
    }

    /**
     * Creates the missing leases of these records, with no time left. Returns whether all leases stay within their
     * limits.
     */
    private boolean makeLeases(List<CopiedRecord> records, Collection<KeyDraft> drafts) {
        for (CopiedRecord record : records) {
            if (record.lease() != 0 && leases.lease(record.lease()) == null) {
                leases.copy(batch, record.lease(), 1, 0);
            }
        }
        return pending.hasRoomFor(drafts);
    }

    /** Creates, updates or removes a copied lease. A lease that is gone in etcd stays while it has records. */
    private void setLease(CopiedLease copied) {
        Lease known = leases.lease(copied.id());
        if (copied.ttl() > 0 || (known != null && known.keys() > 0)) {
            leases.copy(batch, copied.id(), Math.max(1, copied.ttl()), copied.left());
        } else if (known != null) {
            leases.remove(batch, known);
        }
    }

    /** Replays revisions in order. If one is rejected, those before it stay applied. */
    private @Nullable Reason follow(List<CopiedRecord> changes) {
        for (int first = 0, end = 0; first < changes.size(); first = end) {
            while (end < changes.size()
                    && changes.get(end).modRevision() == changes.get(first).modRevision()) {
                end++;
            }
            Reason refusal = makeRevision(changes.subList(first, end));
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    private @Nullable Reason makeRevision(List<CopiedRecord> changes) {
        if (changes.get(0).modRevision() != pending.state().revision() + 1) {
            return Reason.MIGRATION_ELSEWHERE;
        }
        Map<KeyBytes, KeyDraft> drafts = new LinkedHashMap<>();
        for (CopiedRecord change : changes) {
            KeyDraft draft = draft(change, 0, pending.now());
            draft.recreated = change.version() == 1 && draft.before != null;
            changedBytes += draft.key.length + RecordCodec.wholeBytes(draft.before);
            if (drafts.put(new KeyBytes(draft.key), draft) != null || !follows(change, draft.before)) {
                return Reason.MIGRATION_DIFFERS;
            } else if (drafts.size() > TransactionRun.MAX_CHANGES || changedBytes > TransactionRun.MAX_CHANGED_BYTES) {
                return Reason.TOO_LARGE;
            }
        }
        if (!makeLeases(changes, drafts.values())) {
            return Reason.LEASE_FULL;
        }
        pending.change(drafts.values());
        return null;
    }

    private static boolean follows(CopiedRecord change, byte @Nullable [] row) {
        if (row == null || change.version() == 1) {
            return change.version() == 1;
        }
        Version old = Version.of(row);
        return change.isDeletion()
                || (change.version() == old.number() + 1 && change.createRevision() == old.createRevision());
    }

    private @Nullable Reason recall(MigrationStep.Recall recall) {
        long revision = recall.revision();
        if (revision != pending.state().revision()
                || revision != pending.state().compactedRevision()) {
            return Reason.MIGRATION_ELSEWHERE;
        }
        for (byte[] key : recall.keys()) {
            byte[] row = pending.currentRow(key);
            if (row == null || Version.of(row).modRevision() != revision) {
                return Reason.MIGRATION_DIFFERS;
            }
        }
        int ordinal = 0;
        for (byte[] key : recall.keys()) {
            new Change(Change.Kind.PUT, key, null).write(batch, revision, ordinal++);
        }
        Meta.putRecalled(batch, revision);
        return null;
    }

    private @Nullable Reason finish(MigrationStep.Finish finish, long index) {
        if (finish.revision() != pending.state().revision()) {
            return Reason.MIGRATION_ELSEWHERE;
        }
        Accounts own = pending.tokens().all();
        if (!finish.accounts().isEmpty() && own.hasUsersOrRoles()) {
            return Reason.MIGRATION_DIFFERS;
        } else if (!pending.tokens().hasRoomFor(finish.accounts())) {
            return Reason.TOO_MANY_TOKENS;
        }
        AccountChanges changes = new AccountChanges(pending);
        finish.accounts().forEach(change -> changes.change(change, index));
        Migration.put(batch, null);
        Migration.putFinished(batch, finish.revision());
        return null;
    }

    private @Nullable Reason abort() {
        Meta.deleteHistory(database, batch, pending.state());
        // Each step takes a revision, because a client may have read what the previous step left.
        boolean takesRevision =
                pending.level() >= Level.ABORT_REVISION && pending.state().keys() > 0;
        moveTo(Migration.ABORTED, new Position(pending.state().revision() + (takesRevision ? 1 : 0), FIRST_KEY));
        try (View view = database.view();
                Cursor rows = view.rows(Family.LATEST)) {
            if (rows.hasRow()) {
                long bytes = pending.level() >= Level.ABORT_BYTE_LIMIT ? MAX_ABORT_KEY_BYTES : Long.MAX_VALUE;
                for (int left = MAX_ABORT_DELETIONS; left > 0 && bytes > 0 && rows.hasRow(); left--) {
                    bytes -= rows.key().length;
                    pending.load(rows.key(), null);
                    rows.next();
                }
                return null;
            }
            List<Lease> left = ExpiryRows.leases(view, 0, MAX_ABORT_DELETIONS);
            left.forEach(lease -> leases.remove(batch, lease));
            if (left.isEmpty()) {
                Migration.put(batch, null);
            }
            return null;
        }
    }
}

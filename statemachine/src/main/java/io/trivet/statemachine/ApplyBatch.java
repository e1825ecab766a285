package io.trivet.statemachine;

import io.trivet.statemachine.TransactionRun.KeyDraft;
import io.trivet.statemachine.accounts.Tokens;
import io.trivet.statemachine.cache.ValueRef;
import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.checkpoint.Rebase;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.expiry.Lease;
import io.trivet.statemachine.expiry.Leases;
import io.trivet.statemachine.expiry.LockIndex;
import io.trivet.statemachine.expiry.LockWaiters;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.list.Lister;
import io.trivet.statemachine.list.RangeCounts;
import io.trivet.statemachine.outcome.KeptOutcomes;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.Outcome.Reason;
import io.trivet.statemachine.storage.Change;
import io.trivet.statemachine.storage.Change.Kind;
import io.trivet.statemachine.storage.CompactedDeletions;
import io.trivet.statemachine.storage.CurrentRecords;
import io.trivet.statemachine.storage.CurrentRecords.Row;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Database.Family;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.LongValues;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.RecordCodec;
import io.trivet.statemachine.storage.StoreState;
import io.trivet.statemachine.storage.Version;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The store as the apply thread sees it: the database with the changes laid over it that are decided and not written
 * yet. {@link #write} makes them visible together with the applied index, the revision and the clock that belong to
 * them. Made for one list of entries and used by the apply thread alone.
 */
final class ApplyBatch implements TransactionRun.Records, AutoCloseable {
    private final Database database;
    private final CurrentRecords latest;
    private final PublishedState published;
    private final KeptOutcomes outcomes;
    private final Leases leases;
    private final LongValues values;
    private final Locking locking;
    private final Tokens tokens;
    private final Map<ByteBuffer, Row> changed = new HashMap<>();
    private final Map<ByteBuffer, Row> lookedUp = new HashMap<>();

    /** The long values that outcomes hold. Hundreds of commands in one entry may return the same one, and share it. */
    private final Map<ValueRef, WeakReference<byte[]>> returned = new HashMap<>();

    private final Batch batch;
    private List<KeyChange> changes = new ArrayList<>();
    private StoreState state;
    private Membership membership;
    private int level;
    private long now;

    /** Of the long values that {@link #changes} supersede. They are not in the batch, but are read for listeners. */
    private long supersededBytes;

    private boolean flushes;

    private @Nullable TokenVersion token;

    ApplyBatch(
            Database database,
            CurrentRecords latest,
            PublishedState published,
            KeptOutcomes outcomes,
            Leases leases,
            LockWaiters waiters,
            Tokens tokens) {
        this.outcomes = outcomes;
        this.tokens = tokens;
        this.leases = leases;
        this.locking = new Locking(this, waiters);
        this.database = database;
        this.latest = latest;
        this.values = new LongValues(database);
        this.published = published;
        this.state = published.state();
        this.membership = published.membership();
        this.level = published.level();
        this.batch = database.batch();
    }

    StoreState state() {
        return state;
    }

    /** The outcome of a command that cannot be done. */
    Outcome rejected(Reason reason) {
        return new Outcome.NotPossible(state.revision(), reason, 0);
    }

    /** Says that an entry begins; what it writes has the time of its leader's clock. */
    void begin(Proposal proposal, long term) {
        long clock = proposal.wallMillis();
        now = level >= Level.THIRD_RELEASE ? clock : Math.max(state.wallMillis(), clock);
        if (proposal.clusterMillis() > 0) {
            leases.begin(batch, proposal.clusterMillis(), term, level);
        }
    }

    /** What ends by itself. */
    Leases leases() {
        return leases;
    }

    Lease grantLease(Command.GrantLease grant) {
        return leases.grant(batch, grant, token == null ? "" : token.id(), now);
    }

    /** Has a write done by its token; returns false when that has ended or was changed, or when it needs one. */
    boolean useToken(Write write) {
        TokenVersion allowing = write.token();
        token = TokenVersion.ROOT.equals(allowing) ? null : allowing;
        return tokens.allow(write, leases.time());
    }

    /** Tokens, users and roles, to be changed in {@link #batch}. */
    Tokens tokens() {
        return tokens;
    }

    Batch batch() {
        return batch;
    }

    /** Has the next {@link #write} put everything on disk, so that this node knows it from its next start on. */
    void flush() {
        flushes = true;
    }

    /** By which the command is allowed that is applied now; null where that does not matter. */
    @Nullable TokenVersion token() {
        return token;
    }

    /** Removes the tokens whose time is over. */
    void expireTokens() {
        tokens.removeOver(batch, leases.time());
    }

    Locking locking() {
        return locking;
    }

    /** Says that the entry is applied. */
    void advance(long index, long term) {
        state = new StoreState(index, term, state.revision(), state.compactedRevision(), now, state.keys());
        published.entries().add(index, state.revision());
    }

    /**
     * Fetches the records of keys together, which is cheaper than one by one. They are kept until the next call.
     *
     * @param keys those that the next commands are about; all their records must fit into memory
     */
    void lookUp(List<byte[]> keys) {
        lookedUp.clear();
        List<byte @Nullable []> rows = latest.get(keys);
        for (int i = 0; i < rows.size(); i++) {
            lookedUp.put(ByteBuffer.wrap(keys.get(i)), new Row(keys.get(i), rows.get(i)));
        }
    }

    /** That of the key's record, 0 when it has none. */
    long modRevision(byte[] key) {
        byte[] row = currentRow(key);
        return row == null ? 0 : Version.of(row).modRevision();
    }

    /** Whether the key has a record that can end by itself. */
    boolean expires(byte[] key) {
        return RecordCodec.expires(currentRow(key));
    }

    /** Starts a revision and makes a record the key's. */
    void put(byte[] key, String contentType, byte[] value) {
        byte[] previous = currentRow(key);
        long revision = nextRevision(previous == null ? 1 : 0);
        byte[] row = next(previous, revision, contentType, value, Lifetime.FOREVER, previous);
        write(Kind.PUT, key, previous, row, revision, 0);
    }

    /** Starts a revision and removes the key's record, which must exist. */
    void delete(byte[] key) {
        change(List.of(new KeyDraft(key, currentRow(key), null)));
    }

    /** Whether no lease gets too many records by these changes. */
    boolean hasRoomFor(Collection<KeyDraft> drafts) {
        Leases.LeaseCapacity capacity = leases.new LeaseCapacity();
        drafts.forEach(draft -> capacity.replace(draft.key, draft.before, draft.row));
        return capacity.isEnough(level);
    }

    /** Starts a revision and makes all changes of a transaction in it. */
    void change(Collection<KeyDraft> changes) {
        int keysMore = 0;
        for (KeyDraft change : changes) {
            if (change.row == null) {
                locking.handOver(change);
            }
            keysMore += (change.row == null ? 0 : 1) - (change.before == null ? 0 : 1);
        }
        long revision = nextRevision(keysMore);
        int ordinal = 0;
        for (KeyDraft change : changes) {
            byte[] row = change.row;
            if (row != null && ordinal > 0) {
                row = RecordCodec.withOrdinal(row, ordinal);
            }
            write(change.kind(), change.key, change.before, row, revision, ordinal++);
        }
    }

    /** Puts a whole row in the place of one that says the same of its key, but for how long it stays. Takes no revision. */
    void replace(byte[] key, byte[] whole) {
        byte[] previous = Objects.requireNonNull(currentRow(key));
        setRow(key, previous, LongValues.inPlaceOf(previous, whole));
    }

    /**
     * Makes a row the key's, without a revision and without a history.
     *
     * @param whole null for none
     */
    void load(byte[] key, byte @Nullable [] whole) {
        byte[] previous = currentRow(key);
        if (previous != null && RecordCodec.isValueApart(previous)) {
            batch.deleteValue(LongValues.key(previous), RecordCodec.bytesApart(previous));
        }
        setRow(key, previous, whole == null ? null : values.put(batch, whole));
        int keysMore = (whole == null ? 0 : 1) - (previous == null ? 0 : 1);
        state = state.withKeys(state.keys() + keysMore);
    }

    /** Makes a revision the store's, and the only one that is readable. There must be no history. */
    void skipTo(long revision) {
        state = new StoreState(
                state.appliedIndex(), state.appliedTerm(), revision, revision, state.wallMillis(), state.keys());
    }

    /** Whether a migration from etcd is not finished. Its steps are written at once, so the published state tells. */
    boolean isMigrating() {
        return published.migration() != null;
    }

    /** The wall clock of the entry. */
    long now() {
        return now;
    }

    /** The first record of a key. */
    KeyRecord created(long revision, String contentType, byte[] value) {
        return following(new Version(0, revision, 0, 0), revision, contentType, value);
    }

    private KeyRecord following(Version old, long revision, String contentType, byte[] value) {
        long modified = level >= Level.TRANSACTIONS ? now : 0;
        return new KeyRecord(revision, old.createRevision(), old.number() + 1, 0, modified, contentType, value);
    }

    /**
     * The row of a record that follows another; of a new one behind null.
     *
     * @param replaced the record whose lifetime can be kept, null when there is none
     */
    byte[] next(
            byte @Nullable [] previous,
            long revision,
            String contentType,
            byte[] value,
            Lifetime lifetime,
            byte @Nullable [] replaced) {
        KeyRecord record = previous == null
                ? created(revision, contentType, value)
                : following(Version.of(previous), revision, contentType, value);
        return RecordCodec.encode(leases.withLifetime(
                record,
                lifetime,
                replaced != null && RecordCodec.expires(replaced) ? RecordCodec.decodeWithoutValue(replaced) : null));
    }

    private void write(
            Kind kind, byte[] key, byte @Nullable [] previous, byte @Nullable [] whole, long revision, int ordinal) {
        Change change = new Change(kind, key, previous);
        change.write(batch, revision, ordinal);
        supersededBytes += RecordCodec.bytesApart(previous);
        changes.add(new KeyChange(revision, ordinal, change, whole));
        setRow(key, previous, whole != null && level >= Level.SIXTH_RELEASE ? values.put(batch, whole) : whole);
    }

    private void setRow(byte[] key, byte @Nullable [] previous, byte @Nullable [] row) {
        if (row == null) {
            batch.delete(Family.LATEST, key);
        } else {
            batch.put(Family.LATEST, key, row);
        }
        leases.replaced(batch, key, previous, row);
        if (level >= Level.SIXTH_RELEASE) {
            LockIndex.replaced(batch, key, previous, row);
        }
        changed.put(ByteBuffer.wrap(key), new Row(key, row));
    }

    /** A key's row, whether it was looked up before or not. */
    @Override
    public byte @Nullable [] currentRow(byte[] key) {
        ByteBuffer wrapped = ByteBuffer.wrap(key);
        Row row = changed.get(wrapped);
        row = row != null ? row : lookedUp.get(wrapped);
        return row != null ? row.bytes() : latest.get(key);
    }

    @Override
    public KeyRecord record(byte[] row) {
        if (!RecordCodec.isValueApart(row)) {
            return values.record(row);
        }
        WeakReference<byte[]> known = returned.get(LongValues.ref(row));
        byte[] value = known == null ? null : known.get();
        if (value != null) {
            return LongValues.record(row, value);
        }
        KeyRecord record = values.record(row);
        returned.put(LongValues.ref(row), new WeakReference<>(record.value()));
        return record;
    }

    /** Goes on with the index of the locks from before {@link Level#SIXTH_RELEASE}; see {@link #isWritten}. */
    void indexOlderLocks() {
        if (level >= Level.SIXTH_RELEASE) {
            LockIndex.addOlder(database, batch);
        }
    }

    @Override
    public KeyRecord withCurrentExpiry(KeyRecord record) {
        Lease lease = record.lease() == 0 ? null : leases.lease(record.lease());
        ExpiryTime expiry =
                lease == null ? record.expiryAt(leases.time()) : leases.time().renewed(lease.expiry());
        return Objects.equals(expiry, record.expiry()) ? record : record.withExpiry(expiry);
    }

    /** Whether everything decided is visible in the database too. */
    boolean isWritten() {
        return state.appliedIndex() == published.state().appliedIndex();
    }

    /** As they are in the database, where everything decided must be visible; see {@link #isWritten}. */
    @Override
    public Cursor rows(KeyRange range) {
        return database.rows(Family.LATEST, range.start(), range.end());
    }

    /** As {@link #rows} does. */
    @Override
    public ListResult list(ListRequest request) {
        try (View view = database.view()) {
            return Lister.list(view, RangeCounts.none(), leases.time(), request);
        }
    }

    /** What a write with this idempotency key did before; null when that is not known. */
    KeptOutcomes.@Nullable Kept kept(byte[] key) {
        return outcomes.find(key, ageClock());
    }

    void keep(byte[] key, byte[] digest, byte[] outcome) {
        outcomes.keep(batch, key, digest, outcome, ageClock());
    }

    /** Deletes some expired idempotency results. At earlier levels only keyed writes do that. */
    void expireOutcomes() {
        if (level >= Level.NINTH_RELEASE) {
            outcomes.expire(batch, ageClock());
        }
    }

    private long ageClock() {
        return level >= Level.THIRD_RELEASE ? leases.time().millis() : now;
    }

    Membership membership() {
        return membership;
    }

    void changeMembers(Membership changed) {
        membership = changed;
        Meta.putMembership(batch, changed);
    }

    /** The cluster's level. */
    int level() {
        return level;
    }

    /** From {@link Level#THIRD_RELEASE} on there is no revision 0: an empty store begins with revision 1, which has no change. */
    void raiseLevel(int raised) {
        if (level < Level.THIRD_RELEASE && raised >= Level.THIRD_RELEASE) {
            outcomes.followClusterTime(batch, leases.time().millis());
        }
        level = raised;
        Meta.putLevel(batch, raised);
        if (raised >= Level.THIRD_RELEASE && state.revision() == 0) {
            nextRevision(0);
        }
    }

    /**
     * Forgets the past before a revision, all of which must be in the database; see {@link #isWritten}.
     *
     * @param isAutomatic as in {@link Command.Compact}
     */
    void compact(long revision, boolean isAutomatic) {
        if (isAutomatic) {
            Compaction.summarize(database, batch, state.compactedRevision() + 1, revision + 1);
        } else {
            CompactedDeletions.clear(batch);
        }
        Compaction.into(database, batch, state.compactedRevision() + 1, revision + 1);
        state = state.withCompactedRevision(revision);
    }

    /** Raises the revision and forgets the past, all of which must be in the database; see {@link #isWritten}. */
    void rebase(long bump) {
        state = Rebase.into(database, batch, state, leases, level, bump);
    }

    /** @param keysMore how many keys more the store holds from this revision on */
    private long nextRevision(int keysMore) {
        long revision = state.revision() + 1;
        state = new StoreState(
                state.appliedIndex(),
                state.appliedTerm(),
                revision,
                state.compactedRevision(),
                state.wallMillis(),
                state.keys() + keysMore);
        return revision;
    }

    /** How much memory {@link #write} would take. */
    long bytes() {
        return batch.bytes() + supersededBytes;
    }

    /** Makes everything decided so far visible, and starts anew from there. */
    void write() {
        Meta.putState(batch, state);
        leases.write(batch);
        // Before the rows: a reader that sees them must find out that its token has ended before they were written.
        // One that gains a permission may see the rows from before for a moment, which it may read as an earlier
        // revision anyway.
        published.publish(tokens.all());
        published.announce(state.revision());
        latest.write(batch, changed.values());
        published.publish(membership);
        published.publishLevel(level);
        published.publish(leases.time());
        published.publish(state, changes, values);
        outcomes.written();
        leases.written();
        values.written();
        batch.reset();
        changed.clear();
        returned.clear(); // after a migration, the same name may stand for another value
        changes = new ArrayList<>();
        supersededBytes = 0;
        if (flushes) {
            flushes = false;
            database.flush();
        }
    }

    @Override
    public void close() {
        batch.close();
    }
}

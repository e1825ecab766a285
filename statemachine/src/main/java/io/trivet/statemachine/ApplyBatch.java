package io.trivet.statemachine;

import io.trivet.statemachine.accounts.Tokens;
import io.trivet.statemachine.cache.ValueRef;
import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.checkpoint.Rebase;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.KeyBytes;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.expiry.Lease;
import io.trivet.statemachine.expiry.Leases;
import io.trivet.statemachine.expiry.LockIndex;
import io.trivet.statemachine.expiry.LockWaiters;
import io.trivet.statemachine.list.AppliedOrders;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.list.Lister;
import io.trivet.statemachine.list.RangeCounts;
import io.trivet.statemachine.outcome.KeptOutcomes;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.Outcome.Reason;
import io.trivet.statemachine.quota.Growth;
import io.trivet.statemachine.quota.Quota;
import io.trivet.statemachine.quota.Quotas;
import io.trivet.statemachine.storage.Change;
import io.trivet.statemachine.storage.CompactedDeletions;
import io.trivet.statemachine.storage.CurrentRecords;
import io.trivet.statemachine.storage.CurrentRecords.Row;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.HourlyRevisions;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.LongValues;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.RecordCodec;
import io.trivet.statemachine.storage.RevisionTimes;
import io.trivet.statemachine.storage.Stamp;
import io.trivet.statemachine.storage.StoreState;
import io.trivet.statemachine.storage.Version;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The store as the apply thread sees it: the database, overlaid with the pending changes that are applied but not yet
 * written. {@link #write} makes them visible atomically with their applied index, revision and clock. Created for one
 * list of entries, and confined to the apply thread.
 */
final class ApplyBatch implements TransactionRun.Records, AutoCloseable {
    /** The size at which a step of an entry is written. The heap holds a few times as much for it. */
    private static final long STEP_BYTES = 1 << 20;

    private final Database database;
    private final CurrentRecords latest;
    private final PublishedState published;
    private final KeptOutcomes outcomes;
    private final Leases leases;
    private final LongValues values;
    private final Locking locking;
    private final LockIndex lockIndex;
    private final Tokens tokens;
    private final Quotas quotas;
    private final AppliedOrders orders;
    private final LongConsumer progress;
    private final Map<KeyBytes, Row> changed = new HashMap<>();
    private final Map<KeyBytes, Row> lookedUp = new HashMap<>();

    /**
     * The long values that outcomes hold. Hundreds of commands in one entry may return the same value, so they share
     * one array.
     */
    private final Map<ValueRef, WeakReference<byte[]>> returned = new HashMap<>();

    private final Batch batch;
    private List<KeyChange> changes = new ArrayList<>();
    private StoreState state;
    private Membership membership;
    private int level;
    private long now;

    /** The index of the entry that was begun last. */
    private long entryIndex;

    /**
     * The size of the long values that {@link #changes} supersede. They are not in the batch, but are loaded for
     * listeners.
     */
    private long supersededBytes;

    private boolean flushes;

    /** What is left to do of the current entry's transaction. */
    private @Nullable LargeDeletion deletion;

    /** Whether a step was written since the last {@link #write}. */
    private boolean isInSteps;

    private @Nullable TokenVersion token;

    /** Whether the current write carries {@link TokenVersion#ROOT}. */
    private boolean isByRoot;

    /** The {@link Stamp#author} of the current write's revisions. */
    private String author = "";

    /** @param progress as in {@link Store#apply(List, java.util.function.IntPredicate, LongConsumer)} */
    ApplyBatch(
            Database database,
            CurrentRecords latest,
            PublishedState published,
            KeptOutcomes outcomes,
            Leases leases,
            LockWaiters waiters,
            Tokens tokens,
            Quotas quotas,
            AppliedOrders orders,
            LongConsumer progress) {
        this.progress = progress;
        this.outcomes = outcomes;
        this.tokens = tokens;
        this.quotas = quotas;
        this.orders = orders;
        this.leases = leases;
        this.database = database;
        this.latest = latest;
        this.values = new LongValues(database);
        this.published = published;
        this.state = published.state();
        this.membership = published.membership();
        this.level = published.level();
        this.now = state.wallMillis();
        this.batch = database.batch();
        this.lockIndex = new LockIndex(database, batch);
        this.locking = new Locking(this, waiters, lockIndex);
    }

    StoreState state() {
        return state;
    }

    /** The outcome of a rejected command. */
    Outcome rejected(Reason reason) {
        return new Outcome.NotPossible(state.revision(), reason, 0);
    }

    /** Begins an entry. Its writes get their timestamp from the clock of the leader that proposed it. */
    void begin(Entry entry, Proposal proposal) {
        entryIndex = entry.index();
        long clock = proposal.wallMillis();
        now = level >= Level.CLUSTER_TIME ? clock : Math.max(state.wallMillis(), clock);
        if (now < state.wallMillis() && level >= Level.STAMPS) {
            RevisionTimes.stepBackAfter(batch, state.revision());
        }
        if (proposal.clusterMillis() > 0) {
            leases.begin(batch, proposal.clusterMillis(), entry.term(), level);
        }
        if (proposal.stalledSince() > 0) {
            leases.stalled(batch, proposal.stalledSince());
        }
    }

    /** The leases, the expiry of records, and the cluster's time. */
    Leases leases() {
        return leases;
    }

    Lease grantLease(Command.GrantLease grant) {
        String withoutStoredToken = isByRoot && level >= Level.ROOT_LEASES ? Lease.SHARED : "";
        return leases.grant(batch, grant, token == null ? withoutStoredToken : token.id(), now);
    }

    /**
     * Makes a write's token the current one. Returns false if the token has expired, was deleted or changed, or is
     * required and missing.
     */
    boolean useToken(Write write) {
        TokenVersion allowing = write.token();
        isByRoot = TokenVersion.ROOT.equals(allowing);
        token = isByRoot ? null : allowing;
        author = allowing == null || level < Level.STAMPS || write.command() instanceof Command.Migrate
                ? ""
                : tokens.author(allowing);
        return tokens.allow(write, leases.time());
    }

    /** Continues the revision of an author, after a crash. */
    void continueAs(String name) {
        author = name;
    }

    /** The tokens, users and roles. Changes to them go into {@link #batch}. */
    Tokens tokens() {
        return tokens;
    }

    Batch batch() {
        return batch;
    }

    /**
     * Requests a flush to disk after the next {@link #write}, so that this node has the change as soon as it restarts.
     */
    void flush() {
        flushes = true;
    }

    /** The token that authorizes the current command; null if it needs no token of the store. */
    @Nullable TokenVersion token() {
        return token;
    }

    /** Removes the expired tokens. */
    void expireTokens() {
        tokens.removeExpired(batch, leases.time());
    }

    Locking locking() {
        return locking;
    }

    /** Reports that the entry has not stalled. Every loop over an unbounded number of rows must call this for each. */
    @Override
    public void reportProgress() {
        progress.accept(entryIndex);
    }

    /** Marks an entry as applied. */
    void advance(long index, long term) {
        state = new StoreState(index, term, state.revision(), state.compactedRevision(), now, state.keys());
        published.entries().add(index, state.revision());
    }

    /**
     * Prefetches the records of several keys, which is cheaper than one by one. They are kept until the next call.
     *
     * @param keys the keys of the next commands; all their records must fit into memory
     */
    void lookUp(List<byte[]> keys) {
        lookedUp.clear();
        List<byte @Nullable []> rows = latest.get(keys);
        for (int i = 0; i < rows.size(); i++) {
            lookedUp.put(new KeyBytes(keys.get(i)), new Row(keys.get(i), rows.get(i)));
        }
    }

    /** The mod revision of the key's record, 0 when it has none. */
    long modRevision(byte[] key) {
        byte[] row = currentRow(key);
        return row == null ? 0 : Version.of(row).modRevision();
    }

    /** Whether the key has a record with a TTL or a lease. */
    boolean expires(byte[] key) {
        return RecordCodec.expires(currentRow(key));
    }

    /** Writes the key's record at a new revision. Returns the refusal if that would exceed a quota, and otherwise null. */
    @Nullable Outcome put(byte[] key, String contentType, byte[] value) {
        byte[] previous = currentRow(key);
        KeyDraft draft = new KeyDraft(key, previous, previous);
        putInto(draft, state.revision() + 1, contentType, value, Lifetime.FOREVER);
        Outcome refusal = quotas.isEmpty() ? null : overQuota(growth(List.of(draft)));
        if (refusal == null) {
            write(draft, nextRevision(previous == null ? 1 : 0), 0);
        }
        return refusal;
    }

    /** Deletes the key's record, which must exist, at a new revision. */
    void delete(byte[] key) {
        change(List.of(new KeyDraft(key, currentRow(key), null)));
    }

    /** Whether all leases stay within their limits after these changes. */
    boolean hasRoomFor(Collection<KeyDraft> drafts) {
        return capacityAfter(drafts).isEnough(level);
    }

    Leases.LeaseCapacity capacityAfter(Collection<KeyDraft> drafts) {
        Leases.LeaseCapacity capacity = leases.new LeaseCapacity();
        drafts.forEach(draft -> capacity.replace(draft.key, draft.before, draft.row));
        return capacity;
    }

    /** What these changes would do to the quotas. */
    Growth growth(Collection<KeyDraft> drafts) {
        Growth growth = new Growth(quotas);
        if (!quotas.isEmpty()) {
            drafts.forEach(draft -> count(growth, draft.key, draft.before, draft.row));
        }
        return growth;
    }

    /** Adds a change to a growth. The deletion of a lock that has waiters frees nothing, as the next one gets its place. */
    void count(Growth growth, byte[] key, byte @Nullable [] previous, byte @Nullable [] row) {
        growth.add(key, previous, row == null && locking.hasWaiters(key) ? previous : row);
    }

    /** The refusal of changes that would exceed a quota; null if they fit. */
    @Nullable Outcome overQuota(Growth growth) {
        Quota exceeded = growth.exceeded();
        return exceeded == null ? null : new Outcome.OverQuota(state.revision(), exceeded);
    }

    /** Sets or removes a quota, and returns it; null if that is not possible. Requires {@link #isWritten}. */
    @Nullable Quota setQuota(Command.SetQuota limits) {
        return limits.isRemoval() ? quotas.remove(limits.prefix()) : quotas.set(limits, database, this::reportProgress);
    }

    /** Writes all changes of a transaction at one new revision. */
    void change(Collection<KeyDraft> changes) {
        Growth growth = growth(changes);
        long revision = nextRevision(0);
        int ordinal = 0;
        for (KeyDraft change : changes) {
            changeKey(change, revision, ordinal++, growth);
        }
    }

    /**
     * Writes changes like {@link #change}. The sweeps get their ordinals between them, and are left to
     * {@link #finishDeletion}.
     *
     * @param changes in the order of their steps
     */
    void changeAndSweep(Collection<KeyDraft> changes, Collection<Sweep> sweeps) {
        Growth growth = growth(changes);
        long revision = nextRevision(0);
        Deque<Sweep> later = new ArrayDeque<>(sweeps.stream()
                .filter(sweep -> sweep.records > 0)
                .sorted(Comparator.comparingInt(sweep -> sweep.step))
                .toList());
        List<LargeDeletion.Part> parts = new ArrayList<>();
        int ordinal = 0;
        for (KeyDraft change : changes) {
            ordinal = place(later, change.step, ordinal, parts);
            changeKey(change, revision, ordinal++, growth);
        }
        place(later, Integer.MAX_VALUE, ordinal, parts);
        deletion = new LargeDeletion(parts, author);
    }

    /** Turns the sweeps before a step into parts, from an ordinal on. Returns the next ordinal. */
    private static int place(Deque<Sweep> sweeps, int step, int ordinal, List<LargeDeletion.Part> parts) {
        int next = ordinal;
        while (!sweeps.isEmpty() && sweeps.element().step < step) {
            Sweep sweep = sweeps.remove();
            parts.add(new LargeDeletion.Part(sweep.first, sweep.last, next, sweep.records));
            next += sweep.records;
        }
        return next;
    }

    /** @param growth has all changes of the revision that are not written yet, and may add data */
    private void changeKey(KeyDraft change, long revision, int ordinal, Growth growth) {
        if (ordinal > 0) { // a write of one key pays nothing
            reportProgress();
        }
        if (change.row == null) {
            locking.handOver(change, revision, growth);
        }
        state = state.withKeys(state.keys() + (change.row == null ? 0 : 1) - (change.before == null ? 0 : 1));
        write(change, revision, ordinal);
    }

    /** Deletes a record as a further change of the current revision. */
    void deleteAt(byte[] key, byte[] row, int ordinal) {
        changeKey(new KeyDraft(key, row, null), state.revision(), ordinal, new Growth(quotas));
    }

    /** Deletes the records of the current entry's sweeps, if it has any, and then makes the entry visible. */
    void finishDeletion() {
        if (deletion != null) {
            deletion.run(database, this);
            deletion = null;
            write();
            published.changedMany();
        }
    }

    /** Replaces a key's row with a whole row that differs only in its lifetime. Takes no revision. */
    void replace(byte[] key, byte[] whole) {
        byte[] previous = Objects.requireNonNull(currentRow(key));
        setRow(key, previous, LongValues.inPlaceOf(previous, whole));
    }

    /**
     * Sets a key's row, without a revision and without history.
     *
     * @param whole the row with its value; null deletes the key
     */
    void load(byte[] key, byte @Nullable [] whole) {
        byte[] previous = currentRow(key);
        if (previous != null && RecordCodec.isValueApart(previous)) {
            batch.deleteValue(LongValues.key(previous), RecordCodec.bytesApart(previous));
        }
        setRow(key, previous, whole == null ? null : values.put(batch, whole));
        int keyDelta = (whole == null ? 0 : 1) - (previous == null ? 0 : 1);
        state = state.withKeys(state.keys() + keyDelta);
    }

    /** Sets both the current and the compacted revision. The store must have no history. */
    void skipTo(long revision) {
        state = new StoreState(
                state.appliedIndex(), state.appliedTerm(), revision, revision, state.wallMillis(), state.keys());
        if (level >= Level.STAMPS) {
            RevisionTimes.beginAt(batch, new RevisionTimes.Moment(revision, now));
        }
    }

    /**
     * Whether a migration from etcd is in progress. Each step is written immediately, so the published state is up to
     * date.
     */
    boolean isMigrating() {
        return published.migration() != null;
    }

    /** The wall clock time of the current entry. */
    long now() {
        return now;
    }

    /** Builds the first version of a key's record. */
    KeyRecord created(long revision, String contentType, byte[] value) {
        return following(new Version(0, revision, 0, 0), revision, contentType, value);
    }

    private KeyRecord following(Version old, long revision, String contentType, byte[] value) {
        long modified = level >= Level.TRANSACTIONS ? now : 0;
        return new KeyRecord(
                revision, old.createRevision(), old.number() + 1, 0, modified, null, 0, null, contentType, value);
    }

    /**
     * Gives a draft the next version of its record, or a first version if it creates the record. That may inherit the lifetime of the draft's
     * current row. A long value is not copied into the row, as it will be stored apart.
     */
    void putInto(KeyDraft draft, long revision, String contentType, byte[] value, Lifetime lifetime) {
        byte[] previous = draft.recreated ? null : draft.before;
        byte[] replaced = draft.row;
        KeyRecord record = leases.withLifetime(
                previous == null
                        ? created(revision, contentType, value)
                        : following(Version.of(previous), revision, contentType, value),
                lifetime,
                replaced != null && RecordCodec.expires(replaced) ? RecordCodec.decodeWithoutValue(replaced) : null);
        boolean isApart = level >= Level.LONG_VALUES && value.length >= LongValues.MIN_BYTES;
        draft.row = isApart ? RecordCodec.encodeWithValueApart(record) : RecordCodec.encode(record);
        draft.valueApart = isApart ? value : null;
    }

    private void write(KeyDraft draft, long revision, int ordinal) {
        Stamp stamp = ordinal == 0 && level >= Level.STAMPS ? new Stamp(now, author) : null;
        Change change = new Change(draft.kind(), draft.key, draft.before, stamp);
        change.write(batch, revision, ordinal);
        supersededBytes += RecordCodec.bytesApart(draft.before);
        byte[] row = draft.row != null && ordinal > 0 ? RecordCodec.withOrdinal(draft.row, ordinal) : draft.row;
        if (row != null && draft.valueApart != null) {
            values.put(batch, row, draft.valueApart);
        } else if (row != null && level >= Level.LONG_VALUES) {
            row = values.put(batch, row);
        }
        changes.add(new KeyChange(revision, ordinal, change, row));
        setRow(draft.key, draft.before, row);
        if (isByRoot && row != null) {
            leases.writtenByRoot(row);
        }
    }

    private void setRow(byte[] key, byte @Nullable [] previous, byte @Nullable [] row) {
        if (row == null) {
            batch.delete(Family.LATEST, key);
        } else {
            batch.put(Family.LATEST, key, row);
        }
        leases.replaced(batch, key, previous, row);
        quotas.replaced(key, previous, row);
        orders.replaced(key, previous, row);
        if (level >= Level.LOCK_INDEX) {
            lockIndex.replaced(key, previous, row);
        }
        changed.put(new KeyBytes(key), new Row(key, row));
    }

    /** A key's row including pending changes, whether or not it was prefetched. */
    @Override
    public byte @Nullable [] currentRow(byte[] key) {
        KeyBytes wrapped = new KeyBytes(key);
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

    /** Indexes more of the locks from before {@link Level#LOCK_INDEX}. Requires {@link #isWritten}. */
    void indexOlderLocks() {
        if (level >= Level.LOCK_INDEX) {
            lockIndex.addOlder();
        }
    }

    @Override
    public KeyRecord withCurrentExpiry(KeyRecord record) {
        Lease lease = record.lease() == 0 ? null : leases.lease(record.lease());
        ExpiryTime expiry =
                lease == null ? record.expiryAt(leases.time()) : leases.time().renewed(lease.expiry());
        return Objects.equals(expiry, record.expiry()) ? record : record.withExpiry(expiry);
    }

    /** Whether all applied entries are visible in the database. */
    boolean isWritten() {
        return state.appliedIndex() == published.state().appliedIndex();
    }

    /** Reads the database and ignores pending changes, so it requires {@link #isWritten}. */
    @Override
    public Cursor rows(KeyRange range) {
        return database.rows(Family.LATEST, range.start(), range.end());
    }

    /** Reads the database and ignores pending changes, so it requires {@link #isWritten}. */
    @Override
    public ListResult list(ListRequest request) {
        try (View view = database.view()) {
            return Lister.list(view, RangeCounts.none(), leases.time(), request);
        }
    }

    /** Requires {@link #isWritten}. */
    @Override
    public AppliedOrders.@Nullable Found firstCreated(KeyRange range, RangeFilter filter, int max) {
        return orders.first(range, filter, max, this::reportProgress);
    }

    /** The stored outcome of an earlier write with this idempotency key; null when there is none. */
    KeptOutcomes.@Nullable Kept kept(IdempotencyKey key) {
        return outcomes.find(key, ageClock());
    }

    void keep(IdempotencyKey key, Outcome outcome) {
        outcomes.keep(batch, key, outcome, ageClock());
    }

    /** Deletes some expired idempotency results. At earlier levels only keyed writes do that. */
    void expireOutcomes() {
        if (level >= Level.OUTCOME_EXPIRY) {
            outcomes.expire(batch, ageClock());
        }
    }

    /** Notes that the store has reached its revision by the cluster's time. Requires {@link #isWritten}. */
    void noteHour() {
        if (level >= Level.STAMPS) {
            HourlyRevisions.note(database, batch, leases.time().millis(), state);
        }
    }

    private long ageClock() {
        return level >= Level.CLUSTER_TIME ? leases.time().millis() : now;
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

    /**
     * Raises the cluster's level. From {@link Level#FIRST_REVISION} on there is no revision 0: an empty store moves to
     * revision 1, which has no change.
     */
    void raiseLevel(int raised) {
        outcomes.raiseLevel(batch, level, raised, leases.time().millis());
        if (raised >= Level.FIRST_REVISION && state.revision() == 0) {
            nextRevision(0);
        }
        if (level < Level.STAMPS && raised >= Level.STAMPS) {
            boolean wasAlwaysEmpty = state.revision() == 1 && state.keys() == 0;
            RevisionTimes.beginAt(batch, new RevisionTimes.Moment(state.revision(), wasAlwaysEmpty ? 0 : now));
        }
        level = raised;
        Meta.putLevel(batch, raised);
    }

    /**
     * Compacts the history before a revision. All of it must be in the database; see {@link #isWritten}.
     *
     * @param isAutomatic as in {@link Command.Compact}
     */
    void compact(long revision, boolean isAutomatic) {
        long first = state.compactedRevision() + 1;
        if (isAutomatic) {
            Compaction.summarize(database, this, first, revision + 1);
        } else {
            CompactedDeletions.clear(batch);
        }
        if (level >= Level.STAMPS) {
            RevisionTimes.compact(database, batch, revision);
            HourlyRevisions.compact(database, batch, revision);
        }
        state = state.withCompactedRevision(revision);
        Compaction.delete(database, this, first);
    }

    /** Raises the revision and discards the history. All of it must be in the database; see {@link #isWritten}. */
    void rebase(long bump) {
        state = Rebase.into(database, batch, state, leases, level, bump);
    }

    /** @param keyDelta the change in the number of keys at this revision */
    private long nextRevision(int keyDelta) {
        long revision = state.revision() + 1;
        state = new StoreState(
                state.appliedIndex(),
                state.appliedTerm(),
                revision,
                state.compactedRevision(),
                state.wallMillis(),
                state.keys() + keyDelta);
        return revision;
    }

    /** How much memory {@link #write} would take. */
    long bytes() {
        return batch.bytes() + supersededBytes;
    }

    boolean isStepFull() {
        return batch.bytes() >= STEP_BYTES;
    }

    /**
     * Writes a part of an entry that may not fit into memory. Readers and checkpoints get it only with the next
     * {@link #write}, and listeners never. But a crash may leave the store at any step, with the entry marked as applied:
     * so the steps must have a row by which {@link Applier#finishInterrupted} does the rest.
     */
    void writeStep() {
        if (!isInSteps) {
            database.freeze();
            isInSteps = true;
        }
        writeRows();
        reset();
        reportProgress();
    }

    private void writeRows() {
        Meta.putState(batch, state);
        leases.write(batch);
        quotas.write(batch);
        published.announce(state.revision());
        latest.write(batch, changed.values(), this::reportProgress);
    }

    /** Makes all pending changes visible, and starts an empty batch. */
    void write() {
        // Publish the tokens before the rows: a reader that sees the rows must also see that its token became invalid
        // before they were written. A reader that gains a permission may briefly see the older rows, which it may read
        // at an earlier revision anyway.
        published.publish(tokens.all());
        writeRows();
        if (isInSteps) {
            isInSteps = false;
            database.thaw(true);
        }
        published.publish(membership);
        published.publishLevel(level);
        published.publish(leases.time());
        published.publish(state, changes, values);
        reset();
        if (flushes) {
            flushes = false;
            database.flush();
        }
    }

    private void reset() {
        outcomes.written();
        leases.written();
        lockIndex.written();
        values.written();
        batch.reset();
        changed.clear();
        returned.clear(); // after a migration, the same reference may name another value
        changes = new ArrayList<>();
        supersededBytes = 0;
    }

    @Override
    public void close() {
        if (isInSteps) {
            database.thaw(false);
        }
        batch.close();
    }
}

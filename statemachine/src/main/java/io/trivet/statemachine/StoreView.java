package io.trivet.statemachine;

import io.trivet.statemachine.accounts.Token;
import io.trivet.statemachine.changes.ChangeReader;
import io.trivet.statemachine.changes.ChangesRequest;
import io.trivet.statemachine.changes.ChangesResult;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.expiry.ExpiryRows;
import io.trivet.statemachine.expiry.ExpiryRows.Due;
import io.trivet.statemachine.expiry.Lease;
import io.trivet.statemachine.history.HistoryPage;
import io.trivet.statemachine.history.HistoryReader;
import io.trivet.statemachine.history.HistoryRequest;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.list.Lister;
import io.trivet.statemachine.list.RangeCounts;
import io.trivet.statemachine.list.ViewedOrders;
import io.trivet.statemachine.locks.LockList;
import io.trivet.statemachine.locks.LockLister;
import io.trivet.statemachine.locks.LockQuery;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.quota.Quota;
import io.trivet.statemachine.quota.Quotas;
import io.trivet.statemachine.storage.ClusterTime;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.HourlyRevisions;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.Migration;
import io.trivet.statemachine.storage.RevisionTimes;
import io.trivet.statemachine.storage.StoreState;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Store} at one moment, passed to the function of {@link Store#view}. One thread. The database retains every
 * file of that moment until the function returns, so results that may be large are paged.
 */
public final class StoreView {
    private static final int PROGRESS_BYTES = 4 << 20;

    private final View view;
    private final PublishedState published;
    private final RangeCounts counts;
    private final ViewedOrders orders;
    private final ClusterTime time;
    private final LongConsumer progress;

    StoreView(View view, PublishedState published, RangeCounts counts, ViewedOrders orders, LongConsumer progress) {
        this.progress = progress;
        this.view = view;
        this.published = published;
        this.counts = counts;
        this.orders = orders;
        this.time = published.time();
    }

    /**
     * Lists the records of a range at one revision. Takes a few milliseconds even for a large range, because it then
     * returns a partial page.
     */
    public ListResult list(ListRequest request) {
        return Lister.list(view, counts, time, request);
    }

    /** Reads a page of the changes from a revision on. Takes some milliseconds, as {@link #list} does. */
    public ChangesResult changes(ChangesRequest request) {
        return ChangeReader.read(view, request);
    }

    /** Reads a page of a range's changes, newest first. Its work is bounded, so it may end early. */
    public HistoryPage history(HistoryRequest request) {
        return HistoryReader.read(view, request);
    }

    /** See {@link RevisionTimes#revisionAt}. */
    public OptionalLong revisionAt(long wallMillis) {
        return RevisionTimes.revisionAt(view, wallMillis);
    }

    /** See {@link RevisionTimes#oldest}. */
    public RevisionTimes.@Nullable Moment oldestMoment() {
        return RevisionTimes.oldest(view);
    }

    /**
     * A revision before which every state was replaced at least this long before the store's last {@link ClusterTime}; 0 if none is known.
     * It knows the revisions at which a {@link Command.Expire} was applied, and their times to the hour.
     */
    public long revisionOlderThan(Duration age) {
        return HourlyRevisions.reachedBy(view, time.millis() - age.toMillis());
    }

    /** All quotas, in the order of their prefixes. */
    public List<Quota> quotas() {
        return Quotas.all(view);
    }

    /** Runs a read-only transaction. */
    public Outcome read(Command.Transaction transaction) {
        return reading().run(transaction);
    }

    /** Runs a read-only transaction, and returns how many bytes its records would take in the response. */
    public long responseBytes(Command.Transaction transaction) {
        TransactionRun run = reading();
        run.run(transaction);
        return run.responseBytes();
    }

    private TransactionRun reading() {
        StoreState state = Meta.state(view);
        return new TransactionRun(new ViewedRecords(view, state, time, orders), state.revision());
    }

    /** Lists locks with their holders and waiters. Examines no more candidates than the query allows. */
    public LockList locks(LockQuery query) {
        return LockLister.list(view, time, published.accounts(), query);
    }

    /** The lease with this id, or null. */
    public @Nullable Lease lease(long id) {
        Lease lease = ExpiryRows.find(view, id);
        return lease == null ? null : lease.at(time);
    }

    /** Lists up to {@code max} leases with ids above {@code after}, in order. */
    public List<Lease> leases(long after, int max) {
        return ExpiryRows.leases(view, after, max).stream()
                .map(lease -> lease.at(time))
                .toList();
    }

    /** Lists up to {@code max} keys of a lease from {@code start} on, in order. Stops once they have {@code maxBytes}. */
    public List<byte[]> keysOfLease(long id, byte[] start, int max, long maxBytes) {
        return ExpiryRows.keys(view, id, start, max, maxBytes);
    }

    /** Whether each key of a lease lies in one of the ranges. */
    public boolean areKeysOfLeaseWithin(long id, List<KeyRange> ranges) {
        return ExpiryRows.areKeysWithin(view, id, ranges);
    }

    /**
     * Finds what is due to expire.
     *
     * @param max the maximum number of records and leases
     */
    public Due findDue(int max) {
        long nextToken = published.accounts().tokens().values().stream()
                .map(Token::expiry)
                .filter(Objects::nonNull)
                .mapToLong(time::effectiveDeadline)
                .min()
                .orElse(Long.MAX_VALUE);
        Due due = Migration.of(view) == null
                ? ExpiryRows.findDue(view, max)
                : new Due(List.of(), List.of(), time.millis(), Long.MAX_VALUE);
        return due.orAt(nextToken); // any Expire removes the expired tokens
    }

    public StoreState state() {
        return Meta.state(view);
    }

    /** The migration from etcd that is in progress; null when there is none. */
    public @Nullable Migration migration() {
        return Migration.of(view);
    }

    /** See {@link Migration#finishedAt}. */
    public long migratedAt() {
        return Migration.finishedAt(view);
    }

    /**
     * The revision up to which one compaction can go in bounded time, however much its revisions have changed.
     *
     * @param target the final goal, above the compacted revision
     */
    public long compactionStep(long target) {
        return Compaction.step(view, target);
    }

    /** Returns this view with a callback, to which {@link #digest} and {@link #audit} report the bytes read so far. */
    public StoreView withProgress(LongConsumer read) {
        return new StoreView(view, published, counts, orders, read);
    }

    /** SHA-256 over all rows of all families: equal stores have equal digests. Reads everything. */
    public byte[] digest() {
        RowDigest rows = new RowDigest(view);
        byte[] digest = null;
        while (digest == null) {
            digest = rows.advance(PROGRESS_BYTES);
            progress.accept(rows.bytes());
        }
        return digest;
    }

    /**
     * Reads all families, and checks that they are consistent with each other and with the counters. Every record that
     * a readable revision sees must exist, with the change that wrote it and the change that superseded it, and nothing
     * else may.
     *
     * @throws StoreException when they are inconsistent; its message names the first inconsistency
     */
    public AuditReport audit() {
        return Audit.run(view, progress);
    }
}

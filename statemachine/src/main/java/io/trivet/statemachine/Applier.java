package io.trivet.statemachine;

import io.trivet.statemachine.accounts.Tokens;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.HeldLock;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.expiry.Lease;
import io.trivet.statemachine.expiry.Leases;
import io.trivet.statemachine.expiry.LockWaiters;
import io.trivet.statemachine.list.AppliedOrders;
import io.trivet.statemachine.outcome.KeptOutcomes;
import io.trivet.statemachine.outcome.OperationResult;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.Outcome.Reason;
import io.trivet.statemachine.quota.Quota;
import io.trivet.statemachine.quota.Quotas;
import io.trivet.statemachine.storage.CurrentRecords;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.StoreState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies log entries to the store. Every decision is a function of the store and the entries, so replicas agree
 * however the entries are batched. The apply thread owns it; after a failure it applies nothing more. Any thread may
 * check whether it has failed.
 */
final class Applier {
    /** How many records are prefetched for commands at a time. This bounds memory, as records may be long. */
    private static final int PREFETCH_KEYS = 8;

    /** A batch is written once it reaches this size, but never in the middle of an entry. */
    private static final long BATCH_BYTES = 8 << 20;

    /** The limits of {@link KeptOutcomes}. */
    private static final long MAX_OUTCOMES = 1_000_000;

    private static final long MAX_OUTCOME_BYTES = 256L << 20;

    private final Database database;
    private final CurrentRecords latest;
    private final PublishedState published;
    private final LongConsumer invalidateBefore;
    private final AppliedOrders orders;
    private final KeptOutcomes outcomes;
    private final Leases leases;
    private final LockWaiters waiters;
    private final Tokens tokens;
    private final Quotas quotas;
    private volatile @Nullable Throwable failure;

    /** @param invalidateBefore receives the index of an entry that changes records without writing history, before it is visible */
    Applier(
            Database database,
            CurrentRecords latest,
            PublishedState published,
            Leases leases,
            LongConsumer invalidateBefore) {
        this.invalidateBefore = invalidateBefore;
        this.orders = new AppliedOrders(database);
        this.leases = leases;
        this.database = database;
        this.latest = latest;
        this.published = published;
        this.outcomes = new KeptOutcomes(database, published.level(), MAX_OUTCOMES, MAX_OUTCOME_BYTES);
        this.waiters = new LockWaiters(database);
        this.tokens = new Tokens(database);
        this.quotas = new Quotas(database);
        tokens.estimateWallDeadlines(published.state().wallMillis(), leases.time());
        published.publish(tokens.all());
    }

    List<List<Outcome>> apply(List<Entry> entries, IntPredicate wanted, LongConsumer progress) {
        requireHealthy();
        requireAscending(entries);
        if (entries.isEmpty()) {
            return List.of();
        }
        try {
            return applyAll(entries, decoded(entries), wanted, progress);
        } catch (RuntimeException | Error e) {
            failure = e;
            throw e;
        }
    }

    /** See {@link Store#restoreTime}. */
    boolean restoreTime(long millis, long term) {
        if (millis <= leases.time().millis() && term <= leases.time().term()) {
            return false;
        }
        try (ApplyBatch pending = batch(index -> {})) {
            leases.begin(pending.batch(), millis, term, pending.level());
            pending.flush();
            pending.write();
        }
        return true;
    }

    /** Finishes an entry of which a crash has left only some {@linkplain ApplyBatch#writeStep steps}. */
    void finishInterrupted() {
        LargeDeletion deletion = LargeDeletion.interrupted(database);
        long firstCompacted = Meta.number(database, Meta.COMPACTING, 0);
        if (deletion == null && firstCompacted == 0) {
            return;
        }
        database.files().throttle().set(false); // RocksDB may not compact before its disk is monitored
        try (ApplyBatch pending = batch(index -> {})) {
            if (deletion != null) {
                deletion.run(database, pending);
            } else {
                Compaction.delete(database, pending, firstCompacted);
            }
            pending.write();
        }
        database.files().throttle().set(true);
    }

    private ApplyBatch batch(LongConsumer progress) {
        return new ApplyBatch(database, latest, published, outcomes, leases, waiters, tokens, quotas, orders, progress);
    }

    /** See {@link LockWaiters#count}. */
    int lockWaiters() {
        return waiters.count();
    }

    /** See {@link KeptOutcomes#oldestMillis}. */
    long oldestOutcomeMillis() {
        return outcomes.oldestMillis();
    }

    /** See {@link KeptOutcomes#isOverdue}. */
    boolean hasOverdueOutcomes(long clusterMillis) {
        return outcomes.isOverdue(clusterMillis);
    }

    /** @throws StoreException when an earlier apply failed, as the state in memory may differ from the stored one */
    void requireHealthy() {
        Throwable earlier = failure;
        if (earlier != null) {
            throw new StoreException("the store stopped at an earlier failure: " + earlier.getMessage(), earlier);
        }
    }

    private void requireAscending(List<Entry> entries) {
        long previous = published.state().appliedIndex();
        for (Entry entry : entries) {
            if (entry.index() <= previous) {
                throw new IllegalArgumentException("entry " + entry.index() + " comes after entry " + previous);
            }
            previous = entry.index();
        }
    }

    /**
     * Decodes all entries before any is applied, so that an undecodable entry leaves no changes of the others behind.
     */
    private static List<Proposal> decoded(List<Entry> entries) {
        List<Proposal> proposals = new ArrayList<>(entries.size());
        for (Entry entry : entries) {
            proposals.add(ProposalCodec.decode(entry.data()));
        }
        return proposals;
    }

    private List<List<Outcome>> applyAll(
            List<Entry> entries, List<Proposal> proposals, IntPredicate wanted, LongConsumer progress) {
        List<List<Outcome>> done = new ArrayList<>(entries.size());
        try (ApplyBatch pending = batch(progress)) {
            for (int i = 0; i < entries.size(); i++) {
                List<Outcome> outcomesOfEntry = applyEntry(entries.get(i), proposals.get(i), pending);
                done.add(wanted.test(i) ? outcomesOfEntry : List.of());
                if (pending.bytes() >= BATCH_BYTES) {
                    pending.write();
                }
            }
            if (!pending.isWritten()) {
                pending.write();
            }
        }
        return done;
    }

    private List<Outcome> applyEntry(Entry entry, Proposal proposal, ApplyBatch pending) {
        List<Write> writes = proposal.writes();
        if (readsDatabase(writes.get(0).command()) && !pending.isWritten()) {
            pending.write();
        }
        pending.begin(entry, proposal);
        if (writes.get(0).command() instanceof Command.Compact compact
                && (pending.level() < Level.COMPACTION_TOKEN || pending.useToken(writes.get(0)))) {
            return List.of(compact(entry, compact, pending));
        } else if (writes.get(0).command() instanceof Command.TakeOver takeOver) {
            return List.of(takeOver(entry, takeOver, pending));
        } else if (writes.get(0).command() instanceof Command.Check check) {
            return List.of(check(entry, check, pending));
        } else if (writes.get(0).command() instanceof Command.Migrate migrate && pending.useToken(writes.get(0))) {
            return List.of(migrate(entry, migrate, pending));
        }
        List<Outcome> outcomes = new ArrayList<>(writes.size());
        for (int i = 0; i < writes.size(); i += PREFETCH_KEYS) {
            List<Write> next = writes.subList(i, Math.min(i + PREFETCH_KEYS, writes.size()));
            pending.lookUp(keys(next));
            for (Write write : next) {
                outcomes.add(authorize(write, entry.index(), pending));
            }
        }
        pending.advance(entry.index(), entry.term());
        pending.finishDeletion();
        return Collections.unmodifiableList(outcomes);
    }

    private static List<byte[]> keys(List<Write> writes) {
        List<byte[]> keys = new ArrayList<>(writes.size());
        for (Write write : writes) {
            if (write.command() instanceof Command.Put put) {
                keys.add(put.key());
            } else if (write.command() instanceof Command.Delete delete) {
                keys.add(delete.key());
            }
        }
        return keys;
    }

    private static Outcome authorize(Write write, long index, ApplyBatch pending) {
        if (!pending.useToken(write)) {
            return pending.rejected(Reason.TOKEN_CHANGED);
        }
        return applyOnce(write, index, pending);
    }

    /**
     * Applies a write at most once per idempotency key. A rejected write stores no outcome, and may be retried with the
     * same key. The exceptions are a missing lease and a lost lock, because neither ever comes back.
     */
    private static Outcome applyOnce(Write write, long index, ApplyBatch pending) {
        IdempotencyKey key = write.idempotencyKey();
        if (key == null) {
            return underLock(write, index, pending);
        }
        KeptOutcomes.Kept kept = pending.kept(key);
        if (kept != null) {
            return replayed(write.command(), key, kept, pending);
        }
        Outcome outcome = underLock(write, index, pending);
        if (isKept(outcome)) {
            pending.keep(key, outcome);
        }
        return outcome;
    }

    private static boolean isKept(Outcome outcome) {
        return outcome instanceof Outcome.NotPossible notPossible
                ? notPossible.reason() == Reason.LEASE_NOT_FOUND || notPossible.reason() == Reason.LOCK_LOST
                : !(outcome instanceof Outcome.LockHeld
                        || outcome instanceof Outcome.LockQueued
                        || outcome instanceof Outcome.OverQuota);
    }

    private static Outcome replayed(Command command, IdempotencyKey key, KeptOutcomes.Kept kept, ApplyBatch pending) {
        long revision = pending.state().revision();
        if (!key.isSameRequest(kept.key())) {
            return new Outcome.KeyReused(revision);
        }
        Outcome before = kept.outcome();
        boolean isLost = command instanceof Command.Lock lock
                && before instanceof Outcome.Locked locked
                && !pending.locking().isHeld(lock.key(), locked.fencingToken());
        return isLost ? pending.rejected(Reason.LOCK_LOST) : new Outcome.Replayed(revision, before);
    }

    private static Outcome underLock(Write write, long index, ApplyBatch pending) {
        HeldLock lock = write.lock();
        if (pending.isMigrating() && changesRecords(write.command())) {
            return pending.rejected(Reason.MIGRATING);
        }
        return lock == null || pending.locking().isHeld(lock.key(), lock.fencingToken())
                ? execute(write.command(), index, pending)
                : pending.rejected(Reason.LOCK_LOST);
    }

    /** Whether this is a client's command that changes records or leases. */
    private static boolean changesRecords(Command command) {
        return command instanceof Command.Put
                || command instanceof Command.Delete
                || (command instanceof Command.Transaction transaction && transaction.isWrite())
                || command instanceof Command.Lock
                || command instanceof Command.RenewLock
                || command instanceof Command.GrantLease
                || command instanceof Command.RenewLease
                || command instanceof Command.RevokeLease;
    }

    private static Outcome execute(Command command, long index, ApplyBatch pending) {
        return switch (command) {
            case Command.Put put -> put(put, pending);
            case Command.Delete delete -> delete(delete, pending);
            case Command.Transaction transaction -> new TransactionRun(pending).run(transaction);
            case Command.Lock lock -> pending.locking().lock(lock);
            case Command.RenewLock renew -> pending.locking().renew(renew);
            case Command.KeepWaiting keep -> pending.locking().keepWaiting(keep);
            case Command.GrantLease grant ->
                grant.lease() != 0 && pending.leases().lease(grant.lease()) != null
                        ? pending.rejected(Reason.LEASE_EXISTS)
                        : leased(pending.grantLease(grant), pending);
            case Command.RenewLease renew -> {
                Lease lease = pending.leases().lease(renew.lease());
                yield lease == null
                        ? pending.rejected(Reason.LEASE_NOT_FOUND)
                        : leased(pending.leases().renew(pending.batch(), lease), pending);
            }
            case Command.RevokeLease end -> new Expiration(pending).revoke(end.lease());
            case Command.Expire expire -> new Expiration(pending).expire(expire);
            case Command.CreateToken create -> new TokenChanges(pending).create(create, index);
            case Command.ChangeToken change -> new TokenChanges(pending).change(change, index);
            case Command.DeleteToken delete -> new TokenChanges(pending).delete(delete);
            case Command.StoreWallDeadlines deadlines -> new TokenChanges(pending).store(deadlines);
            case Command.RequireTokens require -> new AccountChanges(pending).require(require);
            case Command.ChangeAccounts change -> new AccountChanges(pending).change(change, index);
            case Command.SetQuota limits -> setQuota(limits, pending);
            case Command.ChangeMembers change -> changeMembers(change.membership(), index, pending);
            case Command.RaiseLevel raise -> raiseLevel(raise.level(), pending);
            default -> throw new AssertionError(command);
        };
    }

    private static boolean readsDatabase(Command command) {
        return command instanceof Command.RevokeLease
                || command instanceof Command.Compact
                || command instanceof Command.Expire
                || command instanceof Command.TakeOver
                || command instanceof Command.Migrate
                || command instanceof Command.SetQuota
                || (command instanceof Command.Transaction transaction && transaction.hasRange());
    }

    private static Outcome leased(Lease lease, ApplyBatch pending) {
        return new Outcome.Leased(pending.state().revision(), lease.id(), lease.ttl(), lease.expiry());
    }

    private static Outcome put(Command.Put put, ApplyBatch pending) {
        long modRevision = pending.modRevision(put.key());
        if (!put.condition().holds(modRevision)) {
            return new Outcome.ConditionFailed(pending.state().revision(), modRevision);
        }
        if (Lifetime.level(put.lifetime()) > Level.OLDEST || pending.expires(put.key())) {
            return putWithLifetime(put, pending);
        }
        Outcome refusal = pending.put(put.key(), put.contentType(), put.value());
        return refusal != null ? refusal : new Outcome.Written(pending.state().revision(), modRevision == 0);
    }

    private static Outcome putWithLifetime(Command.Put put, ApplyBatch pending) {
        Operation operation = new Operation.Put(put.key(), put.value(), put.contentType(), put.lifetime());
        Outcome outcome =
                new TransactionRun(pending).run(new Command.Transaction(List.of(), List.of(operation), List.of()));
        return outcome instanceof Outcome.Transacted done
                ? new Outcome.Written(
                        done.revision(), ((OperationResult.Put) done.results().get(0)).created())
                : outcome;
    }

    private static Outcome delete(Command.Delete delete, ApplyBatch pending) {
        long modRevision = pending.modRevision(delete.key());
        if (!delete.condition().holds(modRevision)) {
            return new Outcome.ConditionFailed(pending.state().revision(), modRevision);
        }
        if (modRevision != 0) {
            pending.delete(delete.key());
        }
        return new Outcome.Deleted(pending.state().revision(), modRevision != 0);
    }

    private static Outcome setQuota(Command.SetQuota limits, ApplyBatch pending) {
        Quota quota = pending.setQuota(limits);
        if (quota == null) {
            return pending.rejected(limits.isRemoval() ? Reason.QUOTA_NOT_FOUND : Reason.TOO_MANY_QUOTAS);
        }
        return new Outcome.QuotaWritten(pending.state().revision(), quota);
    }

    private static Outcome changeMembers(Membership next, long index, ApplyBatch pending) {
        boolean first = next.index() == pending.membership().index();
        if (first) {
            pending.changeMembers(new Membership(index, next.members(), next.removed()));
        }
        return new Outcome.MembersChanged(pending.state().revision(), first);
    }

    private static Outcome raiseLevel(int level, ApplyBatch pending) {
        if (level > pending.level()) {
            pending.raiseLevel(level);
        }
        return new Outcome.LevelRaised(pending.state().revision(), pending.level());
    }

    /** Applies a compaction. All earlier entries are already written, as it may have to delete their changes. */
    private Outcome compact(Entry entry, Command.Compact compact, ApplyBatch pending) {
        long revision = pending.state().revision();
        long target = Math.min(compact.revision(), revision);
        pending.advance(entry.index(), entry.term());
        if (!compact.isAutomatic()
                && pending.level() >= Level.AUTOMATIC_COMPACTION
                && target > published.clientCompacted()) {
            Meta.putClientCompacted(pending.batch(), target);
            published.publishClientCompacted(target);
        }
        if (target > pending.state().compactedRevision()) {
            // Publish the compacted revision before the rows disappear, so that readers notice.
            published.publish(published.state().withCompactedRevision(target));
            pending.compact(target, compact.isAutomatic());
            pending.write();
        }
        return new Outcome.Compacted(revision, pending.state().compactedRevision());
    }

    private Outcome check(Entry entry, Command.Check check, ApplyBatch pending) {
        pending.advance(entry.index(), entry.term());
        pending.write();
        published.checked(entry.index(), check);
        return new Outcome.Checked(pending.state().revision(), entry.index());
    }

    /** Applies a takeover. All earlier entries are already written. It is one batch, so it is atomic across a crash. */
    private Outcome takeOver(Entry entry, Command.TakeOver takeOver, ApplyBatch pending) {
        if (pending.level() < Level.TAKEOVER) {
            pending.raiseLevel(Level.TAKEOVER);
        }
        pending.rebase(takeOver.bump());
        Membership next = takeOver.membership();
        pending.changeMembers(new Membership(entry.index(), next.members(), next.removed()));
        pending.advance(entry.index(), entry.term());
        // As in a compaction, publish the compacted revision before the rows disappear.
        StoreState before = published.state();
        published.publish(before.withCompactedRevision(before.revision()));
        pending.flush();
        pending.write();
        published.publishRare(database);
        published.replaced();
        return new Outcome.MembersChanged(pending.state().revision(), true);
    }

    /** Applies a migration step. Like a takeover, it is one batch, written after all earlier entries. */
    private Outcome migrate(Entry entry, Command.Migrate migrate, ApplyBatch pending) {
        pending.lookUp(List.of()); // drops prefetched rows that the step may replace
        MigrationApplier step = new MigrationApplier(database, pending, published.migration());
        Outcome outcome = step.apply(migrate, entry.index());
        pending.advance(entry.index(), entry.term());
        if (step.replacesRecords()) {
            invalidateBefore.accept(entry.index());
            published.publish(
                    published.state().withCompactedRevision(pending.state().compactedRevision()));
        }
        pending.write();
        published.publishRare(database);
        if (step.replacesRecords()) {
            database.invalidateCachedValues(); // the next migration numbers its values from the start again
            published.rewritten();
            published.replaced();
        }
        return outcome;
    }
}

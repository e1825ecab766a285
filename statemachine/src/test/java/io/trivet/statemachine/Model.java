package io.trivet.statemachine;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.HeldLock;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.quota.Quota;
import io.trivet.statemachine.storage.Change;
import io.trivet.statemachine.storage.Change.Kind;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.RecordCodec;
import io.trivet.statemachine.storage.RevisionTimes.Moment;
import io.trivet.statemachine.storage.Stamp;
import io.trivet.statemachine.storage.StoreState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The store as one would write it without a disk: every version of every key, for ever. It never compacts; it says what
 * a compacted store must still hold.
 */
final class Model {
    /** What a change left of a key; no record means that it was deleted. */
    record Version(long revision, int ordinal, Kind kind, KeyRecord record, int level) {
        boolean hasValueApart() {
            return record != null && level >= 8 && record.value().length >= 1_024;
        }

        /** As the store must have it; null for a deletion. */
        byte[] row() {
            byte[] row = record == null ? null : RecordCodec.encode(record);
            if (hasValueApart()) {
                row = Arrays.copyOf(row, row.length - record.value().length);
                row[2] |= 32;
            }
            return row;
        }
    }

    /** A change that must be kept, and where. */
    record Kept(long revision, int ordinal, Change change, Version superseded) {}

    private record Done(byte[] digest, Outcome outcome) {
        /** Whether both digests have the parts of {@link IdempotencyKey#ofToken}. */
        boolean hasParts(byte[] other) {
            return digest.length == 56 && other.length == 56;
        }

        boolean isSameRequest(byte[] other) {
            return hasParts(other)
                    ? Arrays.equals(digest, 32, 48, other, 32, 48)
                    : Arrays.equals(Arrays.copyOf(digest, 32), Arrays.copyOf(other, 32));
        }

        boolean mayBeSameToken(byte[] other) {
            return !hasParts(other) || Arrays.equals(digest, 48, 56, other, 48, 56);
        }
    }

    private final Map<ByteBuffer, List<Done>> done = new TreeMap<>();
    final Map<ByteBuffer, List<Version>> keys = new TreeMap<>();

    /** The time and author of each revision from level 11 on. */
    final TreeMap<Long, Stamp> stamps = new TreeMap<>();

    /** When the level became 11; null before. */
    Moment raised;

    private String author = "";
    long index;
    long term;
    long revision;
    long compacted;

    /** The store can prove nothing about the changes up to this revision. */
    long unprovable;

    long clock;
    int level = Level.OLDEST;

    /** By which the write is made that is applied now. */
    TokenVersion token;

    final ModelLeases leases = new ModelLeases();
    final ModelTokens tokens = new ModelTokens(this);
    final ModelLocks locks = new ModelLocks(this);
    final ModelQuotas quotas = new ModelQuotas(this);

    List<Outcome> apply(long entryIndex, long entryTerm, Proposal proposal) {
        index = entryIndex;
        term = entryTerm;
        clock = level < 5 ? Math.max(clock, proposal.wallMillis()) : proposal.wallMillis();
        leases.begin(proposal.clusterMillis(), entryTerm, level);
        leases.stalled(proposal.stalledSince());
        return proposal.writes().stream().map(this::apply).toList();
    }

    private Outcome apply(Write write) {
        boolean isChecked = level >= 9 || !(write.command() instanceof Command.Compact);
        if (isChecked && !tokens.allow(write)) {
            return new Outcome.NotPossible(revision, Outcome.Reason.TOKEN_CHANGED, 0);
        }
        token = TokenVersion.ROOT.equals(write.token()) ? null : write.token();
        author = write.token() == null ? "" : tokens.author(write.token().id());
        Outcome outcome = write.idempotencyKey() == null ? applyLocked(write) : applyOnce(write);
        token = null;
        return outcome;
    }

    /** The logs of the tests are shorter than a day. */
    private Outcome applyOnce(Write write) {
        IdempotencyKey key = write.idempotencyKey();
        List<Done> named = done.computeIfAbsent(ByteBuffer.wrap(key.value()), name -> new ArrayList<>());
        Done before = named.stream()
                .filter(one -> one.isSameRequest(key.digest()))
                .findFirst()
                .or(() -> named.stream()
                        .filter(one -> one.mayBeSameToken(key.digest()))
                        .findFirst())
                .orElse(null);
        if (before != null && named.getFirst().mayBeSameToken(key.digest())) {
            before = named.getFirst();
        }
        if (before != null) {
            if (!before.isSameRequest(key.digest())) {
                return new Outcome.KeyReused(revision);
            }
            return write.command() instanceof Command.Lock lock
                            && before.outcome() instanceof Outcome.Locked locked
                            && !locks.isHeld(lock.key(), locked.fencingToken())
                    ? new Outcome.NotPossible(revision, Outcome.Reason.LOCK_LOST, 0)
                    : new Outcome.Replayed(revision, before.outcome());
        }
        Outcome outcome = applyLocked(write);
        boolean waits = outcome instanceof Outcome.LockHeld || outcome instanceof Outcome.LockQueued;
        boolean mayWork = outcome instanceof Outcome.NotPossible rejected
                && rejected.reason() != Outcome.Reason.LEASE_NOT_FOUND
                && rejected.reason() != Outcome.Reason.LOCK_LOST;
        if (!waits && !mayWork && !(outcome instanceof Outcome.OverQuota)) {
            named.add(new Done(key.digest(), outcome));
        }
        return outcome;
    }

    private Outcome applyLocked(Write write) {
        HeldLock lock = write.lock();
        return lock == null || locks.isHeld(lock.key(), lock.fencingToken())
                ? apply(write.command())
                : new Outcome.NotPossible(revision, Outcome.Reason.LOCK_LOST, 0);
    }

    private Outcome apply(Command command) {
        if (command instanceof Command.Put put) {
            return put(put);
        } else if (command instanceof Command.Delete delete) {
            return delete(delete);
        } else if (command instanceof Command.Transaction transaction) {
            return new ModelTransaction(this).run(transaction);
        } else if (command instanceof Command.Lock lock) {
            return locks.lock(lock);
        } else if (command instanceof Command.RenewLock renew) {
            return locks.renew(renew);
        } else if (command instanceof Command.KeepWaiting keep) {
            keep.tickets().forEach(place -> locks.hear(place.key(), place.ticket()));
            return new Outcome.LockQueued(revision);
        } else if (command instanceof Command.GrantLease grant) {
            return leases.leases.containsKey(grant.lease())
                    ? new Outcome.NotPossible(revision, Outcome.Reason.LEASE_EXISTS, 0)
                    : leases.leased(revision, leases.grant(grant, clock));
        } else if (command instanceof Command.RenewLease renew) {
            return leases.renew(revision, renew.lease());
        } else if (command instanceof Command.RevokeLease end) {
            return leases.leases.containsKey(end.lease())
                    ? new Outcome.RecordsDeleted(
                            revision + (keysOf(end.lease()).isEmpty() ? 0 : 1), end(end.lease(), Kind.DELETE))
                    : new Outcome.NotPossible(revision, Outcome.Reason.LEASE_NOT_FOUND, 0);
        } else if (command instanceof Command.Expire expire) {
            return expire(expire);
        } else if (command instanceof Command.CreateToken create) {
            return tokens.create(create);
        } else if (command instanceof Command.ChangeToken change) {
            return tokens.change(change);
        } else if (command instanceof Command.DeleteToken delete) {
            return tokens.delete(delete);
        } else if (command instanceof Command.StoreWallDeadlines deadlines) {
            return tokens.store(deadlines);
        } else if (command instanceof Command.RequireTokens require) {
            return tokens.require(require);
        } else if (command instanceof Command.SetQuota limits) {
            return quotas.set(limits);
        } else if (command instanceof Command.RaiseLevel raise) {
            level = Math.max(level, raise.level());
            revision = level >= 5 ? Math.max(1, revision) : revision;
            if (level >= 11 && raised == null) {
                raised = new Moment(revision, revision == 1 && living() == 0 ? 0 : clock);
            }
            return new Outcome.LevelRaised(revision, level);
        }
        Command.Compact compact = (Command.Compact) command;
        long target = Math.min(revision, compact.revision());
        if (!compact.isAutomatic() && (level >= 10 || target > compacted)) {
            unprovable = Math.max(unprovable, target);
        }
        compacted = Math.max(compacted, target);
        return new Outcome.Compacted(revision, compacted);
    }

    private Outcome put(Command.Put put) {
        KeyRecord old = readAt(put.key(), revision);
        long mod = old == null ? 0 : old.modRevision();
        if (!put.condition().holds(mod)) {
            return new Outcome.ConditionFailed(revision, mod);
        }
        Outcome.Reason refusal = locks.refusal(put.key(), put.lifetime(), old);
        if (refusal != null) {
            return new Outcome.NotPossible(revision, refusal, 0);
        }
        Quota exceeded = quotas.exceededBy(put.key(), put.value());
        if (exceeded != null) {
            return new Outcome.OverQuota(revision, exceeded);
        }
        revision++;
        add(put.key(), 0, Kind.PUT, next(old, put.contentType(), put.value(), put.lifetime(), old));
        return new Outcome.Written(revision, old == null);
    }

    private Outcome delete(Command.Delete delete) {
        KeyRecord old = readAt(delete.key(), revision);
        long mod = old == null ? 0 : old.modRevision();
        if (!delete.condition().holds(mod)) {
            return new Outcome.ConditionFailed(revision, mod);
        }
        if (old != null) {
            delete(List.of(delete.key()), Kind.DELETE);
        }
        return new Outcome.Deleted(revision, old != null);
    }

    private Outcome expire(Command.Expire expire) {
        tokens.expire();
        locks.hasIndexedOlder |= level >= 8;
        List<byte[]> over = new ArrayList<>();
        for (byte[] key : expire.keys()) {
            KeyRecord record = readAt(key, revision);
            if (record != null && record.expiry() != null && leases.isOver(leases.ownExpiry(record))) {
                over.add(key);
            } else if (record != null && record.expiry() != null) {
                replace(key, record.withExpiry(leases.ownExpiry(record)));
            }
        }
        long records = delete(over, Kind.EXPIRE);
        for (long lease : expire.leases()) {
            if (leases.leases.containsKey(lease)
                    && leases.isOver(leases.renewed(leases.leases.get(lease).expiry()))) {
                records += end(lease, Kind.EXPIRE);
            }
        }
        return new Outcome.RecordsDeleted(revision, records);
    }

    private long end(long lease, Kind kind) {
        long records = delete(keysOf(lease), kind);
        leases.leases.remove(lease);
        return records;
    }

    private List<byte[]> keysOf(long lease) {
        return keys.keySet().stream()
                .map(ByteBuffer::array)
                .filter(key -> {
                    KeyRecord record = readAt(key, revision);
                    return record != null && record.lease() == lease;
                })
                .toList();
    }

    /** All at one revision, in the order of the keys. */
    long delete(List<byte[]> some, Kind kind) {
        Map<byte[], KeyRecord> sorted = new TreeMap<>(Arrays::compareUnsigned);
        some.forEach(key -> sorted.put(key, null));
        quotas.plan(sorted);
        revision += sorted.isEmpty() ? 0 : 1;
        int ordinal = 0;
        for (byte[] key : sorted.keySet()) {
            add(key, ordinal++, kind, null);
        }
        return sorted.size();
    }

    /** The record that follows another in this revision. */
    KeyRecord next(KeyRecord old, String contentType, byte[] value, Lifetime lifetime, KeyRecord replaced) {
        long created = old == null ? revision : old.createRevision();
        long version = old == null ? 1 : old.version() + 1;
        return new KeyRecord(
                revision,
                created,
                version,
                0,
                level > 1 ? clock : 0,
                leases.expiry(lifetime, replaced),
                leases.lease(lifetime, replaced),
                ModelLocks.holder(lifetime, replaced),
                contentType,
                value);
    }

    /** What a read finds: with the limit that a record has from its lease. */
    KeyRecord read(byte[] key, long at) {
        return leases.withCurrentExpiry(readAt(key, at));
    }

    /** A deletion hands a lock over. */
    void add(byte[] key, int ordinal, Kind kind, KeyRecord record) {
        if (level >= 11) {
            stamps.put(revision, new Stamp(clock, author));
        }
        KeyRecord next = record == null ? locks.next(key) : null;
        keys.computeIfAbsent(ByteBuffer.wrap(key), k -> new ArrayList<>())
                .add(
                        next == null
                                ? new Version(revision, ordinal, kind, record, level)
                                : new Version(revision, ordinal, Kind.RECREATE, withOrdinal(next, ordinal), level));
    }

    /** Another record in place of the last, which says the same but for how long it stays. */
    void replace(byte[] key, KeyRecord record) {
        List<Version> versions = keys.get(ByteBuffer.wrap(key));
        Version last = versions.remove(versions.size() - 1);
        versions.add(new Version(last.revision(), last.ordinal(), last.kind(), record, last.level()));
    }

    /** The record of a key at any revision, compacted or not; null when it had none. */
    KeyRecord readAt(byte[] key, long at) {
        List<Version> versions = keys.getOrDefault(ByteBuffer.wrap(key), List.of());
        for (int i = versions.size() - 1; i >= 0; i--) {
            if (versions.get(i).revision() <= at) {
                return versions.get(i).record();
            }
        }
        return null;
    }

    /** What must be left of the changes of a key: those that some readable revision needs, and they alone. */
    List<Kept> changesOf(byte[] key) {
        List<Kept> changes = new ArrayList<>();
        Version previous = null;
        for (Version version : keys.getOrDefault(ByteBuffer.wrap(key), List.of())) {
            if (version.revision() > compacted) {
                byte[] row = previous == null ? null : previous.row();
                Stamp stamp = version.ordinal() == 0 ? stamps.get(version.revision()) : null;
                changes.add(new Kept(
                        version.revision(), version.ordinal(), new Change(version.kind(), key, row, stamp), previous));
            }
            previous = version;
        }
        return changes;
    }

    /** Those of them that the history must note: deletions, new records in place of others, every 64th version, and what superseded a long row. */
    List<Kept> notedOf(byte[] key) {
        return changesOf(key).stream()
                .filter(kept -> {
                    byte[] previous = kept.change().previous();
                    return kept.change().kind() != Kind.PUT
                            || (previous != null
                                    && (previous.length >= 4_096
                                            || (kept.superseded().record().version() + 1) % 64 == 0));
                })
                .toList();
    }

    StoreState state() {
        return new StoreState(index, term, revision, compacted, clock, living());
    }

    long living() {
        return keys.values().stream()
                .filter(versions -> versions.get(versions.size() - 1).record() != null)
                .count();
    }

    static boolean same(KeyRecord a, KeyRecord b) {
        return a == null || b == null
                ? a == b
                : a.modRevision() == b.modRevision()
                        && a.createRevision() == b.createRevision()
                        && a.version() == b.version()
                        && a.modifiedMillis() == b.modifiedMillis()
                        && Objects.equals(a.expiry(), b.expiry())
                        && a.lease() == b.lease()
                        && ModelLocks.same(a.holder(), b.holder())
                        && a.contentType().equals(b.contentType())
                        && Arrays.equals(a.value(), b.value());
    }

    static KeyRecord withOrdinal(KeyRecord old, int ordinal) {
        return new KeyRecord(
                old.modRevision(),
                old.createRevision(),
                old.version(),
                ordinal,
                old.modifiedMillis(),
                old.expiry(),
                old.lease(),
                old.holder(),
                old.contentType(),
                old.value());
    }

    /** The bytes of a key of {@link #keys}. */
    static byte[] bytes(ByteBuffer key) {
        byte[] bytes = new byte[key.capacity()];
        key.get(0, bytes);
        return bytes;
    }
}

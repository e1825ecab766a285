package io.trivet.statemachine.expiry;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.storage.ClusterTime;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.KeyRecord.Holder;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.RecordCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the rows of {@link ExpiryRows}: leases, and the deadlines of leases and records. Changed leases stay in
 * memory until the batch is written, so each is written once however often it has changed. The apply thread owns it.
 */
public final class Leases {
    /**
     * An id is at least the store's clock, shifted left by this many bits, so that a cluster restored from a backup
     * does not reuse ids.
     */
    private static final int ID_BITS = 10;

    /** More ids than the old cluster can have granted after the state that is restored or taken over. */
    private static final long SKIPPED_LEASES = 1L << 30;

    private static final int PAGE_KEYS = 1_000;

    private final Database database;
    private final Map<Long, Optional<Lease>> unwritten = new HashMap<>();
    private long lastLease;
    private ClusterTime time;

    public Leases(Database database) {
        this.database = database;
        this.time = ClusterTime.decode(database.get(Family.META, ExpiryRows.TIME));
        this.lastLease = Meta.number(database, ExpiryRows.LAST_LEASE, 0);
    }

    public ClusterTime time() {
        return time;
    }

    /**
     * Advances the cluster's time at the start of an entry that carries it.
     *
     * @param level the cluster's level
     */
    public void begin(Batch batch, long entryMillis, long entryTerm, int level) {
        time = time.at(entryMillis, entryTerm, level >= Level.LEASE_RENEWAL);
        batch.put(Family.META, ExpiryRows.TIME, time.encode());
    }

    /** Records the stall that an entry reports, after {@link #begin}. */
    public void stalled(Batch batch, long since) {
        time = time.afterStall(since);
        batch.put(Family.META, ExpiryRows.TIME, time.encode());
    }

    /**
     * Gives a record the lifetime that its write has specified.
     *
     * @param replaced the record that it replaces, null when there is none. If that is a lock, a write without a
     *     lifetime leaves the lock unchanged.
     */
    public KeyRecord withLifetime(KeyRecord record, Lifetime lifetime, @Nullable KeyRecord replaced) {
        Holder holder = replaced == null ? null : replaced.holder();
        boolean keeps = lifetime instanceof Lifetime.Kept || (lifetime instanceof Lifetime.Forever && holder != null);
        return replaced != null && keeps
                ? record.withExpiry(replaced.expiry(), replaced.lease(), holder)
                : timed(record, lifetime, holder == null ? null : new Holder(holder.ticket(), ""));
    }

    /** Gives a record a lifetime that starts now. */
    public KeyRecord timed(KeyRecord record, Lifetime lifetime, @Nullable Holder holder) {
        ExpiryTime expiry =
                lifetime instanceof Lifetime.Ttl changed ? ExpiryTime.from(time.millis(), changed.ttlMillis()) : null;
        return record.withExpiry(expiry, lifetime instanceof Lifetime.OfLease of ? of.lease() : 0, holder);
    }

    /** The lease with this id, including pending changes; null when there is none. */
    public @Nullable Lease lease(long id) {
        Optional<Lease> changed = unwritten.get(id);
        return changed != null ? changed.orElse(null) : ExpiryRows.find(database, id);
    }

    /**
     * Grants a lease. An id that the client has chosen must be unused.
     *
     * @param token as in {@link Lease}
     * @param wallMillis the store's clock
     */
    public Lease grant(Batch batch, Command.GrantLease grant, String token, long wallMillis) {
        long id = grant.lease() == 0 ? nextLease(batch, wallMillis) : grant.lease();
        Lease lease = new Lease(id, grant.ttl(), ExpiryTime.from(time.millis(), grant.ttlMillis()), 0, 0, token);
        put(batch, lease);
        return lease;
    }

    /**
     * Creates a copy of another cluster's lease, or sets its remaining time. The current leader does not renew it.
     *
     * @param ttl in seconds, at least 1
     * @param left the remaining seconds
     */
    public void copy(Batch batch, long id, long ttl, long left) {
        Lease old = lease(id);
        if (old != null) {
            remove(batch, old);
        }
        ExpiryTime expiry =
                new ExpiryTime(TimeUnit.SECONDS.toMillis(ttl), time.millis() + TimeUnit.SECONDS.toMillis(left));
        put(batch, new Lease(id, ttl + "s", expiry, old == null ? 0 : old.keys(), old == null ? 0 : old.bytes(), ""));
        time = new ClusterTime(time.millis(), time.term(), time.leaderless(), 0);
        batch.put(Family.META, ExpiryRows.TIME, time.encode());
    }

    private long nextLease(Batch batch, long wallMillis) {
        lastLease = Math.max(lastLease + 1, wallMillis << ID_BITS);
        while (lease(lastLease) != null) { // a client has chosen this id
            lastLease++;
        }
        Meta.putNumber(batch, ExpiryRows.LAST_LEASE, lastLease);
        return lastLease;
    }

    /** Skips the ids that the old cluster may have granted after this state, even if a leader's clock was wrong. */
    public void skipIds(Batch batch) {
        if (lastLease != 0) {
            lastLease += SKIPPED_LEASES;
            Meta.putNumber(batch, ExpiryRows.LAST_LEASE, lastLease);
        }
    }

    /**
     * Skips an id for each revision that a restore skips, and more, so that the ids stay ahead of the clock. Two restores of one backup
     * then differ in their ids as they do in their revisions.
     *
     * @param wallMillis the store's clock
     */
    public void skipIds(Batch batch, long wallMillis, long revisions) {
        // A millisecond of age is 1,000 revisions, and 1,024 ids.
        lastLease = Math.max(lastLease, wallMillis << ID_BITS) + revisions + revisions / 32;
        Meta.putNumber(batch, ExpiryRows.LAST_LEASE, lastLease);
    }

    /**
     * Resets the term, so that the next entry with a time counts as a new leader's first, even if its term number is
     * the same.
     */
    public void endTerm(Batch batch) {
        time = new ClusterTime(time.millis(), 0, time.leaderless(), time.leaderSince());
        batch.put(Family.META, ExpiryRows.TIME, time.encode());
    }

    public Lease renew(Batch batch, Lease lease) {
        return setExpiry(
                batch, lease, ExpiryTime.from(time.millis(), lease.expiry().ttlMillis()));
    }

    public Lease setExpiry(Batch batch, Lease lease, ExpiryTime expiry) {
        batch.delete(Family.META, ExpiryRows.dueKey(lease.expiry(), lease.id()));
        Lease changed = lease.with(expiry);
        put(batch, changed);
        return changed;
    }

    private void put(Batch batch, Lease lease) {
        batch.put(Family.META, ExpiryRows.dueKey(lease.expiry(), lease.id()), ExpiryRows.ttl(lease.expiry()));
        unwritten.put(lease.id(), Optional.of(lease));
    }

    /** Removes a lease whose records are already deleted. */
    public void remove(Batch batch, Lease lease) {
        batch.delete(Family.META, ExpiryRows.dueKey(lease.expiry(), lease.id()));
        unwritten.put(lease.id(), Optional.empty());
    }

    /**
     * The keys of a lease in the database, ignoring pending changes.
     *
     * @param progress called after each page of keys
     */
    public List<byte[]> keys(Lease lease, Runnable progress) {
        List<byte[]> keys = new ArrayList<>();
        for (byte[] start = {}; ; start = Arrays.copyOf(keys.getLast(), keys.getLast().length + 1)) {
            List<byte[]> page = ExpiryRows.keys(database, lease.id(), start, PAGE_KEYS, Long.MAX_VALUE);
            keys.addAll(page);
            if (page.size() < PAGE_KEYS) {
                return keys;
            }
            progress.run();
        }
    }

    /** Updates the expiry rows for a change of a key's record. */
    public void replaced(Batch batch, byte[] key, byte @Nullable [] before, byte @Nullable [] after) {
        if (before != null && RecordCodec.expires(before)) {
            KeyRecord record = RecordCodec.decodeWithoutValue(before);
            if (record.expiry() != null) {
                batch.delete(Family.META, ExpiryRows.dueKey(record.expiry(), key));
            } else {
                batch.delete(Family.META, ExpiryRows.keyOfLease(record.lease(), key));
                resize(record.lease(), -1, -bytes(key, before));
            }
        }
        if (after != null && RecordCodec.expires(after)) {
            KeyRecord record = RecordCodec.decodeWithoutValue(after);
            if (record.expiry() != null) {
                batch.put(Family.META, ExpiryRows.dueKey(record.expiry(), key), ExpiryRows.ttl(record.expiry()));
            } else {
                batch.put(Family.META, ExpiryRows.keyOfLease(record.lease(), key), new byte[0]);
                resize(record.lease(), 1, bytes(key, after));
            }
        }
    }

    /**
     * Makes a {@link Lease#SHARED} lease root's own when root has attached a record. A lock does not count: root's write
     * may have passed it to a waiting client.
     */
    public void writtenByRoot(byte[] row) {
        KeyRecord record = RecordCodec.expires(row) ? RecordCodec.decodeWithoutValue(row) : null;
        Lease lease = record == null || record.lease() == 0 || record.holder() != null ? null : lease(record.lease());
        if (lease != null && lease.token().equals(Lease.SHARED)) {
            unwritten.put(lease.id(), Optional.of(lease.withToken(TokenVersion.ROOT.id())));
        }
    }

    private void resize(long id, int moreKeys, long moreBytes) {
        Lease lease = lease(id);
        if (lease != null) {
            unwritten.put(id, Optional.of(lease.with(moreKeys, moreBytes)));
        }
    }

    static long bytes(byte[] key, byte[] row) {
        return (long) key.length + RecordCodec.wholeBytes(row);
    }

    /** Puts the leases that have changed into a batch. */
    public void write(Batch batch) {
        unwritten.forEach((id, lease) -> {
            if (lease.isPresent()) {
                batch.put(Family.META, ExpiryRows.lease(id), lease.get().encode());
            } else {
                batch.delete(Family.META, ExpiryRows.lease(id));
            }
        });
    }

    /** Called once the batch is written to the database. */
    public void written() {
        unwritten.clear();
    }

    /** Checks whether leases would stay within their limits after some changes. */
    public final class LeaseCapacity {
        private final Map<Long, Lease> after = new HashMap<>();

        /** Counts a change of a key's record. */
        public void replace(byte[] key, byte @Nullable [] before, byte @Nullable [] row) {
            count(key, before, -1);
            count(key, row, 1);
        }

        private void count(byte[] key, byte @Nullable [] row, int sign) {
            long id = row == null || !RecordCodec.expires(row)
                    ? 0
                    : RecordCodec.decodeWithoutValue(row).lease();
            Lease lease = id == 0 ? null : after.containsKey(id) ? after.get(id) : lease(id);
            if (row != null && lease != null) {
                after.put(id, lease.with(sign, sign * bytes(key, row)));
            }
        }

        /** @param level the cluster's level */
        public boolean isEnough(int level) {
            return after.values().stream().allMatch(lease -> lease.isInBounds(level) || !hasGrown(lease));
        }

        private boolean hasGrown(Lease changed) {
            Lease before = lease(changed.id());
            return before != null && (changed.keys() > before.keys() || changed.bytes() > before.bytes());
        }
    }
}

package io.trivet.statemachine.command;

import java.util.List;
import java.util.stream.Stream;

/** One requested change to the store. Arrays are not copied: a command owns those that it is given. */
public sealed interface Command {

    /** Writes what {@link ProposalCodec} reads: the kind, then the fields. */
    void write(ByteWriter out);

    /** About how many bytes of a log entry this takes. */
    default int expectedBytes() {
        return Write.FIXED_BYTES;
    }

    /** The minimum cluster {@link Level} at which this command may enter the log. */
    default int level() {
        return Level.OLDEST;
    }

    /** Whether this command may share a log entry with others. */
    default boolean sharesEntry() {
        return true;
    }

    /** Whether this command renews a lease or a lock. */
    default boolean isRenewal() {
        return this instanceof RenewLease || this instanceof RenewLock;
    }

    /**
     * Writes a key's record.
     *
     * @param key 1 or more bytes
     * @param value the bytes, possibly none
     * @param contentType the media type that a read returns with the value, as the client wrote it
     * @param condition what must hold of the current record, or the put is refused
     * @param lifetime when the record expires
     */
    record Put(byte[] key, byte[] value, String contentType, Condition condition, Lifetime lifetime)
            implements Command {
        public Put {
            Valid.key(key);
        }

        static final int KIND = 1;

        /** A prefix: the lifetime follows, then a plain put. */
        static final int KIND_WITH_LIFETIME = 8;

        @Override
        public void write(ByteWriter out) {
            if (Lifetime.level(lifetime) > Level.OLDEST) {
                Lifetime.write(lifetime, out.unsignedByte(KIND_WITH_LIFETIME));
            }
            condition.write(out.unsignedByte(KIND));
            out.key(key).text(contentType).bytes(value);
        }

        static Put read(ByteReader in) {
            return read(in, Lifetime.FOREVER);
        }

        static Put readWithLifetime(ByteReader in) {
            Lifetime lifetime = Lifetime.read(in);
            int kind = in.unsignedByte();
            in.check(kind == KIND, "a lifetime of a command of kind " + kind);
            return read(in, lifetime);
        }

        private static Put read(ByteReader in, Lifetime lifetime) {
            Condition condition = Condition.read(in);
            byte[] key = in.key();
            String contentType = in.text();
            return new Put(key, in.bytes(), contentType, condition, lifetime);
        }

        @Override
        public int expectedBytes() {
            return Write.FIXED_BYTES + key.length + value.length + contentType.length();
        }

        /** Writes a record that never expires. */
        public Put(byte[] key, byte[] value, String contentType, Condition condition) {
            this(key, value, contentType, condition, Lifetime.FOREVER);
        }

        @Override
        public int level() {
            return Lifetime.level(lifetime);
        }
    }

    /**
     * Deletes a key's record. Deleting an absent key changes nothing and takes no revision.
     *
     * @param key 1 or more bytes
     * @param condition what must hold of the current record, or the delete is refused
     */
    record Delete(byte[] key, Condition condition) implements Command {
        public Delete {
            Valid.key(key);
        }

        static final int KIND = 2;

        @Override
        public void write(ByteWriter out) {
            condition.write(out.unsignedByte(KIND));
            out.key(key);
        }

        static Delete read(ByteReader in) {
            Condition condition = Condition.read(in);
            return new Delete(in.key(), condition);
        }

        @Override
        public int expectedBytes() {
            return Write.FIXED_BYTES + key.length;
        }
    }

    /**
     * Runs one of two lists of operations, all at one revision. Takes no revision if nothing changes.
     *
     * @param compare the conditions that must all hold for {@code then} to run
     * @param otherwise runs if any does not
     * @param responseFormat the format in which the client receives the results, whose size is limited; ignored in a nested
     *     transaction
     * @param historyBytes above 0 in a <i>large</i> transaction: a {@link Operation.DeleteRange} without a limit may then delete any
     *     number of records, as long as the history of all of them takes at most this much disk. Ignored in a nested transaction
     */
    record Transaction(
            List<Comparison> compare,
            List<Operation> then,
            List<Operation> otherwise,
            ResponseFormat responseFormat,
            long historyBytes)
            implements Command {
        static final int KIND = 6;

        /** A transaction with the same fields, whose response is in protobuf. */
        static final int KIND_FOR_PROTOBUF = 30;

        /** A large transaction: its {@link #historyBytes} and whether its response is in protobuf follow, then the same fields. */
        static final int KIND_LARGE = 40;

        public enum ResponseFormat {
            JSON,
            PROTOBUF;

            /** A transaction is rejected if its records would take more in the response. */
            public long maxBytes() {
                return this == JSON ? 8 << 20 : 16 << 20;
            }
        }

        public Transaction {
            Valid.counters(historyBytes);
        }

        /** Creates a transaction that is not large, and whose response is in JSON. */
        public Transaction(List<Comparison> compare, List<Operation> then, List<Operation> otherwise) {
            this(compare, then, otherwise, ResponseFormat.JSON, 0);
        }

        @Override
        public void write(ByteWriter out) {
            boolean isProtobuf = responseFormat == ResponseFormat.PROTOBUF;
            writeFields(
                    isLarge()
                            ? out.unsignedByte(KIND_LARGE).counter(historyBytes).bool(isProtobuf)
                            : out.unsignedByte(isProtobuf ? KIND_FOR_PROTOBUF : KIND));
        }

        void writeFields(ByteWriter out) {
            out.list(compare, Comparison::write).list(then, Operation::write).list(otherwise, Operation::write);
        }

        static Transaction read(ByteReader in) {
            return new Transaction(
                    in.list(Comparison.MIN_BYTES, Comparison::read),
                    in.list(Operation.MIN_BYTES, Operation::read),
                    in.list(Operation.MIN_BYTES, Operation::read));
        }

        static Transaction readLarge(ByteReader in) {
            long historyBytes = in.counter();
            in.check(historyBytes > 0, "a large transaction without space");
            return (in.bool() ? read(in).inProtobuf() : read(in)).large(historyBytes);
        }

        /** Returns a copy with these {@link #historyBytes}. */
        public Transaction large(long bytes) {
            return new Transaction(compare, then, otherwise, responseFormat, bytes);
        }

        public boolean isLarge() {
            return historyBytes > 0;
        }

        /** Returns a copy whose response is in protobuf. */
        public Transaction inProtobuf() {
            return new Transaction(compare, then, otherwise, ResponseFormat.PROTOBUF, historyBytes);
        }

        /** Returns a copy that does nothing if the comparisons do not hold. */
        public Transaction withoutElse() {
            return new Transaction(compare, then, List.of(), responseFormat, historyBytes);
        }

        @Override
        public int expectedBytes() {
            int steps = 1 + compare.size() + then.size() + otherwise.size();
            return Write.FIXED_BYTES * steps
                    + own().mapToInt(Operation::expectedBytes).sum();
        }

        @Override
        public int level() {
            int least = responseFormat == ResponseFormat.JSON ? Level.TRANSACTIONS : Level.PROTOBUF_RESPONSES;
            int level = own().mapToInt(Operation::level).reduce(isLarge() ? Level.LARGE_DELETIONS : least, Math::max);
            return compare.stream().mapToInt(Comparison::level).reduce(level, Math::max);
        }

        private Stream<Operation> own() {
            return Stream.concat(then.stream(), otherwise.stream());
        }

        /** The operations of both branches, with nested transactions flattened. */
        public Stream<Operation> operations() {
            return own().flatMap(Operation::steps);
        }

        /** All comparisons, including those of nested transactions. */
        public Stream<Comparison> comparisons() {
            return Stream.concat(compare.stream(), own().flatMap(Operation::comparisons));
        }

        /** The number of comparisons and operations, including nested ones. */
        public long parts() {
            return compare.size() + parts(then) + parts(otherwise);
        }

        private static long parts(List<Operation> operations) {
            long parts = operations.size();
            for (Operation operation : operations) {
                parts += operation instanceof Operation.Nested nested
                        ? nested.transaction().parts()
                        : 0;
            }
            return parts;
        }

        /** Whether it may change anything. A read-only transaction need not go through the log. */
        public boolean isWrite() {
            return own().anyMatch(Operation::isWrite);
        }

        /** Whether any part covers a range of keys. Such a part sees only rows that are written to the database. */
        public boolean hasRange() {
            return own().anyMatch(Operation::hasRange) || compare.stream().anyMatch(Comparison::hasRange);
        }

        /** A transaction that reads may have large results, and one entry must not produce many of those. */
        @Override
        public boolean sharesEntry() {
            return !hasRange() && own().allMatch(operation -> operation.isWrite() && !operation.returnsRecords());
        }
    }

    /**
     * Requests a lock, which is the record of its key. A queued request is repeated after the lock was handed over to
     * it, which confirms the grant.
     *
     * @param waits whether to queue if another client holds the lock; if false, the request gives up any place in the
     *     queue
     */
    record Lock(byte[] key, LockRequest request, boolean waits) implements Command {
        public Lock {
            Valid.key(key);
        }

        static final int KIND = 14;

        @Override
        public void write(ByteWriter out) {
            request.write(out.unsignedByte(KIND).key(key).bool(waits));
        }

        static Lock read(ByteReader in) {
            byte[] key = in.key();
            boolean waits = in.bool();
            return new Lock(key, LockRequest.read(in), waits);
        }

        @Override
        public int expectedBytes() {
            return 2 * Write.FIXED_BYTES + key.length + request.value().length;
        }

        @Override
        public int level() {
            return Level.EXPIRY;
        }
    }

    /** Refreshes the requests that still wait for locks. Others are skipped after a while. */
    record KeepWaiting(List<LockTicket> tickets) implements Command {
        static final int KIND = 16;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).list(tickets, (one, to) -> to.key(one.key()).key(one.ticket()));
        }

        static KeepWaiting read(ByteReader in) {
            return new KeepWaiting(in.list(2 * Integer.BYTES, one -> new LockTicket(one.key(), one.key())));
        }

        @Override
        public int expectedBytes() {
            return Write.FIXED_BYTES
                    + tickets.stream()
                            .mapToInt(one -> 2 * Integer.BYTES + one.key().length + one.ticket().length)
                            .sum();
        }

        /** Identifies a request in a lock's queue; see {@link LockRequest#ticket}. */
        public record LockTicket(byte[] key, byte[] ticket) {
            public LockTicket {
                Valid.key(key);
                Valid.key(ticket);
            }
        }

        @Override
        public int level() {
            return Level.EXPIRY;
        }
    }

    /**
     * Restarts a lock's TTL. Takes no revision.
     *
     * @param fencingToken the create revision that the lock's record must have
     * @param ttlMillis the new TTL, or 0 to keep the current one
     * @param ttl the TTL as the client wrote it, to be echoed
     * @param releases whether the holder gives the lock up, so that it is free after the new TTL. Nothing restarts that TTL, not even a new
     *     leader. Ignored without a new TTL
     */
    record RenewLock(byte[] key, long fencingToken, long ttlMillis, String ttl, boolean releases) implements Command {
        public RenewLock {
            Valid.key(key);
            Valid.counters(fencingToken, ttlMillis);
        }

        static final int KIND = 15;

        /** A renewal with the same fields, which {@link #releases}. */
        static final int KIND_RELEASING = 53;

        /** Renews a lock that its holder keeps. */
        public RenewLock(byte[] key, long fencingToken, long ttlMillis, String ttl) {
            this(key, fencingToken, ttlMillis, ttl, false);
        }

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(releases ? KIND_RELEASING : KIND)
                    .key(key)
                    .counter(fencingToken)
                    .counter(ttlMillis)
                    .text(ttl);
        }

        static RenewLock read(ByteReader in, boolean releases) {
            return new RenewLock(in.key(), in.counter(), in.counter(), in.text(), releases);
        }

        @Override
        public int level() {
            return releases ? Level.DELAYED_RELEASE : Level.EXPIRY;
        }
    }

    /**
     * Grants a lease. Unless it is renewed in time, it expires and its records are deleted. Takes no revision.
     *
     * @param lease the id that the client has chosen, which must be unused; 0 to let the store choose one
     * @param ttlMillis the TTL, counted from now and from each renewal; at least 1
     * @param ttl the TTL as the client wrote it, to be echoed
     */
    record GrantLease(long lease, long ttlMillis, String ttl) implements Command {
        public GrantLease {
            Valid.counters(lease, ttlMillis);
        }

        static final int KIND = 9;

        /** A grant whose id precedes the usual fields. */
        static final int KIND_WITH_ID = 21;

        /** Grants a lease whose id the store chooses. */
        public GrantLease(long ttlMillis, String ttl) {
            this(0, ttlMillis, ttl);
        }

        @Override
        public void write(ByteWriter out) {
            if (lease == 0) {
                out.unsignedByte(KIND);
            } else {
                out.unsignedByte(KIND_WITH_ID).counter(lease);
            }
            out.counter(ttlMillis).text(ttl);
        }

        static GrantLease readWithId(ByteReader in) {
            long lease = in.counter();
            in.check(lease > 0, "a lease with the id 0");
            return new GrantLease(lease, in.counter(), in.text());
        }

        @Override
        public int level() {
            return lease == 0 ? Level.EXPIRY : Level.LEASE_IDS;
        }
    }

    /** Restarts a lease's TTL. Takes no revision. */
    record RenewLease(long lease) implements Command {
        public RenewLease {
            Valid.counters(lease);
        }

        static final int KIND = 10;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).counter(lease);
        }

        @Override
        public int level() {
            return Level.EXPIRY;
        }
    }

    /** Revokes a lease, and deletes its records at one revision. */
    record RevokeLease(long lease) implements Command {
        public RevokeLease {
            Valid.counters(lease);
        }

        static final int KIND = 11;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).counter(lease);
        }

        @Override
        public int level() {
            return Level.EXPIRY;
        }

        @Override
        public boolean sharesEntry() {
            return false; // it may have many records
        }
    }

    /**
     * Deletes the leases and records that the leader has found expired. Those renewed since then stay. Even an empty
     * command advances the cluster's time, and deletes expired tokens and idempotency results. Each lease's records are
     * deleted at one revision, and all other records at one revision too.
     *
     * @param keys the keys of records with a TTL of their own
     */
    record Expire(List<byte[]> keys, List<Long> leases) implements Command {
        static final int KIND = 12;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).list(keys, (key, to) -> to.key(key)).list(leases, (lease, to) -> to.counter(lease));
        }

        static Expire read(ByteReader in) {
            return new Expire(in.list(Integer.BYTES, ByteReader::key), in.list(Long.BYTES, ByteReader::counter));
        }

        @Override
        public int expectedBytes() {
            return Write.FIXED_BYTES
                    + Long.BYTES * leases.size()
                    + keys.stream().mapToInt(key -> Integer.BYTES + key.length).sum();
        }

        @Override
        public int level() {
            return Level.EXPIRY;
        }

        @Override
        public boolean sharesEntry() {
            return false; // it may delete many records
        }
    }

    /**
     * Creates a token. Takes no revision.
     *
     * @param hash SHA-256 of its secret
     * @param ttlMillis its TTL, 0 for none
     * @param ttl the TTL as the client wrote it, to be echoed
     */
    record CreateToken(String id, String name, byte[] hash, List<Permission> allow, long ttlMillis, String ttl)
            implements Command {
        public CreateToken {
            Valid.counters(ttlMillis);
        }

        static final int KIND = 17;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).text(id).text(name).bytes(hash);
            out.list(allow, Permission::write).counter(ttlMillis).text(ttl);
        }

        static CreateToken read(ByteReader in) {
            return new CreateToken(
                    in.text(),
                    in.text(),
                    in.bytes(),
                    in.list(Permission.MIN_BYTES, Permission::read),
                    in.counter(),
                    in.text());
        }

        @Override
        public int level() {
            return Permission.level(allow);
        }

        @Override
        public boolean sharesEntry() {
            return false; // the index of the entry becomes the token's version
        }
    }

    /** Replaces a token's permissions. Takes no revision. */
    record ChangeToken(String id, List<Permission> allow) implements Command {
        static final int KIND = 18;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).text(id).list(allow, Permission::write);
        }

        @Override
        public int level() {
            return Permission.level(allow);
        }

        @Override
        public boolean sharesEntry() {
            return false; // the index of the entry becomes the token's version
        }
    }

    /** Revokes a token. Takes no revision. */
    record DeleteToken(String id) implements Command {
        static final int KIND = 19;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).text(id);
        }

        @Override
        public int level() {
            return Level.TOKENS;
        }
    }

    /**
     * Stores the wall-clock deadlines of tokens from before {@link Level#WALL_DEADLINES}. Skips a token that is gone, has
     * no TTL or has such a deadline already. Changes no token's version, and takes no revision.
     */
    record StoreWallDeadlines(List<TokenDeadline> deadlines) implements Command {
        static final int KIND = 50;

        /** @param millis since the epoch */
        public record TokenDeadline(String id, long millis) {}

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND)
                    .list(deadlines, (one, to) -> to.text(one.id()).number(one.millis()));
        }

        static StoreWallDeadlines read(ByteReader in) {
            return new StoreWallDeadlines(
                    in.list(Integer.BYTES + Long.BYTES, one -> new TokenDeadline(one.text(), one.number())));
        }

        @Override
        public int expectedBytes() {
            return Write.FIXED_BYTES * (1 + deadlines.size());
        }

        @Override
        public int level() {
            return Level.WALL_DEADLINES;
        }
    }

    /**
     * Changes the cluster's {@link TokenRequirement}. Takes no revision.
     *
     * @param isAutomatic whether the leader proposes it by itself. It then needs no token, and does nothing unless the current
     *     requirement {@linkplain TokenRequirement#leadsTo leads to} this one
     */
    record RequireTokens(TokenRequirement requirement, boolean isAutomatic) implements Command {
        static final int KIND = 51;

        @Override
        public void write(ByteWriter out) {
            requirement.write(out.unsignedByte(KIND)).bool(isAutomatic);
        }

        @Override
        public int level() {
            return Level.TOKEN_REQUIREMENT;
        }
    }

    /**
     * Sets the limits on the current records under a prefix. Two limits that are {@link #UNLIMITED} remove its quota. Takes no revision of
     * the store.
     *
     * @param prefix empty for the whole store
     */
    record SetQuota(byte[] prefix, long maxBytes, long maxKeys) implements Command {
        public static final long UNLIMITED = Long.MAX_VALUE;

        static final int KIND = 52;

        public SetQuota {
            Valid.counters(maxBytes, maxKeys);
        }

        public static SetQuota removal(byte[] prefix) {
            return new SetQuota(prefix, UNLIMITED, UNLIMITED);
        }

        public boolean isRemoval() {
            return maxBytes == UNLIMITED && maxKeys == UNLIMITED;
        }

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).bytes(prefix).counter(maxBytes).counter(maxKeys);
        }

        @Override
        public int level() {
            return Level.QUOTAS;
        }

        @Override
        public int expectedBytes() {
            return Write.FIXED_BYTES + prefix.length;
        }

        /** A new quota counts its records in the database. */
        @Override
        public boolean sharesEntry() {
            return false;
        }
    }

    /**
     * Changes users and roles, unless another change came first. Takes no revision of the store.
     *
     * @param revision the revision of the accounts against which the change was validated
     */
    record ChangeAccounts(long revision, AccountChange change) implements Command {
        static final int KIND = 24;

        @Override
        public void write(ByteWriter out) {
            change.write(out.unsignedByte(KIND).counter(revision));
        }

        @Override
        public int level() {
            return Level.USERS;
        }

        @Override
        public boolean sharesEntry() {
            return false; // the index of the entry becomes a version
        }
    }

    /**
     * Deletes the history that no read at {@code revision} or later can see. Changes no record and takes no revision.
     *
     * @param revision the oldest revision that stays readable; values above the store's revision mean the store's
     *     revision, values at or below the compacted revision compact nothing
     * @param isAutomatic whether the cluster started it, rather than a client. The store then keeps a summary of
     *     deletions, which lets watches of unchanged ranges resume
     */
    record Compact(long revision, boolean isAutomatic) implements Command {
        public Compact {
            Valid.counters(revision);
        }

        static final int KIND = 3;
        static final int KIND_AUTOMATIC = 34;

        /** A compaction that counts as a client's. */
        public Compact(long revision) {
            this(revision, false);
        }

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(isAutomatic ? KIND_AUTOMATIC : KIND).counter(revision);
        }

        @Override
        public int level() {
            return isAutomatic ? Level.AUTOMATIC_COMPACTION : Level.OLDEST;
        }

        @Override
        public boolean sharesEntry() {
            return false; // its steps are written while the entry is applied
        }
    }

    /**
     * Sets the members, unless another change came first. Changes no record and takes no revision.
     *
     * @param membership the new membership. Its index must be that of the current membership, or nothing changes
     */
    record ChangeMembers(Membership membership) implements Command {
        static final int KIND = 4;

        /** The kind for a membership that has observers. */
        static final int KIND_WITH_OBSERVERS = 22;

        @Override
        public void write(ByteWriter out) {
            membership.write(out.unsignedByte(membership.hasObservers() ? KIND_WITH_OBSERVERS : KIND));
        }

        @Override
        public int level() {
            return membership.hasObservers() ? Level.OBSERVERS : Level.OLDEST;
        }

        @Override
        public boolean sharesEntry() {
            return false; // the index of the entry becomes that of the membership
        }
    }

    /**
     * Raises the cluster's level, and never lowers it. Changes no record, and takes no revision except revision 1: from
     * {@link Level#FIRST_REVISION} on no store is at revision 0. This is the only command that enters the log before the
     * cluster has the level that it needs: the leader proposes it when all members understand it.
     *
     * @param level the new level, above {@link Level#OLDEST}
     */
    record RaiseLevel(int level) implements Command {
        static final int KIND = 5;

        @Override
        public void write(ByteWriter out) {
            if (level <= Level.OLDEST || level > Level.NEWEST) {
                throw new IllegalArgumentException("no level to raise to: " + level);
            }
            out.unsignedByte(KIND).unsignedByte(level);
        }

        static RaiseLevel read(ByteReader in) {
            int level = in.unsignedByte();
            if (level > Level.NEWEST) {
                throw new NewerFormatException(
                        "the cluster was raised to level " + level + ", this build understands up to " + Level.NEWEST);
            }
            return new RaiseLevel(level);
        }

        @Override
        public boolean sharesEntry() {
            return false; // the store's format changes with it
        }
    }

    /**
     * Hands the store to a new cluster, formed by the surviving members of the old one. Raises the level to
     * {@link Level#TAKEOVER} as {@link RaiseLevel} does, then raises the revision, compacts up to it, and sets the
     * members. Changes no record. No leader proposes it: a stopped node appends it to its own log, whatever level its
     * store has.
     *
     * @param bump how far the revision rises, so that the new cluster reuses no revision of the old one
     * @param membership the new membership, set unconditionally; its index is ignored
     */
    record TakeOver(long bump, Membership membership) implements Command {
        public TakeOver {
            Valid.counters(bump);
        }

        static final int KIND = 31;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).counter(bump).bytes(membership.encode());
        }

        @Override
        public int level() {
            return Level.TAKEOVER;
        }

        @Override
        public boolean sharesEntry() {
            return false; // it is a batch of its own, and the index of the entry becomes that of the membership
        }
    }

    /**
     * Starts a consistency check: each replica computes the digest of its content right after this entry, and the
     * digests are compared. Changes no record and takes no revision.
     *
     * @param scrubs whether each replica also verifies all its files immediately, at an operator's request
     */
    record Check(boolean scrubs) implements Command {
        static final int KIND = 32;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).bool(scrubs);
        }

        @Override
        public int level() {
            return Level.REPLICA_CHECKS;
        }

        @Override
        public boolean sharesEntry() {
            return false; // the index of the entry names the digest
        }
    }

    /**
     * A step of a migration from etcd.
     *
     * @param source the id of etcd's cluster, which is not 0 unless the step is {@link MigrationStep.Abort}
     */
    record Migrate(long source, MigrationStep step) implements Command {
        static final int KIND = 33;

        @Override
        public void write(ByteWriter out) {
            step.write(out.unsignedByte(KIND).number(source));
        }

        @Override
        public int expectedBytes() {
            return Write.FIXED_BYTES + step.expectedBytes();
        }

        @Override
        public int level() {
            return Level.MIGRATION;
        }

        @Override
        public boolean sharesEntry() {
            return false; // it is a batch of its own
        }
    }
}

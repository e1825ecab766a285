package io.trivet.statemachine.command;

import java.util.List;
import java.util.stream.Stream;

/**
 * One change asked of the store. Arrays are not copied: a command owns those that it is made of.
 */
public sealed interface Command {

    /** Writes what {@link ProposalCodec} reads: the kind, then the fields. */
    void write(ByteWriter out);

    /** About how many bytes of a log entry this takes. */
    default int expectedBytes() {
        return Write.FIXED_BYTES;
    }

    /** The {@link Level} that a cluster must have for this to get into its log. */
    default int level() {
        return Level.OLDEST;
    }

    /** Whether a log entry may hold others beside it. */
    default boolean sharesEntry() {
        return true;
    }

    /**
     * Writes a key's record.
     *
     * @param key 1 or more bytes
     * @param value the bytes, possibly none
     * @param contentType the media type that a read gives back with the value, as the client wrote it
     * @param condition what must hold of the current record, or the put is refused
     * @param lifetime how long the record stays
     */
    record Put(byte[] key, byte[] value, String contentType, Condition condition, Lifetime lifetime)
            implements Command {
        public Put {
            Valid.key(key);
        }

        static final int KIND = 1;

        /** The lifetime follows, then the same as without one. */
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

        /** Writes a record that stays until it is deleted. */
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
     * Does one of two lists of operations, all at one revision. Where nothing can change, none is taken.
     *
     * @param compare what must all hold for {@code then} to be done
     * @param otherwise what is done if it does not
     * @param answer how the client gets the results, whose size is limited; within another transaction it does not count
     */
    record Transaction(List<Comparison> compare, List<Operation> then, List<Operation> otherwise, Answer answer)
            implements Command {
        static final int KIND = 6;

        /** The same fields, of one that is answered in protobuf. */
        static final int KIND_FOR_PROTOBUF = 30;

        /** The format of an answer. */
        public enum Answer {
            JSON,
            PROTOBUF
        }

        /** One that is answered in JSON. */
        public Transaction(List<Comparison> compare, List<Operation> then, List<Operation> otherwise) {
            this(compare, then, otherwise, Answer.JSON);
        }

        @Override
        public void write(ByteWriter out) {
            writeFields(out.unsignedByte(answer == Answer.JSON ? KIND : KIND_FOR_PROTOBUF));
        }

        void writeFields(ByteWriter out) {
            out.list(compare, Comparison::write).list(then, Operation::write).list(otherwise, Operation::write);
        }

        static Transaction read(ByteReader in) {
            return new Transaction(
                    in.list(Comparison.LEAST_BYTES, Comparison::read),
                    in.list(Operation.LEAST_BYTES, Operation::read),
                    in.list(Operation.LEAST_BYTES, Operation::read));
        }

        /** The same transaction, answered in protobuf. */
        public Transaction inProtobuf() {
            return new Transaction(compare, then, otherwise, Answer.PROTOBUF);
        }

        /** The same transaction, which does nothing if the comparisons do not hold. */
        public Transaction withoutElse() {
            return new Transaction(compare, then, List.of(), answer);
        }

        @Override
        public int expectedBytes() {
            int steps = 1 + compare.size() + then.size() + otherwise.size();
            return Write.FIXED_BYTES * steps
                    + own().mapToInt(Operation::expectedBytes).sum();
        }

        @Override
        public int level() {
            int least = answer == Answer.JSON ? Level.TRANSACTIONS : Level.FOURTH_RELEASE;
            int level = own().mapToInt(Operation::level).reduce(least, Math::max);
            return compare.stream().mapToInt(Comparison::level).reduce(level, Math::max);
        }

        private Stream<Operation> own() {
            return Stream.concat(then.stream(), otherwise.stream());
        }

        /** Those of both lists, and of the transactions among them. */
        public Stream<Operation> operations() {
            return own().flatMap(Operation::steps);
        }

        /** All comparisons, also of the transactions within it. */
        public Stream<Comparison> comparisons() {
            return Stream.concat(compare.stream(), own().flatMap(Operation::comparisons));
        }

        /** How many comparisons and operations it has, over all levels. */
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

        /** Whether it can change something; one that cannot need not be in the log. */
        public boolean isWrite() {
            return own().anyMatch(Operation::isWrite);
        }

        /** Whether a part of it is about a range of keys: it sees only what is in the database. */
        public boolean hasRange() {
            return own().anyMatch(Operation::hasRange) || compare.stream().anyMatch(Comparison::hasRange);
        }

        /** One that reads has long results, of which an entry must not have many. */
        @Override
        public boolean sharesEntry() {
            return !hasRange() && own().allMatch(operation -> operation.isWrite() && !operation.returnsRecords());
        }
    }

    /**
     * Asks for a lock, which is the record of its key. A request that has waited asks again once the lock was handed over, and then has it for good.
     *
     * @param waits whether to wait if another client has it; if not, a place in the queue is given up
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

    /** Names the requests that still wait for locks; others are passed over after a while. */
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

        /** What a request for a lock has in its queue; see {@link LockRequest#ticket}. */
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
     * Has the time of a lock begin anew. Takes no revision.
     *
     * @param fencingToken the create revision that the lock's record must have
     * @param ttlMillis how long it lasts from now on, 0 for as long as before
     * @param ttl the same as the client wrote it, to be repeated
     */
    record RenewLock(byte[] key, long fencingToken, long ttlMillis, String ttl) implements Command {
        public RenewLock {
            Valid.key(key);
            Valid.counters(fencingToken, ttlMillis);
        }

        static final int KIND = 15;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND)
                    .key(key)
                    .counter(fencingToken)
                    .counter(ttlMillis)
                    .text(ttl);
        }

        @Override
        public int level() {
            return Level.EXPIRY;
        }
    }

    /**
     * Makes a lease: records that are written with it end when it does, unless it is renewed in time. Takes no revision.
     *
     * @param lease the id that the client has chosen, which no other lease may have; 0 to have the store choose one
     * @param ttlMillis how long it lasts from now on and from each renewal, at least 1
     * @param ttl the same as the client wrote it, to be repeated
     */
    record GrantLease(long lease, long ttlMillis, String ttl) implements Command {
        public GrantLease {
            Valid.counters(lease, ttlMillis);
        }

        static final int KIND = 9;

        /** The id comes first, then the same as without one. */
        static final int KIND_WITH_ID = 21;

        /** Makes a lease whose id the store chooses. */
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
            return lease == 0 ? Level.EXPIRY : Level.THIRD_RELEASE;
        }
    }

    /** Has the time of a lease begin anew. Takes no revision. */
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

    /** Ends a lease, and deletes its records at one revision. */
    record EndLease(long lease) implements Command {
        public EndLease {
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
     * Ends leases and records whose time is over; the leader has looked for them. Those that were renewed meanwhile stay. An empty
     * one only has the time of its entry. The records of each lease are deleted at one revision, and the others at one too.
     *
     * @param keys of records that have a time of their own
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
            return false; // it may be about many records
        }
    }

    /**
     * Makes a token. Takes no revision.
     *
     * @param hash SHA-256 of its secret
     * @param ttlMillis how long it lasts, 0 for ever
     * @param ttl the same as the client wrote it, to be repeated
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
                    in.list(Permission.LEAST_BYTES, Permission::read),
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

    /** Gives a token other permissions in place of those that it has. Takes no revision. */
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
            return false; // as above
        }
    }

    /** Ends a token. Takes no revision. */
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
     * Changes users and roles, unless another change came first. Takes no revision of the store.
     *
     * @param revision that of the accounts for which the change was decided
     */
    record ChangeAccounts(long revision, AccountChange change) implements Command {
        static final int KIND = 24;

        @Override
        public void write(ByteWriter out) {
            change.write(out.unsignedByte(KIND).counter(revision));
        }

        @Override
        public int level() {
            return Level.FOURTH_RELEASE;
        }

        @Override
        public boolean sharesEntry() {
            return false; // the index of the entry becomes a version
        }
    }

    /**
     * Forgets everything that no read at {@code revision} or later can see. Changes no record and takes no revision.
     *
     * @param revision the oldest revision that stays readable; values above the store's revision mean the store's
     *     revision, values at or below the compacted revision compact nothing
     * @param isAutomatic whether the cluster has decided it, and no client. The store then keeps a summary, by which quiet watches go on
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
            return isAutomatic ? Level.NINTH_RELEASE : Level.OLDEST;
        }

        @Override
        public boolean sharesEntry() {
            return false; // its steps are written while the entry is applied
        }
    }

    /**
     * Sets the members, if they were not changed in the meantime. Changes no record and takes no revision.
     *
     * @param membership what is to be; its index is that of the membership which it follows, and if another stands, then
     *     nothing changes
     */
    record ChangeMembers(Membership membership) implements Command {
        static final int KIND = 4;

        /** Where there are observers. */
        static final int KIND_WITH_OBSERVERS = 22;

        @Override
        public void write(ByteWriter out) {
            membership.write(out.unsignedByte(membership.hasObservers() ? KIND_WITH_OBSERVERS : KIND));
        }

        @Override
        public int level() {
            return membership.hasObservers() ? Level.THIRD_RELEASE : Level.OLDEST;
        }

        @Override
        public boolean sharesEntry() {
            return false; // the index of the entry becomes that of the membership
        }
    }

    /**
     * Raises the cluster's level, and never lowers it. Changes no record, and takes no revision but the first: from {@link
     * Level#THIRD_RELEASE} on no store is at revision 0. The one command that a cluster gets before it has its level: the leader
     * proposes it when all members understand it.
     *
     * @param level the new one, above {@link Level#OLDEST}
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
     * Makes the store that of a new cluster, which the members that are left of the old one form. Raises the level to {@link
     * Level#FIFTH_RELEASE} as {@link RaiseLevel} does, then raises the revision, compacts up to it, and sets the members. Changes
     * no record. No leader proposes it: a stopped node appends it to its own log, whatever level its store has.
     *
     * @param bump by how much the revision rises, so that the new cluster gives no revision that the old one has given
     * @param membership what is to be, whichever stands; its index does not matter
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
            return Level.FIFTH_RELEASE;
        }

        @Override
        public boolean sharesEntry() {
            return false; // it is written by itself, and the index of the entry becomes that of the membership
        }
    }

    /**
     * Has each replica compute the digest of its content right after this entry, and compare it with the others. Changes no record and
     * takes no revision.
     *
     * @param scrubs whether each one also reads all its files at once, as an operator has asked
     */
    record Check(boolean scrubs) implements Command {
        static final int KIND = 32;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).bool(scrubs);
        }

        @Override
        public int level() {
            return Level.SIXTH_RELEASE;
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
            return Level.SIXTH_RELEASE;
        }

        @Override
        public boolean sharesEntry() {
            return false; // it is written by itself
        }
    }
}

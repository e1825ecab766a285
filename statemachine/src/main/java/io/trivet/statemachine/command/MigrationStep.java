package io.trivet.statemachine.command;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One step of a migration from etcd; see decision 0032. Each step states the store's expected state, and changes
 * nothing if that differs. So a step may be sent twice, or by two processes. Arrays are not copied.
 */
public sealed interface MigrationStep {

    /** Writes what {@link #read} reads. */
    void write(ByteWriter out);

    /** About how many bytes of a log entry this takes. */
    default int expectedBytes() {
        return 0;
    }

    /**
     * The progress of a migration.
     *
     * @param revision the revision of etcd that the copied records reflect
     * @param nextKey the first key that is not copied yet: empty at the start, null once all are copied
     */
    record Position(long revision, byte @Nullable [] nextKey) {
        public Position(long revision, byte @Nullable [] nextKey) {
            Valid.counters(revision);
            this.revision = revision;
            this.nextKey = nextKey;
        }

        public boolean isSameAs(Position other) {
            return revision == other.revision && Arrays.equals(nextKey, other.nextKey);
        }

        void write(ByteWriter out) {
            out.counter(revision).optionalBytes(nextKey);
        }

        static Position read(ByteReader in) {
            return new Position(in.counter(), in.bool() ? in.bytes() : null);
        }
    }

    /**
     * Starts a copy into a store without records, and blocks clients' writes. During a migration it restarts the copy,
     * and keeps the records. Deletes the history.
     *
     * @param revision at least the store's revision
     */
    record Begin(long revision) implements MigrationStep {
        public Begin {
            Valid.counters(revision);
        }

        private static final int KIND = 1;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).counter(revision);
        }
    }

    /**
     * Writes and deletes records without history, during the initial copy.
     *
     * @param from the position at which the migration must be
     * @param to its position afterwards
     */
    record Copy(Position from, Position to, List<CopiedRecord> records) implements MigrationStep {
        private static final int KIND = 2;

        @Override
        public void write(ByteWriter out) {
            from.write(out.unsignedByte(KIND));
            to.write(out);
            out.list(records, CopiedRecord::write);
        }

        @Override
        public int expectedBytes() {
            return records.stream().mapToInt(CopiedRecord::bytes).sum();
        }
    }

    /**
     * Replays etcd's next revisions, once all keys are copied.
     *
     * @param changes the changes of complete revisions, in order
     */
    record Follow(List<CopiedRecord> changes) implements MigrationStep {
        private static final int KIND = 3;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).list(changes, CopiedRecord::write);
        }

        @Override
        public int expectedBytes() {
            return changes.stream().mapToInt(CopiedRecord::bytes).sum();
        }
    }

    /**
     * Lets watches start at the revision at which the copy completed, as they can in an etcd that is compacted to that
     * revision.
     *
     * @param keys all keys that this revision has changed; each must have a record with this mod revision
     */
    record Recall(long revision, List<byte[]> keys) implements MigrationStep {
        public Recall {
            Valid.counters(revision);
            keys.forEach(Valid::key);
        }

        private static final int KIND = 4;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).counter(revision).list(keys, (key, to) -> to.key(key));
        }

        @Override
        public int expectedBytes() {
            return keys.stream().mapToInt(key -> Integer.BYTES + key.length).sum();
        }
    }

    /** Creates leases, or sets their remaining time. */
    record SetLeases(List<CopiedLease> leases) implements MigrationStep {
        private static final int KIND = 5;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND)
                    .list(
                            leases,
                            (lease, to) ->
                                    to.counter(lease.id()).counter(lease.ttl()).counter(lease.left()));
        }

        @Override
        public int expectedBytes() {
            return CopiedLease.BYTES * leases.size();
        }
    }

    /**
     * A lease as etcd has it.
     *
     * @param ttl in seconds; 0 for a lease that has expired or was revoked
     * @param left the remaining seconds
     */
    record CopiedLease(long id, long ttl, long left) {
        /** etcd's maximum TTL, in seconds. */
        public static final long MAX_TTL = 9_000_000_000L;

        private static final int BYTES = 3 * Long.BYTES;

        public CopiedLease {
            Valid.counters(id - 1, ttl, left, MAX_TTL - ttl, ttl - left);
        }
    }

    /**
     * Completes the migration, and unblocks clients' writes.
     *
     * @param revision the revision at which the store must be, with all keys copied
     * @param accounts roles and users, then whether authentication is on. If there are any, the store must have no users and roles
     */
    record Finish(long revision, List<AccountChange> accounts) implements MigrationStep {
        public Finish {
            Valid.counters(revision);
        }

        private static final int KIND = 6;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).counter(revision).list(accounts, AccountChange::write);
        }

        @Override
        public int expectedBytes() {
            ByteWriter out = new ByteWriter(Write.FIXED_BYTES);
            write(out);
            return out.toBytes().length;
        }
    }

    /**
     * Deletes some of what was copied, from whichever source. When nothing is left, it unblocks clients' writes. From
     * {@link Level#ABORT_REVISION} on, deleting records takes a revision. That is compacted at once, so no watch
     * resumes across it.
     */
    record Abort() implements MigrationStep {
        private static final int KIND = 7;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND);
        }
    }

    static MigrationStep read(ByteReader in) {
        int kind = in.unsignedByte();
        return switch (kind) {
            case Begin.KIND -> new Begin(in.counter());
            case Copy.KIND ->
                new Copy(Position.read(in), Position.read(in), in.list(CopiedRecord.MIN_BYTES, CopiedRecord::read));
            case Follow.KIND -> new Follow(in.list(CopiedRecord.MIN_BYTES, CopiedRecord::read));
            case Recall.KIND -> new Recall(in.counter(), in.list(Integer.BYTES, ByteReader::key));
            case SetLeases.KIND -> new SetLeases(in.list(CopiedLease.BYTES, MigrationStep::lease));
            case Finish.KIND -> new Finish(in.counter(), in.list(2, AccountChange::read));
            case Abort.KIND -> new Abort();
            default -> throw in.malformed("a step of a migration of kind " + kind);
        };
    }

    private static CopiedLease lease(ByteReader in) {
        long id = in.counter();
        long ttl = in.counter();
        long left = in.counter();
        in.check(id > 0 && ttl <= CopiedLease.MAX_TTL && left <= ttl, "a lease with the id ", id);
        return new CopiedLease(id, ttl, left);
    }
}

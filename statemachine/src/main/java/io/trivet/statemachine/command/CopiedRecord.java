package io.trivet.statemachine.command;

/**
 * A record as etcd has it, or its deletion. Arrays are not copied.
 *
 * @param modRevision the revision that wrote or deleted it
 * @param version 0 for a deletion
 * @param lease 0 for none
 */
public record CopiedRecord(byte[] key, long createRevision, long modRevision, long version, long lease, byte[] value) {
    static final int MIN_BYTES = 2 * Integer.BYTES + 4 * Long.BYTES;

    private static final byte[] NONE = {};

    /** @throws IllegalArgumentException when no sequence of writes could have produced it */
    public CopiedRecord {
        Valid.key(key);
        Valid.counters(createRevision, modRevision, version, lease);
        if (version > 0 && !isConsistent(createRevision, modRevision, version)) {
            throw new IllegalArgumentException("its version contradicts its revisions");
        }
    }

    /** Whether these numbers are consistent, given that a revision writes a key at most once. */
    public static boolean isConsistent(long createRevision, long modRevision, long version) {
        long writesSinceCreation = version - 1;
        long revisionsSinceCreation = modRevision - createRevision;
        return createRevision >= 1
                && writesSinceCreation >= 0
                && revisionsSinceCreation >= writesSinceCreation
                && (revisionsSinceCreation == 0) == (writesSinceCreation == 0);
    }

    public static CopiedRecord deletion(byte[] key, long revision) {
        return new CopiedRecord(key, 0, revision, 0, 0, NONE);
    }

    public boolean isDeletion() {
        return version == 0;
    }

    /** Its size in a log entry. */
    public int bytes() {
        return MIN_BYTES + key.length + value.length;
    }

    void write(ByteWriter out) {
        out.key(key)
                .counter(createRevision)
                .counter(modRevision)
                .counter(version)
                .counter(lease)
                .bytes(value);
    }

    static CopiedRecord read(ByteReader in) {
        byte[] key = in.key();
        long createRevision = in.counter();
        long modRevision = in.counter();
        long version = in.counter();
        in.check(version == 0 || isConsistent(createRevision, modRevision, version), "a record of version ", version);
        return new CopiedRecord(key, createRevision, modRevision, version, in.counter(), in.bytes());
    }
}

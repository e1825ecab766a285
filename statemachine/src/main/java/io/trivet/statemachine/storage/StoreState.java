package io.trivet.statemachine.storage;

import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.StoreException;

/**
 * The store's position in the log, and its counters: the one row of {@code meta} that is written with every batch.
 *
 * @param appliedIndex the log index of the last entry applied, 0 before the first
 * @param appliedTerm that entry's term
 * @param revision the store's revision, at least 1 from {@link Level#FIRST_REVISION} on
 * @param compactedRevision the oldest readable revision
 * @param wallMillis the wall clock of the leader that proposed the last entry; before {@link Level#CLUSTER_TIME} the
 *     maximum over all entries
 * @param keys how many keys have a record
 */
public record StoreState(
        long appliedIndex, long appliedTerm, long revision, long compactedRevision, long wallMillis, long keys) {
    static final StoreState INITIAL = new StoreState(0, 0, 0, 0, 0, 0);

    private static final int VERSION = 1;

    /**
     * JRaft appends an entry of its own when a log begins with a snapshot, and the snapshot has to cover that entry.
     */
    private static final long FIRST_REBASED_INDEX = 2;

    public StoreState withCompactedRevision(long compacted) {
        return new StoreState(appliedIndex, appliedTerm, revision, compacted, wallMillis, keys);
    }

    public StoreState withKeys(long count) {
        return new StoreState(appliedIndex, appliedTerm, revision, compactedRevision, wallMillis, count);
    }

    /**
     * The first revision whose changes are known.
     *
     * @param recalled the result of {@link Meta#recalled}
     */
    public long firstChange(long recalled) {
        return recalled == compactedRevision ? compactedRevision : compactedRevision + 1;
    }

    /** @throws IllegalArgumentException when no revision could follow */
    public StoreState rebased(long bump) {
        if (bump >= Long.MAX_VALUE - revision) {
            throw new IllegalArgumentException("no revision can follow revision " + revision + " raised by " + bump);
        }
        return new StoreState(
                Math.max(FIRST_REBASED_INDEX, appliedIndex),
                appliedTerm,
                revision + bump,
                revision + bump,
                wallMillis,
                keys);
    }

    public byte[] encode() {
        return new ByteWriter(1 + 6 * Long.BYTES)
                .unsignedByte(VERSION)
                .number(appliedIndex)
                .number(appliedTerm)
                .number(revision)
                .number(compactedRevision)
                .number(wallMillis)
                .number(keys)
                .toBytes();
    }

    /** @throws StoreException when the bytes are of a newer format or malformed */
    public static StoreState decode(byte[] row) {
        ByteReader in = new ByteReader(row, "the store's state");
        in.version(VERSION);
        StoreState state =
                new StoreState(in.counter(), in.counter(), in.counter(), in.counter(), in.counter(), in.counter());
        in.end();
        return state;
    }
}

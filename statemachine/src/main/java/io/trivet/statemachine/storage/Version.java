package io.trivet.statemachine.storage;

import io.trivet.statemachine.command.ByteReader;

/**
 * The version fields at the start of a record's row.
 *
 * @param modRevision the revision that wrote the record
 * @param createRevision the revision that created the key
 * @param number how many times the key was written since it was created, 1 for the first
 * @param ordinal the position, within its revision, of the change that wrote it, from 0
 */
public record Version(long modRevision, long createRevision, long number, int ordinal) {

    /** Decodes only the version fields of a record's row. */
    public static Version of(byte[] row) {
        return RecordCodec.version(new ByteReader(row, RecordCodec.WHAT));
    }
}

package io.trivet.statemachine.storage;

import io.trivet.statemachine.command.ByteReader;

/**
 * Which version of its key a record is: what its row says before the content.
 *
 * @param modRevision the revision that wrote the record
 * @param createRevision the revision that created the key
 * @param number how many times the key was written since it was created, 1 for the first
 * @param ordinal the place of the change that wrote it among those of its revision, from 0
 */
public record Version(long modRevision, long createRevision, long number, int ordinal) {

    /** Reads it from a record's row, and nothing behind it. */
    public static Version of(byte[] row) {
        return RecordCodec.version(new ByteReader(row, RecordCodec.WHAT));
    }
}

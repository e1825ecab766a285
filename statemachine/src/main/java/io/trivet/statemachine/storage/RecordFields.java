package io.trivet.statemachine.storage;

import java.util.Arrays;

/**
 * The fields of a record that a range read filters by, sorts by and returns. {@link RecordCodec#fields} reads them from
 * a row without copying the value.
 *
 * @param lease 0 without one
 * @param bytes an array that ends with the value; it must not be modified
 * @param valueStart the offset of the value in that array
 */
public record RecordFields(
        long modRevision,
        long createRevision,
        long version,
        long lease,
        int contentTypeLength,
        byte[] bytes,
        int valueStart) {
    private static final byte[] NONE = {};

    public static RecordFields of(KeyRecord record) {
        return new RecordFields(
                record.modRevision(),
                record.createRevision(),
                record.version(),
                record.lease(),
                record.contentType().length(),
                record.value(),
                0);
    }

    public int valueLength() {
        return bytes.length - valueStart;
    }

    /** Compares the values as unsigned bytes. */
    public int compareValue(RecordFields other) {
        return Arrays.compareUnsigned(
                bytes, valueStart, bytes.length, other.bytes, other.valueStart, other.bytes.length);
    }

    /** Returns a copy with an empty value, so that the row can be garbage collected. */
    public RecordFields withoutValue() {
        return withValue(NONE);
    }

    /** @param value must not be changed afterwards */
    public RecordFields withValue(byte[] value) {
        return new RecordFields(modRevision, createRevision, version, lease, contentTypeLength, value, 0);
    }
}

package io.trivet.statemachine.storage;

import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Database.View;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The {@link LongValues} that only earlier revisions refer to. {@code history} notes each under the change that
 * superseded it, so a compaction finds them without reading the other changes. A note has the value's key and its
 * length. Stateless.
 */
public final class SupersededValues {
    private static final int KEY_BYTES = Long.BYTES + Integer.BYTES;

    private SupersededValues() {}

    /** The note for a superseded row whose value is stored apart. */
    public static byte[] note(byte[] row) {
        return ByteBuffer.allocate(KEY_BYTES + Integer.BYTES)
                .put(LongValues.key(row))
                .putInt(RecordCodec.bytesApart(row))
                .array();
    }

    /** The length of the value that a note stands for. */
    static int bytes(byte[] note) {
        return ByteBuffer.wrap(note).getInt(KEY_BYTES);
    }

    /**
     * Adds to a batch the deletion of the values that revisions {@code first} to {@code end} (exclusive) have
     * superseded, and then of their notes.
     *
     * @param afterEach called after each value; may write the batch if the rows are a view
     */
    public static void delete(RowSource rows, Batch batch, long first, long end, Runnable afterEach) {
        byte[] from = Keys.supersededValue(first, 0);
        byte[] before = Keys.supersededValue(end, 0);
        try (Cursor notes = rows.rows(Family.HISTORY, from, before)) {
            boolean hasNotes = notes.hasRow();
            for (; notes.hasRow(); notes.next()) {
                byte[] note = notes.value();
                batch.deleteValue(Arrays.copyOf(note, KEY_BYTES), bytes(note));
                afterEach.run();
            }
            if (hasNotes) {
                batch.delete(Family.HISTORY, from, before);
            }
        }
    }

    /** The notes of all revisions that are not compacted, oldest first. */
    static Cursor notes(View view) {
        long first = Meta.state(view).compactedRevision() + 1;
        return view.rows(Family.HISTORY, Keys.supersededValue(first, 0), Keys.supersededValue(Long.MAX_VALUE, 0));
    }

    /** The total size of the superseded values. Stops counting once it exceeds {@code enough}. */
    public static long bytes(View view, long enough) {
        long bytes = 0;
        try (Cursor notes = notes(view)) {
            for (; notes.hasRow() && bytes <= enough; notes.next()) {
                bytes += bytes(notes.value());
            }
        }
        return bytes;
    }
}

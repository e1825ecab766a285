package io.trivet.statemachine;

import io.trivet.statemachine.checkpoint.Sha256;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Computes SHA-256 over all rows of all families of a view, in steps. The result does not depend on how the rows are
 * spread over files. One thread.
 */
final class RowDigest {
    private final View view;
    private final MessageDigest digest = Sha256.digest();
    private final Queue<Family> families = new ArrayDeque<>(List.of(Family.values()));

    /** The next row key in the first of {@link #families}; null before that family is started. */
    private byte @Nullable [] next;

    private long bytes;

    RowDigest(View view) {
        this.view = view;
    }

    /** Reads about {@code moreBytes} more bytes. Returns the digest once all rows are read, and null until then. */
    byte @Nullable [] advance(long moreBytes) {
        long end = bytes + moreBytes;
        for (; !families.isEmpty(); families.remove(), next = null) {
            Family family = families.element();
            if (next == null
                    && family != Family.VALUES) { // a store without long values has the digest of earlier releases
                update(family.rocksName());
            }
            try (Cursor rows = view.uncachedRows(family, next == null ? new byte[0] : next, null)) {
                for (; rows.hasRow(); rows.next()) {
                    if (bytes >= end) {
                        next = rows.key();
                        return null;
                    }
                    bytes += update(rows.key()) + update(rows.value());
                }
            }
        }
        return digest.digest();
    }

    /** Adds a part, prefixed with its length, to the digest. Returns the length. */
    private long update(byte[] part) {
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, part.length));
        digest.update(part);
        return part.length;
    }

    /** The total size of the keys and values read so far. */
    long bytes() {
        return bytes;
    }
}

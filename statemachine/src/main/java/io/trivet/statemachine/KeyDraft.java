package io.trivet.statemachine;

import io.trivet.statemachine.storage.Change.Kind;
import io.trivet.statemachine.storage.RecordCodec;
import org.jspecify.annotations.Nullable;

/** A change of one key that has no revision yet. Confined to the apply thread. */
final class KeyDraft {
    final byte[] key;
    final byte @Nullable [] before;

    /** The key's row after the change; null if the key is deleted. */
    byte @Nullable [] row;

    /** The long value that belongs to {@link #row}, which is then already in its stored form; otherwise null. */
    byte @Nullable [] valueApart;

    boolean recreated;
    boolean expired;

    /** The sequence number, within the transaction, of the last change to this key. */
    int step;

    /** @param row a whole row, or null */
    KeyDraft(byte[] key, byte @Nullable [] before, byte @Nullable [] row) {
        this.key = key;
        this.before = before;
        this.row = row;
    }

    /**
     * Returns the row for a later operation of the same transaction, with its value in it. The store does not have that value yet, and the
     * limit on what a transaction reads counts it, on every replica alike.
     */
    byte @Nullable [] readRow() {
        if (row != null && valueApart != null) {
            row = RecordCodec.whole(row, valueApart);
            valueApart = null;
        }
        return row;
    }

    Kind kind() {
        if (row == null) {
            return expired ? Kind.EXPIRE : Kind.DELETE;
        }
        return recreated ? Kind.RECREATE : Kind.PUT;
    }
}

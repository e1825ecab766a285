package io.trivet.statemachine;

import io.trivet.statemachine.command.KeyRange;

/**
 * Consecutive stored records that a transaction deletes without holding them in memory. A {@link LargeDeletion} reads
 * them again. Confined to the apply thread.
 */
final class Sweep {
    final byte[] first;
    byte[] last;

    /** How many records it deletes: those from {@link #first} to {@link #last} that have no {@link KeyDraft}. */
    int records;

    /** As {@link KeyDraft#step}. */
    final int step;

    Sweep(byte[] first, int step) {
        this.first = first;
        this.last = first;
        this.step = step;
    }

    KeyRange range() {
        return KeyRange.ALL.from(first).upTo(last);
    }
}

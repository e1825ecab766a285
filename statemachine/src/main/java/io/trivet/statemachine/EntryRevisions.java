package io.trivet.statemachine;

import java.util.Arrays;

/** The store's revisions after each of the latest log entries. Thread-safe. */
final class EntryRevisions {
    /** The ring's size: more entries than are applied while a request waits for one of them. */
    static final int SIZE = 1024;

    private final long[] indexes = new long[SIZE];
    private final long[] revisions = new long[SIZE];

    /** The slot for the next entry, which overwrites the oldest. */
    private int next;

    EntryRevisions() {
        Arrays.fill(indexes, Long.MAX_VALUE); // an unused slot matches no index
    }

    /** Adds an entry whose index is above those of all others. */
    synchronized void add(long index, long revision) {
        indexes[next] = index;
        revisions[next] = revision;
        next = (next + 1) % SIZE;
    }

    /**
     * The revision after the last entry at or before a log index, which need not be that of a store entry; -1 when it
     * is no longer known.
     */
    synchronized long upTo(long index) {
        for (int age = 1; age <= SIZE; age++) {
            int at = (next - age + SIZE) % SIZE;
            if (indexes[at] <= index) {
                return revisions[at];
            }
        }
        return -1;
    }
}

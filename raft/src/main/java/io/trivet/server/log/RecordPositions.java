package io.trivet.server.log;

import java.util.Arrays;

/**
 * The locations of records with consecutive indexes: a queue of numbers that can be truncated at both ends. Not
 * thread-safe.
 */
final class RecordPositions {
    private long[] positions = new long[1024];
    private long first = 1;
    private int begin;
    private int end;

    long first() {
        return first;
    }

    /** The last index; one less than the first if the queue is empty. */
    long last() {
        return first + (end - begin) - 1;
    }

    boolean isEmpty() {
        return begin == end;
    }

    boolean has(long index) {
        return first <= index && index <= last();
    }

    /** @param index must be in the queue */
    long get(long index) {
        return positions[begin + (int) (index - first)];
    }

    /** Discards all locations; the next one that is added has this index. */
    void restart(long index) {
        first = index;
        begin = 0;
        end = 0;
    }

    void add(long position) {
        if (end == positions.length) {
            makeRoom();
        }
        positions[end++] = position;
    }

    private void makeRoom() {
        int size = end - begin;
        long[] into = size > positions.length / 2 ? Arrays.copyOf(positions, positions.length * 2) : positions;
        System.arraycopy(positions, begin, into, 0, size);
        positions = into;
        begin = 0;
        end = size;
    }

    /** @param index the last to keep, or one less than the first */
    void cutAfter(long index) {
        end = begin + (int) (index - first + 1);
    }

    /** @param index the first to keep, or one more than the last */
    void cutBefore(long index) {
        begin += (int) (index - first);
        first = index;
    }
}

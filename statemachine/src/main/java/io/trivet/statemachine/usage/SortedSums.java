package io.trivet.statemachine.usage;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Sums up numbers by key, and returns the sums in the order of the keys. It is a merge sort whose runs stay in memory, as the disk may be
 * full. If they exceed their budget, it drops the highest keys: see {@link #end}. One thread.
 */
final class SortedSums {
    /** The memory overhead of a key in a map, which is more than in a run. */
    private static final int ENTRY_BYTES = 96;

    private final int budget;
    private final TreeMap<byte[], Long> recent = new TreeMap<>(Arrays::compareUnsigned);
    private final PriorityQueue<Run> runs =
            new PriorityQueue<>((one, other) -> Arrays.compareUnsigned(one.key, other.key));
    private int recentBytes;
    private long runBytes;
    private byte @Nullable [] end;

    /** @param budget the memory limit for the runs, in bytes. It may briefly be exceeded by up to two thirds */
    SortedSums(int budget) {
        this.budget = budget;
    }

    /** The key from which on all keys were dropped; null if none was. The lowest key is never dropped. */
    byte @Nullable [] end() {
        return end;
    }

    void add(byte[] key, long number) {
        if (end == null || Arrays.compareUnsigned(key, end) < 0) {
            int before = recent.size();
            recent.merge(key, number, Long::sum);
            recentBytes += (recent.size() - before) * (key.length + ENTRY_BYTES);
            if (recentBytes > budget / 16) {
                flush();
            }
        }
    }

    /** Makes all that was added visible to {@link #firstKey} and {@link #take}. */
    void flush() {
        if (recent.isEmpty()) {
            return;
        }
        Run run = new Run(recentBytes);
        for (Map.Entry<byte[], Long> sum : recent.entrySet()) {
            run.write(sum.getKey(), sum.getValue());
        }
        recent.clear();
        recentBytes = 0;
        keep(run);
        if (runBytes > budget) {
            keepLowerHalf();
        }
    }

    private void keepLowerHalf() {
        byte[] key = runs.element().key;
        Run merged = new Run(Math.max(budget / 2, key.length + ENTRY_BYTES));
        for (; key != null && merged.bytes.remaining() >= key.length + ENTRY_BYTES; key = firstKey()) {
            merged.write(key, take(key));
        }
        end = key == null ? end : key;
        runs.clear();
        runBytes = 0;
        keep(merged);
    }

    private void keep(Run run) {
        run.rewind();
        runs.add(run);
        runBytes += run.bytes.capacity() + run.key.length + ENTRY_BYTES;
    }

    /** The lowest key that was not taken; null if there is none. */
    byte @Nullable [] firstKey() {
        Run first = runs.peek();
        return first == null ? null : first.key;
    }

    /** Removes a key that is not above {@link #firstKey}, and returns its sum; 0 if it has none. */
    long take(byte[] key) {
        long sum = 0;
        while (Arrays.equals(firstKey(), key)) {
            Run run = runs.remove();
            sum += run.sum;
            if (run.bytes.hasRemaining()) {
                run.read();
                runs.add(run);
            }
        }
        return sum;
    }

    /** A run of sums in key order. Each key is stored without the prefix that it shares with the previous one. */
    private static final class Run {
        ByteBuffer bytes;
        byte[] key = {};
        long sum;

        Run(int capacity) {
            bytes = ByteBuffer.allocate(capacity);
        }

        void write(byte[] next, long nextSum) {
            int shared = Arrays.mismatch(key, next);
            writeNumber(shared);
            writeNumber(next.length);
            bytes.put(next, shared, next.length - shared);
            writeNumber(nextSum);
            key = next;
        }

        /** Switches from writing to reading, and reads the first sum. */
        void rewind() {
            bytes.flip();
            if (bytes.limit() < bytes.capacity() / 2) {
                bytes = ByteBuffer.wrap(Arrays.copyOf(bytes.array(), bytes.limit()));
            }
            read();
        }

        void read() {
            int shared = (int) readNumber();
            key = Arrays.copyOf(key, (int) readNumber());
            bytes.get(key, shared, key.length - shared);
            sum = readNumber();
        }

        /** Writes a varint: seven bits per byte, the lowest first. All bytes but the last have the high bit set. */
        private void writeNumber(long number) {
            long rest = number;
            for (; rest > 0x7F; rest >>>= 7) {
                bytes.put((byte) (rest | 0x80));
            }
            bytes.put((byte) rest);
        }

        private long readNumber() {
            byte low = bytes.get();
            return low >= 0 ? low : (low & 0x7F) | (readNumber() << 7);
        }
    }
}

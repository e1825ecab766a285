package io.trivet.server.raft.jraft;

import com.alipay.sofa.jraft.core.Internals;
import com.alipay.sofa.jraft.util.CRC64;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * JRaft's checksum of log entries, CRC-64/ECMA-182, computed 8 bytes at a time (Kounavis and Berry's slicing-by-8).
 * JRaft processes a byte at a time, which costs a fifth of a cluster's CPU time with large values. Not thread-safe.
 */
final class SlicedCrc64 extends CRC64 {
    private static final long POLYNOMIAL = 0x42F0E1EBA9EA3693L;
    private static final int ROW = 256;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    /** Row n has the remainder of each byte followed by n zero bytes. */
    private static final long[] TABLE = table();

    private static final ThreadLocal<CRC64> OF_JRAFT = Internals.checksums();

    private long crc;

    /** Makes JRaft use this class on the calling thread from now on. */
    static void useOnThisThread() {
        if (!(OF_JRAFT.get() instanceof SlicedCrc64)) {
            OF_JRAFT.set(new SlicedCrc64());
        }
    }

    private static long[] table() {
        long[] table = new long[Long.BYTES * ROW];
        for (int i = 0; i < table.length; i++) {
            long remainder = i < ROW ? (long) i << 56 : table[i - ROW];
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                remainder = remainder < 0 ? (remainder << 1) ^ POLYNOMIAL : remainder << 1;
            }
            table[i] = remainder;
        }
        return table;
    }

    @Override
    public void update(byte next) {
        crc = slice(0, (crc >>> 56) ^ next) ^ (crc << 8);
    }

    @Override
    public void update(byte[] bytes, int offset, int length) {
        int at = offset;
        long sum = crc;
        for (; at <= offset + length - Long.BYTES; at += Long.BYTES) {
            long word = sum ^ (long) LONGS.get(bytes, at);
            long high =
                    (slice(7, word >>> 56) ^ slice(6, word >>> 48)) ^ (slice(5, word >>> 40) ^ slice(4, word >>> 32));
            long low = (slice(3, word >>> 24) ^ slice(2, word >>> 16)) ^ (slice(1, word >>> 8) ^ slice(0, word));
            sum = high ^ low;
        }
        crc = sum;
        for (; at < offset + length; at++) {
            update(bytes[at]);
        }
    }

    private static long slice(int row, long lowByte) {
        return TABLE[row * ROW + ((int) lowByte & 0xFF)];
    }

    @Override
    public long getValue() {
        return crc;
    }

    @Override
    public void reset() {
        crc = 0;
    }
}

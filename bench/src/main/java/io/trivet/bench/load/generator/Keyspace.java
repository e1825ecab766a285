package io.trivet.bench.load.generator;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Keys that are numbered from 0 with ten digits, and incompressible values of one length. A value contains the number
 * of its key and its version, and all its bytes are derived from these two. So a value is recognized as wrong if it was
 * truncated, mixed up or stored under another key.
 *
 * @param prefix of each key
 * @param keys how many keys
 * @param valueBytes the length of each value, at least {@link #MIN_VALUE_BYTES}
 */
public record Keyspace(String prefix, int keys, int valueBytes) {

    /** A value must hold its key's number and its version. */
    public static final int MIN_VALUE_BYTES = 2 * Integer.BYTES;

    private static final int MAX_BATCH_RECORDS = 100;
    private static final int MAX_BATCH_BYTES = 1 << 19;

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final String ZERO = "0000000000";
    private static final long STEP = 0x9E3779B97F4A7C15L;

    /** Creates a keyspace with keys of 16 bytes. */
    public Keyspace(int keys, int valueBytes) {
        this("bench-", keys, valueBytes);
    }

    /** Returns how many records one transaction may write, within the limits of every system. */
    public int atOnce() {
        return Math.max(1, Math.min(MAX_BATCH_RECORDS, MAX_BATCH_BYTES / valueBytes));
    }

    public byte[] key(int number) {
        byte[] key = (prefix + ZERO).getBytes(StandardCharsets.US_ASCII);
        for (int at = key.length - 1, rest = number; rest > 0; at--, rest /= 10) {
            key[at] += (byte) (rest % 10);
        }
        return key;
    }

    public byte[] value(int number, int version) {
        byte[] value = new byte[valueBytes];
        long seed = ((long) number << Integer.SIZE) | version;
        LONG.set(value, 0, seed);
        int at = Long.BYTES;
        for (; at + Long.BYTES <= valueBytes; at += Long.BYTES) {
            LONG.set(value, at, mixed(seed + at * STEP));
        }
        for (long rest = mixed(seed + at * STEP); at < valueBytes; at++, rest >>>= Byte.SIZE) {
            value[at] = (byte) rest;
        }
        return value;
    }

    /** Returns the version in a value of this key; 0 if the value is corrupt. */
    public int version(int number, byte[] value) {
        if (value.length != valueBytes) {
            return 0;
        }
        int version = (int) (long) LONG.get(value, 0);
        return Arrays.equals(value, value(number, version)) ? version : 0;
    }

    /** The finalizer of SplitMix64. */
    private static long mixed(long seed) {
        long z = (seed ^ (seed >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }
}

package io.trivet.statemachine.storage;

import io.trivet.statemachine.command.StoreException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * A set-associative cache of short rows, off the heap, so that its content costs the garbage collector nothing. A key's
 * row may be in any cell of the key's set. Once a row's successor is visible in the database, no lookup that starts
 * later finds the old row:
 *
 * <ul>
 *   <li>The single writer {@linkplain #beginWrite invalidates the row} before it writes the new one to the database,
 *       and {@linkplain #endWrite caches the new one} afterwards.
 *   <li>After a miss, a reader notes the set's {@linkplain #generation generation}, which every write of one of its
 *       keys raises. It then reads the database, and {@linkplain #put caches} the row. The reader first locks a cell
 *       and then checks that the generation is unchanged; the writer first raises the generation and then looks for
 *       locked cells. So one of the two sees the other: the reader gives up, or the writer <em>spoils</em> the cell,
 *       which the reader then leaves empty.
 * </ul>
 *
 * <p>No thread blocks: a cell that another thread has locked is skipped. After copying a row out, a thread checks that
 * the cell's state is unchanged (a seqlock). Any thread.
 */
public final class RowCache {
    private static final VarHandle INTS = MethodHandles.byteBufferViewVarHandle(int[].class, ByteOrder.nativeOrder());
    private static final VarHandle STATES = MethodHandles.arrayElementVarHandle(int[].class);
    private static final VarHandle HASHES = MethodHandles.arrayElementVarHandle(int[].class);
    private static final VarHandle GENERATIONS = MethodHandles.arrayElementVarHandle(long[].class);

    /**
     * The number of cells in a set. Their hashes are adjacent in memory; with fewer cells, more keys would find their
     * set full.
     */
    private static final int WAYS = 32;

    private static final int LINE_BYTES = 64;

    /** Enough for a row of 300 bytes. */
    private static final int CELL_BYTES = 6 * LINE_BYTES;

    private static final int KEY_LENGTH = 0;
    private static final int ROW_LENGTH = KEY_LENGTH + Integer.BYTES;
    private static final int HEAD_BYTES = ROW_LENGTH + Integer.BYTES;

    /** The maximum combined length of a key and its row. */
    static final int MAX_BYTES = CELL_BYTES - HEAD_BYTES;

    /** The heap memory per cell. */
    private static final int INDEX_BYTES = 2 * Integer.BYTES + 1;

    /** The hash of an empty cell, which no key has. */
    private static final int EMPTY = 0;

    /** State bit: a thread is changing the cell. */
    private static final int LOCKED = 1;

    /** State bit of a locked cell: the row that is being inserted must not become visible. */
    private static final int SPOILED = 2;

    /** What is added to a cell's state with each change. */
    private static final int CHANGE = 4;

    private final ByteBuffer cells;
    private final int sets;
    private final int[] states;
    private final int[] hashes;
    private final long[] generations;
    private final LongAdder hits = new LongAdder();
    private final LongAdder misses = new LongAdder();

    /** Selects the cell to evict from a full set. Threads may overwrite each other's count. */
    private int victim;

    /**
     * Allocates all memory up front, and keeps it.
     *
     * @param bytes the size; at least one set of cells is allocated, and at most 2 GiB
     * @throws StoreException when the JVM refuses that much direct memory
     */
    public RowCache(long bytes) {
        long maxSets = (Integer.MAX_VALUE - LINE_BYTES) / (WAYS * CELL_BYTES);
        sets = (int) Math.max(1, Math.min(maxSets, bytes / (WAYS * (CELL_BYTES + INDEX_BYTES))));
        cells = allocate(sets * WAYS * CELL_BYTES, bytes);
        states = new int[sets * WAYS];
        hashes = new int[sets * WAYS];
        generations = new long[sets];
    }

    private static ByteBuffer allocate(int bytes, long wanted) {
        try {
            return ByteBuffer.allocateDirect(bytes + LINE_BYTES).alignedSlice(LINE_BYTES);
        } catch (OutOfMemoryError e) {
            throw new StoreException(
                    "there is no memory for a row cache of " + (wanted >> 20)
                            + " MiB: lower storage.row_cache, or raise"
                            + " the JVM's limit, -XX:MaxDirectMemorySize, which is that of the heap unless set",
                    e);
        }
    }

    /** The hash that the other methods take with the key. */
    static int hash(byte[] key) {
        int hash = Arrays.hashCode(key);
        hash = (hash ^ (hash >>> 16)) * 0x85EBCA6B; // MurmurHash3's finalizer, which is in the public domain
        hash = (hash ^ (hash >>> 13)) * 0xC2B2AE35;
        hash ^= hash >>> 16;
        return hash == EMPTY ? 1 : hash;
    }

    /** The key's row at some moment since the call began; null on a miss. */
    byte @Nullable [] get(byte[] key, int hash) {
        byte[] row = find(key, hash);
        (row != null ? hits : misses).increment();
        return row;
    }

    /** Whether {@link #get} would find the key's row now, unless another key has the same hash. Costs next to nothing. */
    public boolean has(byte[] key) {
        int hash = hash(key);
        int first = set(hash) * WAYS;
        for (int cell = first; cell < first + WAYS; cell++) {
            if (hashOf(cell) == hash) {
                return true;
            }
        }
        return false;
    }

    private byte @Nullable [] find(byte[] key, int hash) {
        int first = set(hash) * WAYS;
        for (int cell = first; cell < first + WAYS; cell++) {
            if (hashOf(cell) == hash) {
                int state = (int) STATES.getAcquire(states, cell);
                byte[] row = isLocked(state) || hashOf(cell) != hash ? null : copy(cell, key);
                VarHandle.acquireFence();
                if (row != null && (int) STATES.getOpaque(states, cell) == state) {
                    return row;
                }
            }
        }
        return null;
    }

    /**
     * Copies a cell's row. Returns null if the cell holds another key, or is inconsistent because it is being changed.
     */
    private byte @Nullable [] copy(int cell, byte[] key) {
        int at = cell * CELL_BYTES;
        int length = (int) INTS.get(cells, at + ROW_LENGTH);
        if ((int) INTS.get(cells, at + KEY_LENGTH) != key.length || length < 0 || length > MAX_BYTES - key.length) {
            return null;
        }
        for (int i = 0; i < key.length; i++) {
            if (cells.get(at + HEAD_BYTES + i) != key[i]) {
                return null;
            }
        }
        byte[] row = new byte[length];
        cells.get(at + HEAD_BYTES + key.length, row);
        return row;
    }

    /** The generation to pass to {@link #put}. It must be read before the database is. */
    long generation(int hash) {
        return (long) GENERATIONS.getVolatile(generations, set(hash));
    }

    /**
     * Caches a row that was read from the database after the generation. Does nothing if the row is too long, a write
     * to the set has begun since, or another thread is changing the cell.
     */
    void put(byte[] key, int hash, long generation, byte[] row) {
        if (isOdd(generation) || key.length + row.length > MAX_BYTES) {
            return;
        }
        int cell = cellFor(hash);
        int state = (int) STATES.getVolatile(states, cell);
        if (isLocked(state) || !STATES.compareAndSet(states, cell, state, state | LOCKED)) {
            return;
        }
        if (generation(hash) == generation) {
            VarHandle.storeStoreFence();
            HASHES.setOpaque(hashes, cell, hash);
            int at = cell * CELL_BYTES;
            INTS.set(cells, at + KEY_LENGTH, key.length);
            INTS.set(cells, at + ROW_LENGTH, row.length);
            cells.put(at + HEAD_BYTES, key);
            cells.put(at + HEAD_BYTES + key.length, row);
        }
        if (!STATES.compareAndSet(states, cell, state | LOCKED, state + CHANGE)) {
            HASHES.setOpaque(hashes, cell, EMPTY);
            STATES.setRelease(states, cell, state + CHANGE);
        }
    }

    /** Picks a cell with the same hash, else an empty one, else a victim. */
    private int cellFor(int hash) {
        int first = set(hash) * WAYS;
        int empty = -1;
        for (int cell = first; cell < first + WAYS; cell++) {
            int held = hashOf(cell);
            if (held == hash) {
                return cell;
            } else if (held == EMPTY) {
                empty = cell;
            }
        }
        return empty >= 0 ? empty : first + (victim++ & (WAYS - 1));
    }

    /** Invalidates a key's row before it is written: no lookup that starts later finds it. Writer thread only. */
    void beginWrite(byte[] key) {
        int hash = hash(key);
        int set = set(hash);
        if (!isOdd(generations[set])) {
            GENERATIONS.setVolatile(generations, set, generations[set] + 1);
        }
        for (int cell = set * WAYS; cell < (set + 1) * WAYS; cell++) {
            while (!isTakenOut(cell, hash)) {
                Thread.onSpinWait(); // a reader has just locked the cell, or is done with it
            }
        }
    }

    /** Empties a cell that has this hash, or spoils it if it is locked. Returns false if the cell changed meanwhile. */
    private boolean isTakenOut(int cell, int hash) {
        int state = (int) STATES.getVolatile(states, cell);
        if (isLocked(state)) {
            return (state & SPOILED) != 0 || STATES.compareAndSet(states, cell, state, state | SPOILED);
        } else if (hashOf(cell) != hash) {
            return true;
        } else if (!STATES.compareAndSet(states, cell, state, state | LOCKED)) {
            return false;
        }
        HASHES.setOpaque(hashes, cell, EMPTY);
        STATES.setVolatile(states, cell, state + CHANGE);
        return true;
    }

    /**
     * Caches a key's new row. The database must have it, and the rows of all keys whose write has begun. Writer thread
     * only.
     *
     * @param row null when the key was deleted
     */
    void endWrite(byte[] key, byte @Nullable [] row) {
        int hash = hash(key);
        int set = set(hash);
        if (isOdd(generations[set])) {
            GENERATIONS.setVolatile(generations, set, generations[set] + 1);
        }
        if (row != null) {
            put(key, hash, generations[set], row);
        }
    }

    /** Drops all rows, when the database is replaced. Only {@link #has} may be called meanwhile. */
    public void clear() {
        Arrays.fill(hashes, EMPTY);
        for (int set = 0; set < sets; set++) {
            GENERATIONS.setVolatile(generations, set, (generations[set] | 1) + 1);
        }
    }

    public long hits() {
        return hits.sum();
    }

    public long misses() {
        return misses.sum();
    }

    private int set(int hash) {
        return (int) ((Integer.toUnsignedLong(hash) * sets) >>> Integer.SIZE);
    }

    private int hashOf(int cell) {
        return (int) HASHES.getOpaque(hashes, cell);
    }

    private static boolean isLocked(int state) {
        return (state & LOCKED) != 0;
    }

    private static boolean isOdd(long number) {
        return (number & 1) != 0;
    }
}

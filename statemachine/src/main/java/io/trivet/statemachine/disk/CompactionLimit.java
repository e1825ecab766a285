package io.trivet.statemachine.disk;

import java.util.function.LongSupplier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;

/**
 * Keeps RocksDB from starting a compaction that may not fit on the disk. One thread at a time.
 *
 * <p>RocksDB compares the size of its files, plus a compaction's input, with a maximum. So it counts each file that it
 * deletes as free space, although a snapshot or a backup may have a hard link to it. When space is short, deletions
 * must therefore be deferred until just before the free space is measured.
 */
public final class CompactionLimit {
    /** Added to both sides of the comparison, because flushes would fail beyond the maximum itself. */
    private static final long UNREACHABLE_BYTES = 1L << 50;

    /** More than two consecutive compactions write, however large the store is. */
    private static final long AMPLE_BYTES = 2L << 30;

    private final SstFileManager manager;
    private boolean defersDeletions;

    /**
     * Must be created before the database is opened, which starts compactions. Until the first {@link #renew}, they
     * need ample space: the store and their input must fit into half of what the write buffers leave.
     */
    public CompactionLimit(SstFileManager manager, StoreDisk disk, long writeBufferBytes) {
        this.manager = manager;
        manager.setCompactionBufferSize(UNREACHABLE_BYTES);
        allow(0, disk.canMakeFiles() ? (disk.freeBytes() - 2 * writeBufferBytes) / 2 : 0);
    }

    /**
     * Measures the free space, and lets compactions write that many bytes in total until the next call. Returns that
     * number.
     */
    public long renew(RocksDB rocks, LongSupplier measure) throws RocksDBException {
        deleteDeferred(rocks);
        long taken = manager.getTotalSize(); // first, so that a file that is added meanwhile counts
        long bytes = measure.getAsLong();
        if (bytes < Math.min(2 * taken, AMPLE_BYTES)) {
            rocks.disableFileDeletions();
            defersDeletions = true;
        }
        allow(Math.min(taken, manager.getTotalSize()), bytes);
        return bytes;
    }

    /** If deletions were deferred, runs them, and allows no compaction until the next {@link #renew}. */
    public void deleteDeferred(RocksDB rocks) throws RocksDBException {
        if (defersDeletions) {
            allow(0, 0);
            defersDeletions = false;
            rocks.enableFileDeletions();
        }
    }

    private void allow(long taken, long more) {
        manager.setMaxAllowedSpaceUsage(UNREACHABLE_BYTES + taken + Math.max(0, more));
    }
}

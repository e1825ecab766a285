package io.trivet.statemachine.storage;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;

/** A RocksDB iterator over a key range with an exclusive end; a null end means no upper bound. */
final class Scan implements AutoCloseable {
    /** Opens scans of the rows of a family, as they are at one moment. */
    interface Source {
        /** @param maxSkipped how many deleted rows it skips before it gives up, 0 for no limit */
        Scan open(byte[] from, byte @Nullable [] before, int maxSkipped);
    }

    /** Without readahead, a scan of the whole store would need a system call for each block. */
    private static final int READAHEAD_BYTES = 128 << 10;

    private final Path directory;
    private final ReadOptions options = new ReadOptions();
    private final Slice start;
    private final @Nullable Slice end;
    private final RocksIterator rows;

    /**
     * @param directory the database's directory, for error messages
     * @param maxSkipped how many deleted rows it skips before it gives up, 0 for no limit
     * @param fillsCache whether the blocks that it reads stay in the block cache
     */
    Scan(
            RocksDB rocks,
            Path directory,
            ColumnFamilyHandle family,
            byte[] from,
            byte @Nullable [] before,
            @Nullable Snapshot snapshot,
            int maxSkipped,
            boolean fillsCache) {
        this.directory = directory;
        start = new Slice(from);
        options.setIterateLowerBound(start)
                .setMaxSkippableInternalKeys(maxSkipped)
                .setFillCache(fillsCache)
                .setReadaheadSize(fillsCache ? 0 : READAHEAD_BYTES);
        end = before == null ? null : new Slice(before);
        if (end != null) {
            options.setIterateUpperBound(end);
        }
        if (snapshot != null) {
            options.setSnapshot(snapshot);
        }
        rows = rocks.newIterator(family, options);
    }

    void toFirst() {
        rows.seekToFirst();
    }

    void toLast() {
        rows.seekToLast();
    }

    /** Goes to the first row at or after a key. */
    void seek(byte[] target) {
        rows.seek(target);
    }

    /** Goes to the last row at or before a key. */
    void seekBackTo(byte[] target) {
        rows.seekForPrev(target);
    }

    void next() {
        rows.next();
    }

    void previous() {
        rows.prev();
    }

    boolean hasRow() {
        return rows.isValid();
    }

    byte[] key() {
        return rows.key();
    }

    byte[] value() {
        return rows.value();
    }

    /** Fills an array with the start of the value. */
    void value(byte[] start) {
        rows.value(start);
    }

    /** Explains why there is no row: true at the end of the range, false if the scan gave up. */
    boolean isAtEnd() {
        try {
            rows.status();
            return true;
        } catch (RocksDBException e) {
            if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete) {
                return false;
            }
            throw Database.readFailure(directory, e);
        }
    }

    @Override
    public void close() {
        rows.close();
        options.close();
        if (end != null) {
            end.close();
        }
        start.close();
    }
}

package io.trivet.statemachine.storage;

import io.trivet.statemachine.cache.ValueCache;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.command.NewerFormatException;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.CompactionLimit;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.disk.OsError;
import io.trivet.statemachine.disk.StoreDisk;
import io.trivet.statemachine.disk.Worker;
import io.trivet.statemachine.storage.RecentPuts.Put;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * One RocksDB instance, which only this package reads and writes. Its write-ahead log is off, because the Raft log
 * serves as one: unflushed writes are lost with the process, and replayed. All families flush atomically, so a crash
 * leaves the state right after some earlier {@link #write}.
 *
 * <p>All methods may be called from any thread. But {@link #close} requires that no other call is in flight, and that
 * every {@link Batch}, {@link View} and {@link Cursor} is closed, except held views; {@code Store} ensures that.
 * Methods throw {@link StoreException} when RocksDB fails and after close.
 */
public final class Database implements RowSource, AutoCloseable {
    static {
        RocksDB.loadLibrary();
    }

    /** A batch of this size may take so long to write that its progress is reported. */
    private static final long LONG_BATCH_BYTES = 2 << 20;

    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(10);

    private final Path directory;
    private final NativeObjects natives = new NativeObjects();
    private final Map<Family, ColumnFamilyHandle> families = new EnumMap<>(Family.class);
    private final Map<Family, DeletedRanges> deletedRanges = new EnumMap<>(Family.class);
    private final RecentPuts recentPuts = new RecentPuts();

    /** Views that outlive the call that created them. Guarded by itself. */
    private final Set<View> held = new HashSet<>();

    /**
     * Held while a batch is written and while a deleted range is added, so that no row is written into a range
     * unnoticed.
     */
    private final ReentrantLock writing = new ReentrantLock();

    /** Held for reading by a checkpoint, and for writing from {@link #freeze} to {@link #thaw}. */
    private final ReentrantReadWriteLock whole = new ReentrantReadWriteLock();

    private final ReadOptions readOptions = natives.keep(new ReadOptions());
    private final ReadOptions memoryOnly = natives.keep(new ReadOptions().setReadTier(ReadTier.BLOCK_CACHE_TIER));
    private final WriteOptions writeOptions = natives.keep(new WriteOptions().setDisableWAL(true));
    private final RocksDB rocks;
    private final DatabaseFiles files;
    private final Snapshots snapshots;

    /** How many bytes of long values were deleted since the database was opened. Written under {@link #writing}. */
    private final AtomicLong deletedValueBytes = new AtomicLong();

    private volatile ValueCache.Generation cachedValues = new ValueCache(0).renew();
    private volatile boolean closed;

    private enum Mode {
        CREATE,
        OPEN,
        READ
    }

    private Database(Path directory, StoreOptions options, StoreDisk disk, Mode mode) throws RocksDBException {
        this.directory = directory;
        boolean opened = false;
        try {
            RocksOptions tuned = new RocksOptions(options, natives);
            CompactionLimit limit = new CompactionLimit(tuned.fileManager(), disk, options.writeBufferBytes());
            rocks = openRocks(tuned, mode);
            files = new DatabaseFiles(this, rocks, limit, natives);
            snapshots = new Snapshots(rocks);
            opened = true;
        } finally {
            if (!opened) {
                natives.close();
            }
        }
    }

    /** Creates an empty database in a directory that is absent or empty. */
    public static Database create(Path directory, StoreOptions options) {
        try {
            return new Database(directory, options, StoreDisk.UNLIMITED, Mode.CREATE);
        } catch (RocksDBException e) {
            throw failed("create the store in " + directory, e);
        }
    }

    /** Opens a database that must exist and hold no family that this build does not know. */
    public static Database open(Path directory, StoreOptions options) {
        return open(directory, options, StoreDisk.UNLIMITED);
    }

    /**
     * Opens a database on a disk that may be short of space. The caller must keep
     * {@link DatabaseFiles#limitCompactions} up to date.
     */
    public static Database open(Path directory, StoreOptions options, StoreDisk disk) {
        return open(directory, options, disk, Mode.OPEN);
    }

    /** Opens a database read-only: nothing in the directory changes. */
    public static Database openToRead(Path directory, StoreOptions options) {
        return open(directory, options, StoreDisk.UNLIMITED, Mode.READ);
    }

    private static Database open(Path directory, StoreOptions options, StoreDisk disk, Mode mode) {
        try {
            refuseUnknownFamilies(directory);
            return new Database(directory, options, disk, mode);
        } catch (RocksDBException e) {
            StoreException failure = failed("open the store in " + directory, e);
            throw isIncomplete(e) ? new CorruptException(String.valueOf(failure.getMessage()), e) : failure;
        }
    }

    /**
     * Whether a file or a family is missing or unreadable. A full disk, a lock or a denied permission is not
     * corruption.
     */
    private static boolean isIncomplete(RocksDBException e) {
        Status.Code code = e.getStatus() == null ? null : e.getStatus().getCode();
        boolean isMissing =
                code == Status.Code.InvalidArgument || code == Status.Code.NotFound || OsError.MISSING.caused(e);
        return (isMissing || Disk.isUnreadable(e)) && !OsError.SHORTAGE.caused(e);
    }

    private static void refuseUnknownFamilies(Path directory) throws RocksDBException {
        List<byte[]> found;
        try (Options options = new Options()) {
            found = RocksDB.listColumnFamilies(options, directory.toString());
        }
        for (byte[] name : found) {
            boolean known = false;
            for (Family family : Family.values()) {
                known |= Arrays.equals(name, family.rocksName());
            }
            if (!known) {
                throw new NewerFormatException("the store in " + directory + " has a family "
                        + new String(name, StandardCharsets.UTF_8) + ", which this build does not know");
            }
        }
    }

    private RocksDB openRocks(RocksOptions options, Mode mode) throws RocksDBException {
        List<ColumnFamilyDescriptor> descriptors = Arrays.stream(Family.values())
                .map(family -> new ColumnFamilyDescriptor(family.rocksName(), options.of(family)))
                .toList();
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        DBOptions databaseOptions = options.ofDatabase(mode == Mode.CREATE);
        RocksDB opened = natives.keep(
                mode == Mode.READ
                        ? RocksDB.openReadOnly(databaseOptions, directory.toString(), descriptors, handles)
                        : RocksDB.open(databaseOptions, directory.toString(), descriptors, handles));
        handles.forEach(natives::keep);
        Iterator<ColumnFamilyHandle> named = handles.iterator();
        for (Family family : Family.values()) {
            families.put(family, named.next());
            deletedRanges.put(family, new DeletedRanges());
        }
        return opened;
    }

    /** Frees all native resources. Unflushed changes are lost. */
    @Override
    public void close() {
        if (!closed) {
            synchronized (held) {
                held.forEach(View::close);
                held.clear();
            }
            snapshots.thaw();
            files.deleteReplaced();
            closed = true;
            natives.close();
        }
    }

    /** Caches long values in this cache from now on, starting empty. Views that are already open do not use it. */
    public void cacheValuesIn(ValueCache cache) {
        cachedValues = cache.renew();
    }

    /**
     * Empties the cache of long values. The writing thread must call this between deleting a long value and writing
     * another under its key.
     */
    public void invalidateCachedValues() {
        cachedValues = cachedValues.next();
    }

    @Override
    public ValueCache.Generation cachedValues() {
        return cachedValues;
    }

    boolean isClosed() {
        return closed;
    }

    Path directory() {
        return directory;
    }

    @Override
    public byte @Nullable [] get(Family family, byte[] key) {
        return get(family, key, readOptions);
    }

    /**
     * Looks up several keys at once, which is cheaper. The rows are in the order of the keys, null where there is none.
     */
    public List<byte @Nullable []> get(Family family, List<byte[]> keys) {
        checkOpen();
        List<byte @Nullable []> rows =
                keys.size() > 1 ? getTogether(family, keys, readOptions) : Collections.nCopies(keys.size(), null);
        List<byte @Nullable []> checked = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            byte[] row = rows.get(i);
            // The multi-get of RocksDB's Java API also returns null for a row that it failed to read.
            checked.add(row != null ? row : get(family, keys.get(i)));
        }
        return checked;
    }

    private List<byte @Nullable []> getTogether(Family family, List<byte[]> keys, ReadOptions options) {
        try {
            return rocks.multiGetAsList(options, Collections.nCopies(keys.size(), family(family)), keys);
        } catch (RocksDBException e) {
            throw readFailure(directory, e);
        }
    }

    /**
     * The result of a lookup.
     *
     * @param row the value, null when there is no such row
     */
    public record Found(byte @Nullable [] row) {}

    /** Looks a key up like {@link #get}, but returns null if that would read a file. */
    public @Nullable Found tryGet(Family family, byte[] key) {
        checkOpen();
        try {
            return new Found(rocks.get(family(family), memoryOnly, key));
        } catch (RocksDBException e) {
            if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete) {
                return null;
            }
            throw readFailure(directory, e);
        }
    }

    private byte @Nullable [] get(Family family, byte[] key, ReadOptions options) {
        checkOpen();
        try {
            return rocks.get(family(family), options, key);
        } catch (RocksDBException e) {
            throw readFailure(directory, e);
        }
    }

    @Override
    public @Nullable Row lastRow(Family family, byte[] from, byte[] upTo) {
        return lastRow(family, from, upTo, null);
    }

    private @Nullable Row lastRow(Family family, byte[] from, byte[] upTo, @Nullable Snapshot snapshot) {
        checkOpen();
        // Without the lower bound, RocksDB would step back over all deleted rows before it.
        try (Slice first = new Slice(from);
                ReadOptions options = new ReadOptions().setIterateLowerBound(first)) {
            if (snapshot != null) {
                options.setSnapshot(snapshot);
            }
            try (RocksIterator rows = rocks.newIterator(family(family), options)) {
                rows.seekForPrev(upTo);
                rows.status();
                return rows.isValid() ? new Row(rows.key(), rows.value()) : null;
            }
        } catch (RocksDBException e) {
            throw readFailure(directory, e);
        }
    }

    /**
     * Opens a cursor from {@code from} to {@code before} (exclusive). Only for the writing thread, which must not write
     * until it is done with the cursor.
     */
    @Override
    public Cursor rows(Family family, byte[] from, byte @Nullable [] before) {
        checkOpen();
        return new Cursor(this, family, scans(family, null, true), from, before, rocks.getLatestSequenceNumber());
    }

    /** Opens a snapshot of the current state, or of the one at {@link #freeze}. */
    public View view() {
        checkOpen();
        return new View();
    }

    /** Opens a view that may outlive the call: until {@link #release(View)} or {@link #close}. */
    public View hold() {
        View view = view();
        synchronized (held) {
            held.add(view);
        }
        return view;
    }

    /** Closes a held view, unless it was already closed with the database. */
    public void release(View view) {
        synchronized (held) {
            if (held.remove(view)) {
                view.close();
            }
        }
    }

    /**
     * Hides the next writes from new views, and makes checkpoints wait, until {@link #thaw}. So several batches become
     * visible to them together. Lookups and the disk get each batch as usual. Waits for running checkpoints. Only for the
     * writing thread.
     */
    public void freeze() {
        whole.writeLock().lock();
        snapshots.freeze();
    }

    /**
     * Ends a {@link #freeze}, on the same thread.
     *
     * @param isComplete false after a failure: views then keep the frozen state for good, and checkpoints fail
     */
    public void thaw(boolean isComplete) {
        if (isComplete) {
            snapshots.thaw();
        }
        whole.writeLock().unlock();
    }

    /** Whether a lookup may have found a row that views do not have yet. */
    public boolean isFrozen() {
        return snapshots.isFrozen();
    }

    public Batch batch() {
        checkOpen();
        return new Batch();
    }

    /** Makes a batch visible atomically. It is durable only after {@link #flush}. */
    public void write(Batch batch) {
        write(batch, () -> {});
    }

    /** @param progress called on this thread while the rows of a large batch are added, but not while they wait for the disk */
    public void write(Batch batch, Runnable progress) {
        checkOpen();
        writing.lock();
        try {
            for (Put put : batch.puts) {
                deletedRanges(put.family()).cut(put.key());
            }
            if (batch.bytes() < LONG_BATCH_BYTES) {
                add(batch);
            } else {
                addObserved(batch, progress);
            }
            recentPuts.add(List.copyOf(batch.puts), rocks.getLatestSequenceNumber());
            deletedValueBytes.addAndGet(batch.deletedValueBytes);
        } finally {
            writing.unlock();
        }
    }

    private void add(Batch batch) {
        try {
            rocks.write(writeOptions, batch.rows);
        } catch (RocksDBException e) {
            throw failed("write " + directory, e);
        }
    }

    /** RocksDB adds a batch in one call. So another thread makes that call, while this one sees the memtables grow. */
    private void addObserved(Batch batch, Runnable progress) {
        try (Worker writer = new Worker("trivet-write")) {
            long rows = rowsInMemtables();
            writer.submit(() -> add(batch));
            while (!writer.tryAwait(PROGRESS_INTERVAL)) {
                long before = rows;
                rows = rowsInMemtables();
                if (rows != before) {
                    progress.run();
                }
            }
        } catch (RocksDBException e) {
            throw failed("write " + directory, e);
        }
    }

    private long rowsInMemtables() throws RocksDBException {
        return rocks.getAggregatedLongProperty("rocksdb.num-entries-active-mem-table");
    }

    /** How many bytes of long values were deleted since the database was opened. */
    long deletedValueBytes() {
        return deletedValueBytes.get();
    }

    /**
     * Writes a batch of long values that were read from this database, unless any value was deleted since: a deleted
     * value must not reappear.
     *
     * @param deletedBefore {@link #deletedValueBytes} before the first value was read
     * @return whether it was written
     */
    boolean rewrite(Batch batch, long deletedBefore) {
        writing.lock();
        try {
            boolean isCurrent = deletedValueBytes.get() == deletedBefore;
            if (isCurrent) {
                write(batch);
            }
            return isCurrent;
        } finally {
            writing.unlock();
        }
    }

    public DatabaseFiles files() {
        return files;
    }

    /** Flushes everything written so far to disk. One thread at a time, as two could keep each other flushing. */
    public synchronized void flush() {
        checkOpen();
        // Without allowing a stall, the flush would wait for compactions even before writes have to.
        try (FlushOptions options = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
            // RocksDB 11.8 may return when an earlier flush completes: AtomicFlushMemTables waits for each family with
            // the memtable number of another.
            do {
                rocks.flush(options, List.copyOf(families.values()));
            } while (files.isFlushing());
        } catch (RocksDBException e) {
            throw failed("flush " + directory, e);
        }
    }

    /** Copies the flushed state to a new directory, with hard links on the same file system. */
    public void checkpoint(Path target) {
        checkOpen();
        whole.readLock().lock();
        try (Checkpoint checkpoint = Checkpoint.create(rocks)) {
            if (isFrozen()) {
                throw new StoreException("the store in " + directory + " has failed in the middle of an entry");
            }
            files.throttle().liftFor(() -> checkpoint.createCheckpoint(target.toString()));
        } catch (RocksDBException e) {
            throw failed("make a checkpoint in " + target, e);
        } finally {
            whole.readLock().unlock();
        }
    }

    ColumnFamilyHandle family(Family family) {
        return Objects.requireNonNull(families.get(family));
    }

    DeletedRanges deletedRanges(Family family) {
        return Objects.requireNonNull(deletedRanges.get(family));
    }

    /**
     * Adds a range that has had no rows since a sequence number. Does nothing during a write, because reads must not
     * wait.
     */
    void addDeletedRange(Family family, byte[] start, byte @Nullable [] end, long sequence) {
        if (writing.tryLock()) {
            try {
                if (recentPuts.hasAllSince(sequence)) {
                    deletedRanges(family).add(start, recentPuts.first(family, start, end, sequence), sequence);
                }
            } finally {
                writing.unlock();
            }
        }
    }

    private Scan.Source scans(Family family, @Nullable Snapshot snapshot, boolean fillsCache) {
        return (from, before, maxSkipped) ->
                new Scan(rocks, directory, family(family), from, before, snapshot, maxSkipped, fillsCache);
    }

    void checkOpen() {
        if (closed) {
            throw new StoreException("the store in " + directory + " is closed");
        }
    }

    /**
     * Wraps a failed read. A bad sector must count as corruption, or each start would apply the same entry and fail at
     * the same place.
     */
    static StoreException readFailure(Path directory, RocksDBException cause) {
        StoreException failure = failed("read " + directory, cause);
        return Disk.isUnreadable(cause) ? new CorruptException(String.valueOf(failure.getMessage()), cause) : failure;
    }

    static StoreException failed(String what, RocksDBException cause) {
        String message = "cannot " + what + ": " + cause.getMessage();
        boolean isCorrupt = cause.getStatus() != null && cause.getStatus().getCode() == Status.Code.Corruption;
        return isCorrupt && !OsError.SHORTAGE.caused(cause) // RocksDB calls some failed reads corruption
                ? new CorruptException(message, cause)
                : new StoreException(message, cause);
    }

    /** Changes that {@link #write} makes visible atomically. One thread. */
    public final class Batch implements AutoCloseable {
        private final WriteBatch rows = new WriteBatch();
        private final List<Put> puts = new ArrayList<>();
        private long deletedValueBytes;

        private Batch() {}

        public void put(Family family, byte[] key, byte[] value) {
            try {
                rows.put(family(family), key, value);
                puts.add(new Put(family, key));
            } catch (RocksDBException e) {
                throw failed("write " + directory, e);
            }
        }

        public void delete(Family family, byte[] key) {
            try {
                rows.delete(family(family), key);
            } catch (RocksDBException e) {
                throw failed("write " + directory, e);
            }
        }

        /** Deletes a long value, and counts its length as garbage. */
        public void deleteValue(byte[] key, int length) {
            delete(Family.VALUES, key);
            deletedValueBytes += length;
        }

        /**
         * Deletes the rows from {@code from} to {@code before} (exclusive) with one range tombstone, at constant cost.
         */
        public void delete(Family family, byte[] from, byte[] before) {
            try {
                rows.deleteRange(family(family), from, before);
            } catch (RocksDBException e) {
                throw failed("write " + directory, e);
            }
        }

        /** Deletes all rows that a family has in the database now. */
        public void clear(Family family) {
            try (RocksIterator last = rocks.newIterator(family(family), readOptions)) {
                last.seekToLast();
                last.status();
                if (last.isValid()) {
                    byte[] key = last.key();
                    delete(family, new byte[0], Arrays.copyOf(key, key.length + 1));
                }
            } catch (RocksDBException e) {
                throw failed("write " + directory, e);
            }
        }

        public long bytes() {
            return rows.getDataSize();
        }

        /** Empties the batch for reuse. */
        public void reset() {
            rows.clear();
            puts.clear();
            deletedValueBytes = 0;
        }

        @Override
        public void close() {
            rows.close();
        }
    }

    /** A snapshot of the database. One thread. */
    public final class View implements RowSource, AutoCloseable {
        /** The cache generation. Read before the snapshot is taken, so that it is never newer than the snapshot. */
        private final ValueCache.Generation cached = cachedValues;

        private final Snapshot snapshot = snapshots.take();
        private final ReadOptions options = new ReadOptions().setSnapshot(snapshot);

        private View() {}

        @Override
        public ValueCache.Generation cachedValues() {
            return cached;
        }

        @Override
        public byte @Nullable [] get(Family family, byte[] key) {
            return Database.this.get(family, key, options);
        }

        /**
         * Looks up several keys at once, which is cheaper, until their rows exceed a length. The rows are in the order of the keys.
         * Null says nothing: that key needs a lookup of its own.
         */
        public List<byte @Nullable []> getSome(Family family, List<byte[]> keys, long maxBytes) {
            checkOpen();
            try (ReadOptions limited = new ReadOptions(options).setValueSizeSoftLimit(maxBytes)) {
                return keys.size() > 1 ? getTogether(family, keys, limited) : Collections.nCopies(keys.size(), null);
            }
        }

        @Override
        public @Nullable Row lastRow(Family family, byte[] from, byte[] upTo) {
            return Database.this.lastRow(family, from, upTo, snapshot);
        }

        public Cursor rows(Family family) {
            return rows(family, new byte[0], null);
        }

        @Override
        public Cursor rows(Family family, byte[] from, byte @Nullable [] before) {
            return cursor(family, from, before, true);
        }

        /** Opens a cursor like {@link #rows}, for a scan of the whole store. It evicts nothing from the block cache. */
        public Cursor uncachedRows(Family family, byte[] from, byte @Nullable [] before) {
            return cursor(family, from, before, false);
        }

        private Cursor cursor(Family family, byte[] from, byte @Nullable [] before, boolean fillsCache) {
            Scan.Source scans = scans(family, snapshot, fillsCache);
            return new Cursor(Database.this, family, scans, from, before, snapshot.getSequenceNumber());
        }

        @Override
        public void close() {
            options.close();
            snapshots.release(snapshot);
        }
    }
}

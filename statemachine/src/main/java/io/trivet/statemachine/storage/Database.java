package io.trivet.statemachine.storage;

import io.trivet.statemachine.Store;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.command.DamagedException;
import io.trivet.statemachine.command.NewerFormatException;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.storage.RecentPuts.Put;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.DataBlockIndexType;
import org.rocksdb.Env;
import org.rocksdb.FlushOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.Priority;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.RocksObject;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.SstFileManager;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * One RocksDB, which only this class and {@link Scan} know. Its write-ahead log is off, because the Raft log is one: what
 * was not flushed is lost with the process and applied again. All families flush together, so what is found after a crash
 * is the state right after some earlier {@link #write}.
 *
 * <p>All methods may be called from any thread, but {@link #close} only when no other call is under way and every
 * {@link Batch}, {@link View} and {@link Cursor} is closed, but for views that are held; {@link Store} sees to that. Methods throw
 * {@link StoreException} when RocksDB fails and after close.
 */
public final class Database implements RowSource, AutoCloseable {
    private static final int BLOOM_BITS_A_KEY = 10;

    /** Data goes first: what is read again is in the row cache, and a look-up needs two blocks of indexes for one of data. */
    private static final double SHARE_OF_CACHE_FOR_INDEXES = 0.8;

    private static final int INDEX_PIECE_BYTES = 4 << 10;

    /** RocksDB keeps open files in 64 shards, unless it is told otherwise, and at least one in each whatever the limit. */
    private static final int FILES_A_SHARD = 8;

    private static final int BACKGROUND_JOBS = 2;
    private static final long INFO_LOG_BYTES = 1 << 20;
    private static final int INFO_LOGS = 3;

    /** Normal levels have ten times as much as the one above; so a compaction of a file or two is below this. */
    private static final long MAX_COMPACTION_BYTES = 512L << 20;

    /** More than all table files will ever take. RocksDB would refuse writes beyond its limit, which is for compactions alone. */
    private static final long UNREACHABLE_BYTES = 1L << 50;

    static {
        RocksDB.loadLibrary();
        // Compactions, of every database in this process, come in bursts that would take most of a small machine from
        // those who wait for an answer. As nice as can be they take what others leave; where that is too little for
        // long, RocksDB slows writes down. Not so flushes, which the apply thread waits for.
        Env.getDefault().lowerThreadPoolCPUPriority(Priority.LOW);
    }

    /** A key space of its own; the order is that of {@link StoreView#digest}. */
    public enum Family {
        LATEST,
        HISTORY,
        CHANGES,
        META;

        public byte[] rocksName() {
            return name().toLowerCase(Locale.ROOT).getBytes(StandardCharsets.US_ASCII);
        }
    }

    private final Path folder;
    private final Deque<RocksObject> resources = new ArrayDeque<>();
    private final Map<Family, ColumnFamilyHandle> families = new EnumMap<>(Family.class);
    private final Map<Family, DeletedRanges> deletedRanges = new EnumMap<>(Family.class);
    private final RecentPuts recentPuts = new RecentPuts();

    /** Views that outlast the call that made them. Guarded by itself. */
    private final Set<View> held = new HashSet<>();

    /** Held while a batch is written and while a deleted range is added, so that no row comes into one unseen. */
    private final ReentrantLock writing = new ReentrantLock();

    private final ReadOptions readOptions = keep(new ReadOptions());
    private final ReadOptions memoryOnly = keep(new ReadOptions().setReadTier(ReadTier.BLOCK_CACHE_TIER));
    private final WriteOptions writeOptions = keep(new WriteOptions().setDisableWAL(true));
    private final CompactRangeOptions reclaiming =
            keep(new CompactRangeOptions().setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized));
    private final SstFileManager tableFiles;
    private final RocksDB rocks;
    private volatile boolean closed;

    private enum Mode {
        CREATE,
        OPEN,
        READ
    }

    private Database(Path folder, StoreOptions options, Mode mode) throws RocksDBException {
        this.folder = folder;
        tableFiles = keep(new SstFileManager(Env.getDefault()));
        tableFiles.setCompactionBufferSize(UNREACHABLE_BYTES);
        boolean opened = false;
        try {
            rocks = openRocks(options, mode);
            opened = true;
        } finally {
            if (!opened) {
                release();
            }
        }
    }

    /** Makes an empty database in a folder that does not exist or is empty. */
    public static Database create(Path folder, StoreOptions options) {
        try {
            return new Database(folder, options, Mode.CREATE);
        } catch (RocksDBException e) {
            throw failed("create the store in " + folder, e);
        }
    }

    /** Opens a database that must exist and hold no family that this build does not know. */
    public static Database open(Path folder, StoreOptions options) {
        return open(folder, options, Mode.OPEN);
    }

    /** Opens a database as {@link #open} does, but only to read: nothing in the folder changes. */
    public static Database openToRead(Path folder, StoreOptions options) {
        return open(folder, options, Mode.READ);
    }

    private static Database open(Path folder, StoreOptions options, Mode mode) {
        try {
            refuseUnknownFamilies(folder);
            return new Database(folder, options, mode);
        } catch (RocksDBException e) {
            throw failed("open the store in " + folder, e);
        }
    }

    private static void refuseUnknownFamilies(Path folder) throws RocksDBException {
        List<byte[]> found;
        try (Options options = new Options()) {
            found = RocksDB.listColumnFamilies(options, folder.toString());
        }
        for (byte[] name : found) {
            boolean known = Arrays.equals(name, RocksDB.DEFAULT_COLUMN_FAMILY);
            for (Family family : Family.values()) {
                known |= Arrays.equals(name, family.rocksName());
            }
            if (!known) {
                throw new NewerFormatException("the store in " + folder + " has a family "
                        + new String(name, StandardCharsets.UTF_8) + ", which this build does not know");
            }
        }
    }

    private RocksDB openRocks(StoreOptions options, Mode mode) throws RocksDBException {
        LRUCache cache = keep(new LRUCache(options.blockCacheBytes(), -1, false, SHARE_OF_CACHE_FOR_INDEXES));
        BloomFilter bloom = keep(new BloomFilter(BLOOM_BITS_A_KEY));
        ColumnFamilyOptions plain = familyOptions(options, tables(cache));
        ColumnFamilyOptions lookedUp = familyOptions(options, lookedUpTables(cache, bloom));
        List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
        descriptors.add(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, plain));
        for (Family family : Family.values()) {
            descriptors.add(new ColumnFamilyDescriptor(family.rocksName(), isLookedUp(family) ? lookedUp : plain));
        }
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        DBOptions databaseOptions = databaseOptions(options, mode == Mode.CREATE);
        RocksDB opened = keep(
                mode == Mode.READ
                        ? RocksDB.openReadOnly(databaseOptions, folder.toString(), descriptors, handles)
                        : RocksDB.open(databaseOptions, folder.toString(), descriptors, handles));
        handles.forEach(this::keep);
        Iterator<ColumnFamilyHandle> named = handles.listIterator(1);
        for (Family family : Family.values()) {
            families.put(family, named.next());
            deletedRanges.put(family, new DeletedRanges());
        }
        return opened;
    }

    /** Whether rows are looked up that are mostly not in memory, or not there: records, and what writes with an idempotency key did. */
    private static boolean isLookedUp(Family family) {
        return family == Family.LATEST || family == Family.META;
    }

    private DBOptions databaseOptions(StoreOptions options, boolean create) {
        return keep(new DBOptions())
                .setCreateIfMissing(create)
                .setErrorIfExists(create)
                .setCreateMissingColumnFamilies(create)
                .setSstFileManager(tableFiles)
                .setAtomicFlush(true)
                .setAvoidFlushDuringShutdown(true)
                .setParanoidChecks(true)
                .setDbWriteBufferSize(options.writeBufferBytes())
                .setMaxOpenFiles(options.openFiles())
                .setTableCacheNumshardbits(log2(options.openFiles() / FILES_A_SHARD))
                .setMaxBackgroundJobs(BACKGROUND_JOBS)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(INFO_LOG_BYTES)
                .setKeepLogFileNum(INFO_LOGS)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0);
    }

    /** Rounded down, and 0 for 0. */
    private static int log2(int number) {
        return Integer.numberOfTrailingZeros(Integer.highestOneBit(Math.max(1, number)));
    }

    private ColumnFamilyOptions familyOptions(StoreOptions options, BlockBasedTableConfig tables) {
        return keep(new ColumnFamilyOptions())
                .setWriteBufferSize(options.writeBufferBytes())
                .setMaxWriteBufferNumber(2)
                .setMaxCompactionBytes(MAX_COMPACTION_BYTES)
                // The same on all levels, so that RocksDB can move a new file down without rewriting it.
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setTableFormatConfig(tables);
    }

    private static BlockBasedTableConfig tables(LRUCache cache) {
        return new BlockBasedTableConfig()
                .setBlockCache(cache)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setPinL0FilterAndIndexBlocksInCache(true);
    }

    /**
     * For look-ups of single keys, however many there are: the index and the filter of a table file are in pieces of the
     * size of a block, of which a look-up needs one each. In one piece they are the better part of a megabyte, and with ten
     * million keys the cache holds few of them.
     */
    private static BlockBasedTableConfig lookedUpTables(LRUCache cache, BloomFilter bloom) {
        return tables(cache)
                .setFilterPolicy(bloom)
                .setDataBlockIndexType(DataBlockIndexType.kDataBlockBinaryAndHash)
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setMetadataBlockSize(INDEX_PIECE_BYTES)
                .setPinTopLevelIndexAndFilter(true);
    }

    /** Hands a native object over to {@link #release}, which frees the youngest first. */
    private <T extends RocksObject> T keep(T resource) {
        resources.push(resource);
        return resource;
    }

    private void release() {
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
    }

    /** Frees everything native; changes that were not flushed are lost. */
    @Override
    public void close() {
        if (!closed) {
            synchronized (held) {
                held.forEach(View::close);
                held.clear();
            }
            closed = true;
            release();
        }
    }

    Path folder() {
        return folder;
    }

    @Override
    public byte @Nullable [] get(Family family, byte[] key) {
        return get(family, key, readOptions);
    }

    /** Looks keys up together, which is cheaper. The rows are in the order of the keys, null where there is none. */
    public List<byte @Nullable []> get(Family family, List<byte[]> keys) {
        checkOpen();
        List<byte @Nullable []> rows =
                keys.size() > 1 ? getTogether(family, keys) : Collections.nCopies(keys.size(), null);
        List<byte @Nullable []> checked = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            byte[] row = rows.get(i);
            // Together, RocksDB's Java interface gives null also for a row that it failed to read.
            checked.add(row != null ? row : get(family, keys.get(i)));
        }
        return checked;
    }

    private List<byte @Nullable []> getTogether(Family family, List<byte[]> keys) {
        try {
            return rocks.multiGetAsList(readOptions, Collections.nCopies(keys.size(), family(family)), keys);
        } catch (RocksDBException e) {
            throw failed("read " + folder, e);
        }
    }

    /**
     * What a look-up found.
     *
     * @param row the value, null when there is no such row
     */
    public record Found(byte @Nullable [] row) {}

    /** As {@link #get}, but null where it would have to read a file. */
    @Nullable Found tryGet(Family family, byte[] key) {
        checkOpen();
        try {
            return new Found(rocks.get(family(family), memoryOnly, key));
        } catch (RocksDBException e) {
            if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete) {
                return null;
            }
            throw failed("read " + folder, e);
        }
    }

    private byte @Nullable [] get(Family family, byte[] key, ReadOptions options) {
        checkOpen();
        try {
            return rocks.get(family(family), options, key);
        } catch (RocksDBException e) {
            throw failed("read " + folder, e);
        }
    }

    @Override
    public @Nullable Row lastRow(Family family, byte[] from, byte[] upTo) {
        return lastRow(family, from, upTo, null);
    }

    private @Nullable Row lastRow(Family family, byte[] from, byte[] upTo, @Nullable Snapshot snapshot) {
        checkOpen();
        // The bound, or RocksDB would step back over whatever was deleted before it.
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
            throw failed("read " + folder, e);
        }
    }

    /** The rows from a key on and before another as they are now. For the thread that writes, which must not until it is done with them. */
    public Cursor rows(Family family, byte[] from, byte @Nullable [] before) {
        checkOpen();
        return new Cursor(this, family, scans(family, null), from, before, rocks.getLatestSequenceNumber());
    }

    /** Everything as it is now. */
    public View view() {
        checkOpen();
        return new View();
    }

    /** The same for longer than a call: until {@link #release(View)}, or {@link #close}. */
    public View hold() {
        View view = view();
        synchronized (held) {
            held.add(view);
        }
        return view;
    }

    /** Ends a view that was held. It may have ended with the database. */
    public void release(View view) {
        synchronized (held) {
            if (held.remove(view)) {
                view.close();
            }
        }
    }

    public Batch batch() {
        checkOpen();
        return new Batch();
    }

    /** Makes a batch visible, all of it or nothing; on disk it is only after {@link #flush}. */
    public void write(Batch batch) {
        checkOpen();
        writing.lock();
        try {
            for (Put put : batch.puts) {
                deletedRanges(put.family()).cut(put.key());
            }
            rocks.write(writeOptions, batch.rows);
            recentPuts.add(List.copyOf(batch.puts), rocks.getLatestSequenceNumber());
        } catch (RocksDBException e) {
            throw failed("write " + folder, e);
        } finally {
            writing.unlock();
        }
    }

    /** Puts everything written so far on disk. */
    public void flush() {
        checkOpen();
        try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
            rocks.flush(options, List.copyOf(families.values()));
        } catch (RocksDBException e) {
            throw failed("flush " + folder, e);
        }
    }

    public StoreFigures figures() {
        checkOpen();
        return new StoreFigures(
                sum("rocksdb.size-all-mem-tables"),
                property("rocksdb.block-cache-usage"),
                sum("rocksdb.live-sst-files-size"),
                sum("rocksdb.estimate-pending-compaction-bytes"),
                property("rocksdb.num-running-flushes"),
                property("rocksdb.num-running-compactions"),
                property("rocksdb.is-write-stopped") != 0);
    }

    /** How many bytes the rows of a family take, in files and in memory. */
    public long bytes(Family family) {
        checkOpen();
        try {
            return rocks.getLongProperty(family(family), "rocksdb.live-sst-files-size")
                    + rocks.getLongProperty(family(family), "rocksdb.cur-size-all-mem-tables");
        } catch (RocksDBException e) {
            throw failed("ask RocksDB for the size of " + family, e);
        }
    }

    /** Over all families. */
    private long sum(String property) {
        try {
            return rocks.getAggregatedLongProperty(property);
        } catch (RocksDBException e) {
            throw failed("ask RocksDB for " + property, e);
        }
    }

    /** Of the whole database, which any family tells. */
    private long property(String property) {
        try {
            return rocks.getLongProperty(family(Family.LATEST), property);
        } catch (RocksDBException e) {
            throw failed("ask RocksDB for " + property, e);
        }
    }

    /** Gives back the disk space of a family's deleted rows. */
    public void compact(Family family) {
        checkOpen();
        try {
            rocks.compactRange(family(family));
        } catch (RocksDBException e) {
            throw failed("compact " + folder, e);
        }
    }

    /** Has no compaction begin of files that take more than so many bytes, as it may write as much. */
    public void limitCompactions(long bytes) {
        checkOpen();
        tableFiles.setMaxAllowedSpaceUsage(tableFiles.getTotalSize() + UNREACHABLE_BYTES + Math.max(0, bytes));
    }

    /**
     * Gives back the disk space of deleted rows, some at a time: in each family of those that the table file with most
     * deletions is about. May take long, until {@link #stopReclaiming}.
     */
    public void reclaim() {
        checkOpen();
        List<LiveFileMetaData> files = rocks.getLiveFilesMetaData();
        for (Family family : Family.values()) {
            files.stream()
                    .filter(file -> Arrays.equals(file.columnFamilyName(), family.rocksName()))
                    .filter(file -> file.numDeletions() > 0)
                    .max(Comparator.<LiveFileMetaData>comparingInt(file -> file.level() == 0 ? 1 : 0)
                            .thenComparingLong(LiveFileMetaData::numDeletions))
                    .ifPresent(file -> reclaim(family, file));
        }
    }

    /** A new file goes with its neighbours whatever the range; below, only what is in the range is written anew. */
    private void reclaim(Family family, LiveFileMetaData file) {
        byte[] last = file.level() == 0 ? file.smallestKey() : file.largestKey();
        try {
            rocks.compactRange(family(family), file.smallestKey(), last, reclaiming);
        } catch (RocksDBException e) {
            // There is no space for it yet, or it was stopped. A disk that fails shows where data is written.
        }
    }

    /** Ends {@link #reclaim} soon, for good. */
    public void stopReclaiming() {
        if (!closed) {
            reclaiming.setCanceled(true);
        }
    }

    /** Makes a copy of the flushed state in a new folder, by hard links on the same file system. */
    public void checkpoint(Path target) {
        checkOpen();
        try (Checkpoint checkpoint = Checkpoint.create(rocks)) {
            checkpoint.createCheckpoint(target.toString());
        } catch (RocksDBException e) {
            throw failed("make a checkpoint in " + target, e);
        }
    }

    private ColumnFamilyHandle family(Family family) {
        ColumnFamilyHandle handle = families.get(family);
        if (handle == null) {
            throw new AssertionError(family);
        }
        return handle;
    }

    DeletedRanges deletedRanges(Family family) {
        return Objects.requireNonNull(deletedRanges.get(family));
    }

    /** Adds a range that has no rows, neither at a sequence number nor since. Does without where a write is under way: reads do not wait. */
    void addDeletedRange(Family family, byte[] start, byte @Nullable [] end, long sequence) {
        if (writing.tryLock()) {
            try {
                if (recentPuts.goBackTo(sequence)) {
                    deletedRanges(family).add(start, recentPuts.first(family, start, end, sequence), sequence);
                }
            } finally {
                writing.unlock();
            }
        }
    }

    private Scan.Source scans(Family family, @Nullable Snapshot snapshot) {
        return (from, before, maxPassed) -> new Scan(rocks, folder, family(family), from, before, snapshot, maxPassed);
    }

    private void checkOpen() {
        if (closed) {
            throw new StoreException("the store in " + folder + " is closed");
        }
    }

    static StoreException failed(String what, RocksDBException cause) {
        String message = "cannot " + what + ": " + cause.getMessage();
        return cause.getStatus() != null && cause.getStatus().getCode() == Status.Code.Corruption
                ? new DamagedException(message, cause)
                : new StoreException(message, cause);
    }

    /** Changes that {@link #write} makes at once. One thread. */
    public final class Batch implements AutoCloseable {
        private final WriteBatch rows = new WriteBatch();
        private final List<Put> puts = new ArrayList<>();

        private Batch() {}

        public void put(Family family, byte[] key, byte[] value) {
            try {
                rows.put(family(family), key, value);
                puts.add(new Put(family, key));
            } catch (RocksDBException e) {
                throw failed("write " + folder, e);
            }
        }

        public void delete(Family family, byte[] key) {
            try {
                rows.delete(family(family), key);
            } catch (RocksDBException e) {
                throw failed("write " + folder, e);
            }
        }

        /** Deletes the rows from a key on and before another, however many, at the cost of one. */
        public void delete(Family family, byte[] from, byte[] before) {
            try {
                rows.deleteRange(family(family), from, before);
            } catch (RocksDBException e) {
                throw failed("write " + folder, e);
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
                throw failed("write " + folder, e);
            }
        }

        public long bytes() {
            return rows.getDataSize();
        }

        /** Forgets its changes, so that it can take others. */
        public void reset() {
            rows.clear();
            puts.clear();
        }

        @Override
        public void close() {
            rows.close();
        }
    }

    /** The database at one moment. One thread. */
    public final class View implements RowSource, AutoCloseable {
        private final Snapshot snapshot = rocks.getSnapshot();
        private final ReadOptions options = new ReadOptions().setSnapshot(snapshot);

        private View() {}

        @Override
        public byte @Nullable [] get(Family family, byte[] key) {
            return Database.this.get(family, key, options);
        }

        @Override
        public @Nullable Row lastRow(Family family, byte[] from, byte[] upTo) {
            return Database.this.lastRow(family, from, upTo, snapshot);
        }

        public Cursor rows(Family family) {
            return rows(family, new byte[0], null);
        }

        /** The rows from a key on and before another, null for no end. */
        public Cursor rows(Family family, byte[] from, byte @Nullable [] before) {
            return new Cursor(
                    Database.this, family, scans(family, snapshot), from, before, snapshot.getSequenceNumber());
        }

        @Override
        public void close() {
            options.close();
            rocks.releaseSnapshot(snapshot);
            snapshot.close();
        }
    }
}

package io.trivet.statemachine.storage;

import io.trivet.statemachine.disk.WriteThrottle.Triggers;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.function.Function;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.DataBlockIndexType;
import org.rocksdb.Env;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;

/** RocksDB's options for one {@link Database}. What is not set here has RocksDB's default on purpose. */
final class RocksOptions {
    private static final int BLOOM_BITS_PER_KEY = 10;

    /**
     * Data blocks are evicted first: rows that are read again are in the row cache, and a lookup needs two index blocks
     * per data block.
     */
    private static final double SHARE_OF_CACHE_FOR_INDEXES = 0.8;

    private static final int INDEX_PIECE_BYTES = 4 << 10;

    /**
     * An index has only one in this many keys in full, and the others without the prefix that they share with the previous
     * one. Long keys take a block each, so an index of whole keys would be as large as its table.
     */
    private static final int INDEX_RESTART_INTERVAL = 16;

    /** By default RocksDB caches open files in 64 shards, with at least one file in each whatever the limit. */
    private static final int FILES_PER_SHARD = 8;

    private static final int BACKGROUND_JOBS = 2;
    private static final long INFO_LOG_BYTES = 1 << 20;
    private static final int INFO_LOGS = 3;

    /** Each flush extends the manifest, and each checkpoint copies and replays it. */
    private static final long MANIFEST_BYTES = 128 << 10;

    /** How far a longer manifest may grow before it is rewritten. With RocksDB's 500, it would list merged tables for years. */
    private static final String MANIFEST_GROWTH_PERCENT = "1";

    /** A level normally holds ten times as much as the one above, so a compaction of a file or two stays below this. */
    private static final long MAX_COMPACTION_BYTES = 512L << 20;

    /** A flush writes one blob file, unless the write buffer is larger than this. */
    private static final long BLOB_FILE_BYTES = 64L << 20;

    /**
     * Level-0 tables of the long values are small and hardly overlap, so writes need not slow down at RocksDB's default
     * of 20.
     */
    private static final int MANY_NEW_VALUE_TABLES = 64;

    /** RocksDB's defaults for the number of level-0 tables of a family at which writes slow down, and stop. */
    private static final int SLOW_NEW_TABLES = 20;

    private static final int MAX_NEW_TABLES = 36;

    private final StoreOptions options;
    private final NativeObjects natives;
    private final LRUCache cache;
    private final BloomFilter bloom;
    private final SstFileManager fileManager;

    /** @param natives collects the objects that must be freed after the database */
    RocksOptions(StoreOptions options, NativeObjects natives) throws RocksDBException {
        this.options = options;
        this.natives = natives;
        this.cache = natives.keep(new LRUCache(options.blockCacheBytes(), -1, false, SHARE_OF_CACHE_FOR_INDEXES));
        this.bloom = natives.keep(new BloomFilter(BLOOM_BITS_PER_KEY));
        this.fileManager = natives.keep(new SstFileManager(Env.getDefault()));
    }

    SstFileManager fileManager() {
        return fileManager;
    }

    ColumnFamilyOptions of(Family family) {
        return switch (family) {
            case HISTORY, CHANGES -> family(tables());
            case LATEST, META -> family(lookedUpTables());
            // Compactions move only the references to the values. The GarbageCollector says why RocksDB's own is off.
            case VALUES ->
                family(lookedUpTables())
                        .setLevel0SlowdownWritesTrigger(slowNewTables(family))
                        .setLevel0StopWritesTrigger(maxNewTables(family))
                        .setEnableBlobFiles(true)
                        .setMinBlobSize(0)
                        .setBlobFileSize(BLOB_FILE_BYTES)
                        .setBlobCompressionType(CompressionType.LZ4_COMPRESSION)
                        .setEnableBlobGarbageCollection(false);
        };
    }

    /** The write stall triggers that the families are opened with. */
    static List<Triggers> stallTriggers(Function<Family, ColumnFamilyHandle> handles) {
        return Arrays.stream(Family.values())
                .map(family -> new Triggers(handles.apply(family), slowNewTables(family), maxNewTables(family)))
                .toList();
    }

    private static int slowNewTables(Family family) {
        return family == Family.VALUES ? MANY_NEW_VALUE_TABLES : SLOW_NEW_TABLES;
    }

    private static int maxNewTables(Family family) {
        return family == Family.VALUES ? 2 * MANY_NEW_VALUE_TABLES : MAX_NEW_TABLES;
    }

    DBOptions ofDatabase(boolean create) {
        Properties withoutSetter = new Properties();
        withoutSetter.setProperty("max_manifest_space_amp_pct", MANIFEST_GROWTH_PERCENT);
        return natives.keep(DBOptions.getDBOptionsFromProps(withoutSetter))
                .setCreateIfMissing(create)
                .setErrorIfExists(create)
                .setCreateMissingColumnFamilies(create)
                .setSstFileManager(fileManager)
                // Preallocation would take up to 70 MiB more for a compaction than the CompactionLimit counts.
                .setAllowFAllocate(false)
                .setMaxManifestFileSize(MANIFEST_BYTES)
                .setAtomicFlush(true)
                .setAvoidFlushDuringShutdown(true)
                .setParanoidChecks(true)
                .setDbWriteBufferSize(options.writeBufferBytes())
                .setMaxOpenFiles(options.openFiles())
                .setTableCacheNumshardbits(log2(options.openFiles() / FILES_PER_SHARD))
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

    private ColumnFamilyOptions family(BlockBasedTableConfig tables) {
        // A table's index is in memory, uncompressed, until the table is written. So it must count toward the table's
        // size.
        Properties withoutSetter = new Properties();
        withoutSetter.setProperty("target_file_size_is_upper_bound", "true");
        return natives.keep(ColumnFamilyOptions.getColumnFamilyOptionsFromProps(withoutSetter))
                .setWriteBufferSize(options.writeBufferBytes())
                .setMaxWriteBufferNumber(2)
                .setMaxCompactionBytes(MAX_COMPACTION_BYTES)
                // All levels use the same compression, so that RocksDB can move a new file down without rewriting it.
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setTableFormatConfig(tables);
    }

    private BlockBasedTableConfig tables() {
        return new BlockBasedTableConfig()
                .setBlockCache(cache)
                .setIndexBlockRestartInterval(INDEX_RESTART_INTERVAL)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setPinL0FilterAndIndexBlocksInCache(true);
    }

    /**
     * Table options for point lookups among any number of keys. The index and the filter of a table file are
     * partitioned into block-sized pieces, and a lookup needs one of each. Unpartitioned, they take most of a megabyte,
     * and with ten million keys the cache holds few of them. No pieces are pinned, as those of long keys would not fit
     * into the cache.
     */
    private BlockBasedTableConfig lookedUpTables() {
        return tables().setFilterPolicy(bloom)
                .setDataBlockIndexType(DataBlockIndexType.kDataBlockBinaryAndHash)
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setMetadataBlockSize(INDEX_PIECE_BYTES)
                .setPinL0FilterAndIndexBlocksInCache(false)
                .setPinTopLevelIndexAndFilter(true);
    }
}

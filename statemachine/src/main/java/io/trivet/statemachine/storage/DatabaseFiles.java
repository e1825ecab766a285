package io.trivet.statemachine.storage;

import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.CompactionLimit;
import io.trivet.statemachine.disk.WriteThrottle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.CompactionOptions;
import org.rocksdb.LevelMetaData;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.SstFileMetaData;

/** The disk usage of a {@link Database}, and the compactions that reduce it. Any thread, like the database. */
public final class DatabaseFiles {
    /** A line of the property {@code rocksdb.sstables}: the Java API reports the garbage per blob file nowhere else. */
    private static final Pattern BLOB_FILE = Pattern.compile(
            "^blob_file_number: (\\d+) .*total_blob_bytes: (\\d+) .*garbage_blob_bytes: (\\d+)$", Pattern.MULTILINE);

    /** This many tables in level 0 show that their compaction does not fit on the disk. RocksDB starts one at four. */
    private static final int MERGED_NEW_TABLES = 8;

    private final Database database;
    private final RocksDB rocks;
    private final CompactionLimit limit;
    private final WriteThrottle throttle;
    private final CompactRangeOptions reclaiming;
    private volatile Allowance allowance = new Allowance(Long.MAX_VALUE, 0);

    /** The last result of {@link #immutable}. Guarded by this. */
    private @Nullable Set<Path> listed;

    /**
     * A blob file. Sizes are those on disk, after compression.
     *
     * @param garbageBytes the size of its values that compactions have found to be deleted or rewritten
     */
    record Blobs(long number, long bytes, long garbageBytes) {
        long liveBytes() {
            return bytes - garbageBytes;
        }

        double garbageShare() {
            return (double) garbageBytes / bytes;
        }
    }

    /** The last compaction limit, and the size of the memtables at that time. */
    private record Allowance(long bytes, long memoryBytes) {}

    DatabaseFiles(Database database, RocksDB rocks, CompactionLimit limit, NativeObjects natives) {
        this.database = database;
        this.rocks = rocks;
        this.limit = limit;
        this.throttle = new WriteThrottle(rocks, RocksOptions.stallTriggers(database::family));
        this.reclaiming = natives.keep(
                new CompactRangeOptions().setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized));
    }

    public StoreFigures figures() {
        return new StoreFigures(
                sum("rocksdb.size-all-mem-tables"),
                property("rocksdb.block-cache-usage"),
                sum("rocksdb.live-sst-files-size") + blobBytes(),
                sum("rocksdb.estimate-pending-compaction-bytes"),
                property("rocksdb.num-running-flushes"),
                property("rocksdb.num-running-compactions"),
                property("rocksdb.is-write-stopped") != 0);
    }

    /** How many bytes the rows of a family take, in table files and in memory. */
    public long bytes(Family family) {
        return tableBytes(family) + property(family, "rocksdb.cur-size-all-mem-tables");
    }

    long tableBytes(Family family) {
        return property(family, "rocksdb.live-sst-files-size");
    }

    /** About how many bytes of a family's tables hold a range of rows, deleted ones included. */
    public long tableBytes(Family family, byte[] from, byte[] before) {
        database.checkOpen();
        try (Slice start = new Slice(from);
                Slice end = new Slice(before)) {
            List<Range> range = List.of(new Range(start, end));
            return rocks.getApproximateSizes(database.family(family), range, SizeApproximationFlag.INCLUDE_FILES)[0];
        }
    }

    /** The size of a family's tables in level 0. The rows that they replace still take space in the other levels. */
    long newTableBytes(Family family) {
        return levels(family).getFirst().size();
    }

    long blobBytes() {
        return property(Family.VALUES, "rocksdb.live-blob-file-size");
    }

    /** A number that changes whenever a flush or a compaction changes the files of a family. */
    long version(Family family) {
        return property(family, "rocksdb.current-super-version-number");
    }

    /** A family's tables, by level. Level 0 has the newest first, and the other levels are in key order. */
    List<LevelMetaData> levels(Family family) {
        return ask("its tables", () -> rocks.getColumnFamilyMetaData(database.family(family)))
                .levels();
    }

    List<Blobs> blobFiles() {
        String files =
                ask("its blob files", () -> rocks.getProperty(database.family(Family.VALUES), "rocksdb.sstables"));
        return BLOB_FILE
                .matcher(files)
                .results()
                .map(line -> new Blobs(
                        Long.parseLong(line.group(1)), Long.parseLong(line.group(2)), Long.parseLong(line.group(3))))
                .toList();
    }

    /** The table files and blob files that the database consists of now. One that is still being written is not among them. */
    public synchronized List<Path> immutable() {
        List<Path> files = ask("its files", () -> rocks.getLiveFiles(false)).files.stream()
                .map(name -> Path.of(database.directory().toString(), name))
                .filter(ImmutableFiles::isImmutable)
                .toList();
        listed = new HashSet<>(files);
        return files;
    }

    /**
     * Whether a listed file is still live. A dropped file never returns, so one new listing covers all files that a
     * merge has replaced.
     */
    private synchronized boolean isStillLive(Path file) {
        return (listed == null || listed.contains(file)) && immutable().contains(file);
    }

    /**
     * Verifies one of the {@link #immutable} files, bypassing the page cache. Does nothing if a compaction has replaced
     * it.
     *
     * @throws CorruptException when it is corrupt or missing
     */
    public void scrub(Path file) {
        try {
            ImmutableFiles.scrub(file);
        } catch (StoreException e) {
            boolean isMissing = Files.notExists(file); // check first: RocksDB unlists a file, then deletes it
            if (isStillLive(file)) {
                throw isMissing ? new CorruptException("the store lacks its file " + file.getFileName(), e) : e;
            }
        }
    }

    /** The sequence number of the last write. */
    long sequence() {
        database.checkOpen();
        return rocks.getLatestSequenceNumber();
    }

    /** Whether an open view predates a write. If so, no compaction can remove what that write has deleted. */
    boolean hasViewBefore(long sequence) {
        long oldest = property("rocksdb.oldest-snapshot-sequence");
        return oldest != 0 && oldest < sequence;
    }

    boolean isFlushing() {
        return sum("rocksdb.num-immutable-mem-table") > 0;
    }

    /**
     * How many more bytes may be written before files are deleted, besides the memtables. Negative if those do not fit.
     */
    long spareBytes() {
        Allowance last = allowance;
        return last.bytes() - Math.max(0, sum("rocksdb.size-all-mem-tables") - last.memoryBytes());
    }

    /** Sums a property over all families. */
    private long sum(String property) {
        return ask(property, () -> rocks.getAggregatedLongProperty(property));
    }

    /** Reads a property of the whole database, which any family reports. */
    private long property(String property) {
        return property(Family.LATEST, property);
    }

    private long property(Family family, String property) {
        return ask(property, () -> rocks.getLongProperty(database.family(family), property));
    }

    private interface Question<T> {
        T ask() throws RocksDBException;
    }

    private <T> T ask(String what, Question<T> question) {
        database.checkOpen();
        try {
            return question.ask();
        } catch (RocksDBException e) {
            throw Database.failed("ask RocksDB for " + what, e);
        }
    }

    /** Reclaims the disk space of a family's deleted rows. */
    public void compact(Family family) {
        database.checkOpen();
        try {
            rocks.compactRange(database.family(family));
        } catch (RocksDBException e) {
            throw Database.failed("compact " + database.directory(), e);
        }
    }

    /**
     * Limits the total that compactions may write until the next call. Each compaction is charged the size of its
     * input. When space is short, the files that they replace are kept until that call. One thread at a time.
     *
     * @param bytes measures the free space, minus what a flush needs
     */
    public void limitCompactions(LongSupplier bytes) {
        long inMemory = sum("rocksdb.size-all-mem-tables");
        allowance = new Allowance(ask("a limit", () -> limit.renew(rocks, bytes)), inMemory);
    }

    /** Deletes the files that {@link #limitCompactions} has kept. Called by the thread that closes the database. */
    void deleteReplaced() {
        try {
            limit.deleteDeferred(rocks);
        } catch (RocksDBException e) {
            // RocksDB deletes them when it is opened again.
        }
    }

    /** The write throttle, which is valid until the database is closed. */
    public WriteThrottle throttle() {
        database.checkOpen();
        return throttle;
    }

    /**
     * Reclaims some disk space of deleted and replaced rows: in each family, it compacts a new table, or the key range of the
     * one with the most deletions. May take long; {@link #stopReclaiming} cancels it.
     */
    public void reclaim() {
        database.checkOpen();
        List<LiveFileMetaData> files = rocks.getLiveFilesMetaData();
        for (Family family : Family.values()) {
            boolean replacesRows = family == Family.LATEST || family == Family.META;
            files.stream()
                    .filter(file -> Arrays.equals(file.columnFamilyName(), family.rocksName()))
                    .filter(file -> file.numDeletions() > 0 || (file.level() == 0 && replacesRows))
                    .max(Comparator.<LiveFileMetaData>comparingInt(file -> file.level() == 0 ? 1 : 0)
                            .thenComparingLong(LiveFileMetaData::numDeletions))
                    .ifPresent(file -> reclaim(family, file));
            mergeNewTables(family);
        }
    }

    /**
     * Merges the newest tables with each other, for when there is no space to compact them with the older ones. Each
     * flush adds a table, which every read has to check.
     */
    private void mergeNewTables(Family family) {
        List<SstFileMetaData> newest = new ArrayList<>();
        long spare = spareBytes();
        for (SstFileMetaData file : levels(family).get(0).files()) {
            spare -= file.size();
            if (spare < 0 || file.beingCompacted()) {
                break;
            }
            newest.add(file);
        }
        if (newest.size() >= MERGED_NEW_TABLES) {
            merge(family, newest, 0);
        }
    }

    /**
     * The uncompressed size of the index of each table of a family, by {@link SstFileMetaData#fileName}. May read from every
     * table. Empty if that has failed.
     */
    Map<String, Long> indexBytes(Family family) {
        try {
            return rocks.getPropertiesOfAllTables(database.family(family)).entrySet().stream()
                    .collect(Collectors.toMap(
                            table -> "/" + Path.of(table.getKey()).getFileName(),
                            table -> table.getValue().getIndexSize()));
        } catch (RocksDBException e) {
            if (Database.failed("read the tables of " + database.directory(), e)
                    instanceof CorruptException corruption) {
                throw corruption;
            }
            return Map.of(); // a failing disk is detected when data is written
        }
    }

    /** Merges adjacent tables of a level into one. Returns whether it succeeded. */
    boolean merge(Family family, List<SstFileMetaData> tables, int level) {
        List<String> names = tables.stream().map(SstFileMetaData::fileName).toList();
        try (CompactionOptions options = new CompactionOptions()) {
            rocks.compactFiles(options, database.family(family), names, level, -1, null);
            return true;
        } catch (RocksDBException e) {
            if (Database.failed("merge tables of " + database.directory(), e) instanceof CorruptException corruption) {
                throw corruption;
            }
            // Another compaction has taken the files or the space. A failing disk is detected when data is written.
            return false;
        }
    }

    /**
     * Compacts a file. In level 0 it is compacted with its neighbours whatever the range; in lower levels only the
     * range is rewritten.
     */
    private void reclaim(Family family, LiveFileMetaData file) {
        tryCompact(family, file.smallestKey(), file.level() == 0 ? file.smallestKey() : file.largestKey());
    }

    /**
     * Flushes, and compacts the references to the long values. Then RocksDB knows the garbage of each blob file, and
     * deletes those that hold only garbage. Returns whether it succeeded.
     */
    boolean compactValues() {
        database.checkOpen();
        return tryCompact(Family.VALUES, null, null);
    }

    private boolean tryCompact(Family family, byte @Nullable [] first, byte @Nullable [] last) {
        try {
            rocks.compactRange(database.family(family), first, last, reclaiming);
            return true;
        } catch (RocksDBException e) {
            return false; // no space yet, or canceled; a failing disk is detected when data is written
        }
    }

    /** Cancels {@link #reclaim} and {@link #compactValues}, including all later calls. */
    public void stopReclaiming() {
        if (!database.isClosed()) {
            reclaiming.setCanceled(true);
        }
    }
}

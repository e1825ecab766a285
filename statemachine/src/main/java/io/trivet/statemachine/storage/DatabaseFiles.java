package io.trivet.statemachine.storage;

import io.trivet.statemachine.command.DamagedException;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.CompactionLimit;
import io.trivet.statemachine.disk.WriteThrottle;
import io.trivet.statemachine.storage.Database.Family;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.CompactionOptions;
import org.rocksdb.LevelMetaData;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

/** What the files of a {@link Database} take, and the compactions that make them take less. Any thread, as the database. */
public final class DatabaseFiles {
    /** A line of the property {@code rocksdb.sstables}: the Java API tells the garbage of single blob files nowhere else. */
    private static final Pattern BLOB_FILE = Pattern.compile(
            "^blob_file_number: (\\d+) .*total_blob_bytes: (\\d+) .*garbage_blob_bytes: (\\d+)$", Pattern.MULTILINE);

    /** So many new tables show that their compaction does not fit. RocksDB begins one at four. */
    private static final int MERGED_NEW_TABLES = 8;

    private final Database database;
    private final RocksDB rocks;
    private final CompactionLimit limit;
    private final WriteThrottle throttle;
    private final CompactRangeOptions reclaiming;
    private volatile Allowance allowance = new Allowance(Long.MAX_VALUE, 0);

    /** What {@link #immutable} has returned last. Guarded by this. */
    private @Nullable Set<Path> listed;

    /**
     * A blob file. Sizes are those on disk, after compression.
     *
     * @param garbageBytes of the values in it that compactions have found to be deleted or rewritten
     */
    record Blobs(long number, long bytes, long garbageBytes) {
        long liveBytes() {
            return bytes - garbageBytes;
        }

        double garbageShare() {
            return (double) garbageBytes / bytes;
        }
    }

    /** The last limit, and what was in memory then. */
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

    long blobBytes() {
        return property(Family.VALUES, "rocksdb.live-blob-file-size");
    }

    /** A number that changes whenever a flush or a compaction changes the files of a family. */
    long version(Family family) {
        return property(family, "rocksdb.current-super-version-number");
    }

    /** A family's tables. Level 0 has the newest first, and the others are in the order of their keys. */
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
                .map(name -> Path.of(database.folder().toString(), name))
                .filter(ImmutableFiles::isOne)
                .toList();
        listed = new HashSet<>(files);
        return files;
    }

    /** Whether a file that was listed is still needed. None comes back, so one new list serves all files that a merge has replaced. */
    private synchronized boolean isStillLive(Path file) {
        return (listed == null || listed.contains(file)) && immutable().contains(file);
    }

    /**
     * Reads one of these files from the disk. Does nothing if a compaction has replaced it.
     *
     * @throws DamagedException when it is damaged or missing
     */
    public void scrub(Path file) {
        try {
            ImmutableFiles.scrub(file);
        } catch (StoreException e) {
            boolean isMissing = Files.notExists(file); // first: RocksDB deletes a file after it has left the list
            if (isStillLive(file)) {
                throw isMissing ? new DamagedException("the store lacks its file " + file.getFileName(), e) : e;
            }
        }
    }

    /** The number of the last write. */
    long sequence() {
        database.checkOpen();
        return rocks.getLatestSequenceNumber();
    }

    /** Whether a view is open that does not have a write. No compaction removes what that has deleted. */
    boolean hasViewBefore(long sequence) {
        long oldest = property("rocksdb.oldest-snapshot-sequence");
        return oldest != 0 && oldest < sequence;
    }

    boolean isFlushing() {
        return sum("rocksdb.num-immutable-mem-table") > 0;
    }

    /** How many more bytes may be written before files are deleted, beside what is in memory. Negative if that does not fit. */
    long spareBytes() {
        Allowance last = allowance;
        return last.bytes() - Math.max(0, sum("rocksdb.size-all-mem-tables") - last.memoryBytes());
    }

    /** Over all families. */
    private long sum(String property) {
        return ask(property, () -> rocks.getAggregatedLongProperty(property));
    }

    /** Of the whole database, which any family tells. */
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

    /** Gives back the disk space of a family's deleted rows. */
    public void compact(Family family) {
        database.checkOpen();
        try {
            rocks.compactRange(database.family(family));
        } catch (RocksDBException e) {
            throw Database.failed("compact " + database.folder(), e);
        }
    }

    /**
     * Limits what compactions may write in all until the next call. Each counts as much as its input. With little space, the files that
     * they replace stay until then. One thread at a time.
     *
     * @param bytes measures the space, beside what a flush needs
     */
    public void limitCompactions(LongSupplier bytes) {
        long inMemory = sum("rocksdb.size-all-mem-tables");
        allowance = new Allowance(ask("a limit", () -> limit.renew(rocks, bytes)), inMemory);
    }

    /** Deletes the files that {@link #limitCompactions} has kept. For the thread that closes the database. */
    void deleteReplaced() {
        try {
            limit.deleteDeferred(rocks);
        } catch (RocksDBException e) {
            // RocksDB deletes them when it is opened again.
        }
    }

    /** Valid until the database is closed. */
    public WriteThrottle throttle() {
        database.checkOpen();
        return throttle;
    }

    /**
     * Gives back the disk space of deleted rows, some at a time: in each family of those that the table file with most
     * deletions is about. May take long, until {@link #stopReclaiming}.
     */
    public void reclaim() {
        database.checkOpen();
        List<LiveFileMetaData> files = rocks.getLiveFilesMetaData();
        for (Family family : Family.values()) {
            files.stream()
                    .filter(file -> Arrays.equals(file.columnFamilyName(), family.rocksName()))
                    .filter(file -> file.numDeletions() > 0)
                    .max(Comparator.<LiveFileMetaData>comparingInt(file -> file.level() == 0 ? 1 : 0)
                            .thenComparingLong(LiveFileMetaData::numDeletions))
                    .ifPresent(file -> reclaim(family, file));
            mergeNewTables(family);
        }
    }

    /**
     * Each flush adds a table, which each read has to look at. If there is no space to compact them with the older tables, the newest are
     * merged with each other.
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

    /** Replaces neighbours in a level with one table. Returns whether it has done that. */
    boolean merge(Family family, List<SstFileMetaData> tables, int level) {
        List<String> names = tables.stream().map(SstFileMetaData::fileName).toList();
        try (CompactionOptions options = new CompactionOptions()) {
            rocks.compactFiles(options, database.family(family), names, level, -1, null);
            return true;
        } catch (RocksDBException e) {
            if (Database.failed("merge tables of " + database.folder(), e) instanceof DamagedException damage) {
                throw damage;
            }
            // Another compaction has taken the files, or the space. A disk that fails shows where data is written.
            return false;
        }
    }

    /** A new file goes with its neighbours whatever the range; below, only what is in the range is written anew. */
    private void reclaim(Family family, LiveFileMetaData file) {
        tryCompact(family, file.smallestKey(), file.level() == 0 ? file.smallestKey() : file.largestKey());
    }

    /**
     * Flushes, and compacts the references to the long values. Then RocksDB knows the garbage of each blob file, and deletes those that
     * have nothing else. Returns whether it has done that.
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
            return false; // There is no space for it yet, or it was stopped. A disk that fails shows where data is
            // written.
        }
    }

    /** Ends {@link #reclaim} and {@link #compactValues} soon, for good. */
    public void stopReclaiming() {
        if (!database.isClosed()) {
            reclaiming.setCanceled(true);
        }
    }
}

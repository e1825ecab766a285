package io.trivet.server.raft.storage;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig.Limits;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.directory.DownloadDirectory;
import io.trivet.server.directory.Inodes;
import io.trivet.server.raft.peer.LoadingProgress;
import io.trivet.server.raft.peer.Room;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.storage.GarbageCollector.Urgency;
import io.trivet.statemachine.storage.StoreFigures;
import io.trivet.statemachine.storage.Surplus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether this node has space for more data. Some of the disk has to stay free, because it takes space to free space:
 * deleted records stay until their revisions are compacted, new files are written before the old ones are deleted, and
 * the last snapshot keeps these until there is a newer one. Space is bytes and inodes. Thread-safe.
 *
 * <p>History, garbage and the log can be reclaimed, so they only use up the {@link Room}, and writes wait. There is a
 * {@link #shortage} only if the node would be beyond its limits without them, or if reclaiming has stalled.
 *
 * <p>They also leave room for a copy of the store, without which this node could not catch up by a snapshot. If current data alone
 * takes that room, they do not give way for it.
 */
public final class StorageSpace implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StorageSpace.class);

    /** Hysteresis: a shortage is over only once 1/MARGIN of the limit is spare, so that it does not flap. */
    private static final int MARGIN = 16;

    /** A snapshot is taken at the latest when it would free 1/PART_OF_FREE of the free space. */
    private static final int PART_OF_FREE = 4;

    /** A smaller history is not compacted: that would free hardly any space, and fail watches that want to resume. */
    private static final long MIN_HISTORY_BYTES = 8 << 20;

    /** A byte that is written takes space in the log, in the store and in the store's reserve. */
    private static final int DISK_PER_BYTE = 4;

    /** Small writes leave 1/PART_OF_RESERVE of the reserve free. */
    private static final int PART_OF_RESERVE = 4;

    /** The log is cut in files of this size. */
    private static final long LOG_FILE_BYTES = 8 << 20;

    /** Even memtables without rows have a size, which is below this. */
    private static final long EMPTY_MEMORY_BYTES = 64 << 10;

    /** While space is tight, garbage is reclaimed at the latest when it is 1/PART_OF_STORE of the store. */
    private static final int PART_OF_STORE = 32;

    /** Less garbage than this is reclaimed only if writes wait. */
    private static final long MIN_GARBAGE_BYTES = 1 << 20;

    /** The interval between checks. A disk that is filled as fast as it writes must not be full before the next one. */
    private static final Duration INTERVAL = Duration.ofMillis(200);

    /** The interval while so much space is free that no disk could fill it in that time. */
    private static final Duration LONG_INTERVAL = Duration.ofSeconds(1);

    private static final long MAX_IN_LONG_INTERVAL = 8L << 30;

    /** How many notes of the history a check may read on average, only to find again that no copy fits. */
    private static final int NOTES_PER_CHECK = 2_000;

    private static final Duration RECLAIM_INTERVAL = Duration.ofSeconds(1);

    /**
     * The pause between two steps of garbage collection or merging, so that they leave the disk to others most of the
     * time.
     */
    private static final Duration COLLECT_PAUSE = Duration.ofMillis(20);

    private final Scheduler scheduler;
    private final Limits limits;
    private final Store store;
    private final Path snapshots;
    private final LogDisk disk;
    private final InodeMonitor inodes;
    private final ReclaimProgress progress;
    private final TimerThread timer;
    private final TimerThread reclaimer;
    private volatile String shortage = "";
    private volatile Room room = Room.UNKNOWN;
    private volatile boolean tight;
    private volatile boolean isUrgent;
    private volatile long storeBytes;
    private volatile long reserve;
    private volatile long lastFreeBytes;
    private volatile long mergedTables;
    /** The least size of the store since it is full, with what it has yet to flush. Used only by {@link #check}. */
    private long sizeWhenFull = Long.MAX_VALUE;

    private long checks; // used only by check
    private long nextCheckOfCopy; // used only by check
    private long mergedSoFar; // used only by the reclaimer
    private long flushed; // used only by the reclaimer
    private boolean closed; // guarded by this

    /**
     * Knows of no shortage before the first {@link #check}.
     *
     * @param snapshots the directory of the snapshots
     */
    public StorageSpace(
            Scheduler scheduler, Limits limits, Store store, Path snapshots, LogDisk disk, InodeMonitor inodes) {
        this.scheduler = scheduler;
        this.limits = limits;
        this.store = store;
        this.snapshots = snapshots;
        this.disk = disk;
        this.inodes = inodes;
        this.progress = new ReclaimProgress(scheduler.nanoTime());
        this.timer = scheduler.timer("trivet-space");
        this.reclaimer = scheduler.timer("trivet-reclaim");
    }

    /** Checks the disk and the store now, and periodically until closed. */
    void monitor() {
        timer.repeat(check(), this::checkUnlessClosed);
    }

    private synchronized Duration checkUnlessClosed() {
        return closed ? INTERVAL : check();
    }

    /**
     * Starts to reclaim the store's space, more aggressively the less is free.
     *
     * @param onCorruption receives any corruption that is found meanwhile
     */
    public void startReclaiming(Consumer<CorruptException> onCorruption) {
        repeat(
                () -> {
                    reclaim();
                    return false;
                },
                onCorruption);
        repeat(this::collectGarbage, onCorruption);
        repeat(this::mergeTables, onCorruption);
    }

    /** @param step returns whether there may be more to do */
    private void repeat(BooleanSupplier step, Consumer<CorruptException> onCorruption) {
        reclaimer.repeat(RECLAIM_INTERVAL, () -> {
            try {
                return step.getAsBoolean() ? COLLECT_PAUSE : tight && shortage.isEmpty() ? INTERVAL : RECLAIM_INTERVAL;
            } catch (CorruptException e) {
                onCorruption.accept(e);
                return RECLAIM_INTERVAL;
            }
        });
    }

    private boolean mergeTables() {
        int merged = store.mergeTables();
        mergedSoFar += merged;
        if (merged == 0) {
            mergedTables = mergedSoFar;
        }
        return merged > 0;
    }

    /** How many small table files were merged since the start. A series of merges counts once it is complete. */
    public long mergedTables() {
        return mergedTables;
    }

    void stopReclaiming() {
        reclaimer.close();
    }

    /** The thread on which space is freed. That may take long. */
    public TimerThread reclaimer() {
        return reclaimer;
    }

    /** Why there is no space for more data, and what to do about it; empty when there is. */
    public String shortage() {
        return shortage;
    }

    /** How much more data this node could take at the last check. */
    public Room room() {
        return room;
    }

    /** Whether this node is beyond its limits, so that writes are refused or wait. */
    public boolean isUsedUp() {
        return !shortage.isEmpty() || room.isUsedUp();
    }

    /** The size of the store's files at the last check. */
    public long storeBytes() {
        return storeBytes;
    }

    /** Whether there is no space for more data, or soon will be none. */
    public boolean isTight() {
        return tight;
    }

    /** Whether compaction would free space. */
    public boolean compactionFreesSpace() {
        return store.isHistoryLargerThan(keptHistoryBytes());
    }

    private long keptHistoryBytes() {
        return Math.min(MIN_HISTORY_BYTES, limits.maxStoreBytes() / MARGIN);
    }

    /** How much of the disk this node may still use. */
    public long freeBytes() {
        return disk.freeBytes();
    }

    /** {@link #freeBytes} at the last check, less what the store had yet to flush. Never waits for the disk. */
    public long lastFreeBytes() {
        return lastFreeBytes;
    }

    /** How much has to stay free beside a store of some size. */
    private static long reserveBeside(long storeBytes, Limits limits, LogDisk disk) {
        return SpaceLimits.of(limits, disk).reserveBeside(storeBytes);
    }

    /** Checks the disk and the store, and returns the delay until the next check. One thread at a time. */
    public Duration check() {
        checks++;
        Inodes files = inodes.refresh();
        StoreFigures figures = store.figures();
        long uncounted = store.idempotencyBytes(); // these keys have their own limits, and no client can delete them
        SpaceLimits bounds = SpaceLimits.of(limits, disk).except(uncounted);
        long taken = figures.tableBytes();
        storeBytes = taken;
        long kept = bounds.reserveBeside(taken);
        store.limitCompactions(() -> forCompactions(figures, kept));
        long free = freeBytes();
        long max = bounds.maxStore();
        boolean wasShort = !shortage.isEmpty();
        String exceeded = exceededLimit(taken - uncounted, free, kept, wasShort);
        long unflushed = unflushedBytes(figures);
        boolean isBelowReserves = bounds.isDiskTight(taken, free);
        boolean mayBeCrowded = isBelowReserves || bounds.crowdOutCopy(disk.totalBytes() - free, free);
        long own = mayBeCrowded ? Math.max(taken, disk.ownBytes()) : taken; // spares a look at each file
        long space = spaceForStore(own, taken, free, kept);
        boolean isCrowded = bounds.crowdOutCopy(own, free);
        boolean isNear = isBelowReserves || isCrowded || taken > bounds.largestWithHistory(space);
        Outlook outlook = isNear ? store.surplus(surplus -> outlook(surplus, bounds, space, kept)) : Outlook.AMPLE;
        boolean isDiskTight = isBelowReserves || (isCrowded && outlook.fitsCopy());
        boolean isFull = !exceeded.isEmpty() && !outlook.mayFit();
        sizeWhenFull = isFull ? Math.min(sizeWhenFull, taken + unflushed) : Long.MAX_VALUE;
        long goal = !isFull ? outlook.goal() : erasesHistory(outlook, taken + unflushed) ? Room.ALL_HISTORY : 0;
        Room most = room(bounds, taken + unflushed, free - unflushed, space, goal);
        Room wanted = outlook.fitsCopy()
                ? room(bounds.withRoomForCopy(space), taken + unflushed, free - unflushed, space, goal)
                : most;
        boolean hasStalled = progress.hasStalled(wanted.largeBytes(), scheduler.nanoTime());
        room = hasStalled ? most : wanted;
        boolean refuses = wasShort || isFull || hasStalled;
        String found = refuses && !exceeded.isEmpty() ? exceeded : inodeShortage(files, wasShort);

        boolean isUsedUp = !found.isEmpty() || room.isUsedUp();
        tight = isUsedUp || isDiskTight || taken + unflushed > max - max / MARGIN;
        long worthReclaiming = Math.min(taken / PART_OF_STORE, isDiskTight ? kept / MARGIN : max);
        isUrgent = isUsedUp
                || (tight && outlook.garbageBytes() + unflushed > Math.max(MIN_GARBAGE_BYTES, worthReclaiming));
        reserve = kept;
        lastFreeBytes = Math.max(0, free - figures.flushBytes());
        shortage = found;
        if (!wasShort && !found.isEmpty()) {
            LOG.warn("this node has no space for more data: {}", found);
        } else if (wasShort && found.isEmpty()) {
            LOG.info("this node has space for more data again");
        }
        store.throttleWrites(found.isEmpty() && free >= kept);
        return Math.min(free - kept, max - taken) > MAX_IN_LONG_INTERVAL ? LONG_INTERVAL : INTERVAL;
    }

    /**
     * Whether a full store is to keep no history. The history that it has stays, unless its space would end the shortage, or
     * deletions go on adding to it: they have to be compacted at once, and so has all before them.
     */
    private boolean erasesHistory(Outlook outlook, long size) {
        return room.compactionGoal() == Room.ALL_HISTORY
                || outlook.fitsWithoutHistory()
                || !compactionFreesSpace()
                || size - sizeWhenFull > keptHistoryBytes();
    }

    /** Which limit on bytes this node is beyond, and what to do about it; empty if none. */
    private String exceededLimit(long taken, long free, long kept, boolean withMargin) {
        long max = limits.maxStoreBytes();
        long needed = withMargin ? kept + kept / MARGIN : kept;
        if (free < needed) {
            return "its disk has " + mebibytes(free) + " left, and " + mebibytes(needed)
                    + " must stay free (limits.min_free_disk); delete keys or other files, or make the disk larger";
        } else if (taken > max - (withMargin ? max / MARGIN : 0)) {
            return "its store takes " + mebibytes(taken) + " of " + mebibytes(max)
                    + " (limits.max_store); delete keys, or raise the limit";
        }
        return "";
    }

    private static String inodeShortage(Inodes files, boolean withMargin) {
        long needed = files.reserve() + (withMargin ? files.reserve() / MARGIN : 0);
        return files.free() < needed
                ? "its disk has " + files.free() + " inodes left, and " + needed + " must stay free; delete other files"
                : "";
    }

    /**
     * What the store and its reserve could take of the disk, if the log were cut and all replaced files deleted. What is not
     * {@linkplain #worthASnapshot worth a snapshot} stays.
     */
    private long spaceForStore(long own, long taken, long free, long kept) {
        long reclaimable = Math.max(own - LOG_FILE_BYTES - kept / MARGIN, taken);
        return reclaimable + Math.max(free, freeBytes()); // files may have been deleted meanwhile
    }

    /**
     * @param mayFit whether reclaiming may bring the store within the limits
     * @param fitsWithoutHistory whether it may end a shortage if even the newest history goes
     * @param fitsCopy whether it leaves room for a copy of the store
     * @param goal see {@link Room#compactionGoal}
     */
    private record Outlook(long garbageBytes, boolean mayFit, boolean fitsWithoutHistory, boolean fitsCopy, long goal) {
        static final Outlook AMPLE = new Outlook(0, true, true, true, 0);
    }

    private Outlook outlook(Surplus surplus, SpaceLimits bounds, long space, long kept) {
        long history = keptHistoryBytes();
        long withCopy = bounds.withRoomForCopy(space).largestWithHistory(space);
        boolean fitsCopy = fitsCopy(surplus, withCopy);
        boolean mayFit = surplus.mayShrinkTo(bounds.largestStore(space), history);
        return new Outlook(
                surplus.garbageBytes(),
                mayFit,
                mayFit || surplus.mayShrinkTo(bounds.largestStore(space - kept / MARGIN), 0),
                fitsCopy,
                surplus.compactionFor(fitsCopy ? withCopy : bounds.largestWithHistory(space), history));
    }

    /** To find that no copy fits takes a look at the whole history, and may stay true for good. So that answer is reused. */
    private boolean fitsCopy(Surplus surplus, long largestBytes) {
        if (checks < nextCheckOfCopy) {
            return false;
        } else if (surplus.willShrinkTo(largestBytes, keptHistoryBytes())) {
            return true;
        }
        nextCheckOfCopy = checks + surplus.notesRead() / NOTES_PER_CHECK;
        return false;
    }

    /** Takes the sizes as they will be after a flush. Small writes do not wait for the log or replaced files. */
    private static Room room(SpaceLimits bounds, long taken, long free, long space, long goal) {
        long kept = bounds.reserveBeside(taken);
        long largest = bounds.largestStore(space);
        return new Room(
                Math.min(bounds.maxStore() - taken, Math.floorDiv(free - kept, DISK_PER_BYTE)),
                Math.min(largest - taken + largest / MARGIN, (free - kept / PART_OF_RESERVE) / DISK_PER_BYTE),
                goal);
    }

    private static long unflushedBytes(StoreFigures figures) {
        return Math.max(0, figures.memoryTableBytes() - EMPTY_MEMORY_BYTES);
    }

    /**
     * The space that compactions may use. The rest is for a flush and for the log. Only compactions free space, so they
     * always get a share.
     */
    private long forCompactions(StoreFigures figures, long kept) {
        long spare = freeBytes() - figures.flushBytes();
        return canMakeFiles() ? Math.max(spare - kept / 8, spare / 2) : 0;
    }

    /**
     * Why the rest of a leader's snapshot does not fit, and what to do about it; empty when it fits. It has to leave
     * enough space that it causes no {@link #shortage}, and that the node can load it.
     *
     * @param files how many files are missing
     */
    public String downloadShortage(LoadingProgress loading, int files) {
        return downloadShortage(loading, files, store.figures().tableBytes(), limits, disk, inodes.last());
    }

    /** Like {@link #downloadShortage(LoadingProgress, int)}, for a node whose store is not open. */
    public static String downloadShortage(
            LoadingProgress loading, int files, long storeBytes, Limits limits, LogDisk disk, Inodes counted) {
        long bytes = loading.totalBytes() - loading.loadedBytes();
        long free = disk.freeBytes();
        long kept = Math.max(
                reserveBeside(Math.max(storeBytes, loading.totalBytes()), limits, disk), DownloadDirectory.START_BYTES);
        long needed = kept + kept / MARGIN;
        if (free - bytes < needed) {
            return "the leader's snapshot needs " + mebibytes(bytes + (1 << 20) - 1) + " more, but its disk has "
                    + mebibytes(free)
                    + " left, and " + mebibytes(needed)
                    + " must stay free (limits.min_free_disk); delete other files, or make the disk larger";
        } else if (counted.free() - files < counted.reserve()) {
            return "the leader's snapshot needs " + files + " more inodes, but its disk has " + counted.free()
                    + " left, and " + counted.reserve() + " must stay free; delete other files";
        }
        return "";
    }

    /**
     * Why a repaired node would soon have a {@link #shortage}, and what to do about it; empty when it would not. Its new store shares the
     * files of its snapshot, and grows by about as much as its log has after that.
     */
    public static String repairShortage(Path directory, long snapshotBytes, long logBytes, Limits limits) {
        LogDisk disk = new LogDisk.OfDirectory(directory);
        long free = disk.freeBytes();
        long kept = reserveBeside(snapshotBytes + logBytes, limits, disk);
        return free - logBytes >= kept
                ? ""
                : "its new store needs " + mebibytes(logBytes) + ", but its disk has " + mebibytes(free) + " left, and "
                        + mebibytes(kept)
                        + " must stay free (limits.min_free_disk); delete other files, or make the disk larger";
    }

    /**
     * Whether there are inodes for a flush, a compaction or a snapshot. Without them the attempt would halt the node.
     */
    private boolean canMakeFiles() {
        return !inodes.last().areExhausted();
    }

    private static String mebibytes(long bytes) {
        return (bytes >> 20) + " MiB";
    }

    /** Whether what is in memory fits on the disk. If it did not, the attempt would halt the node. */
    public boolean canFlush() {
        return canMakeFiles() && freeBytes() > store.figures().flushBytes();
    }

    /** Reclaims the space of deleted rows while that is urgent. One thread at a time, which it may block for long. */
    private void reclaim() {
        long changes = store.revision() + store.compactedRevision();
        if (isUrgent && (changes != flushed || unflushedBytes(store.figures()) > 0) && canFlush()) {
            store.flush();
            flushed = changes;
        }
        if (isUrgent && canFlush() && mayRewrite()) { // a compaction flushes first
            store.reclaim();
        }
    }

    /**
     * Reclaims some space of deleted large values. Returns whether there may be more. Runs on the reclaimer's thread.
     */
    private boolean collectGarbage() {
        Urgency urgency = isUrgent ? Urgency.HIGHEST : tight ? Urgency.HIGH : Urgency.NORMAL;
        return (urgency == Urgency.NORMAL || mayRewrite()) && store.collectGarbage(urgency);
    }

    /**
     * Whether files may be rewritten now. With little space, the next step would need what the last one frees only with
     * the next snapshot.
     */
    private boolean mayRewrite() {
        return canMakeFiles() && supersededBytes() <= worthASnapshot();
    }

    private long worthASnapshot() {
        return Math.min(reserve / MARGIN, freeBytes() / PART_OF_FREE);
    }

    /**
     * Whether to take a snapshot early, as it would free a good part of what is missing: log, and files that only the
     * last snapshot has.
     *
     * @param logBytes how long the log is
     */
    public boolean needsSnapshot(long logBytes) {
        return tight && logBytes + supersededBytes() > worthASnapshot() && canFlush();
    }

    /**
     * The size of the files that only snapshots still have. Snapshots share files with the store, by hard links, until
     * the store has replaced them. A download does not count.
     */
    private long supersededBytes() {
        Path download = DataFiles.download(snapshots);
        try (Stream<Path> files = Files.walk(snapshots)) {
            return files.filter(file -> !file.startsWith(download) && Files.isRegularFile(file))
                    .mapToLong(StorageSpace::bytesOfOnlyLink)
                    .sum();
        } catch (IOException | UncheckedIOException e) {
            return 0; // a file was deleted meanwhile; the next check finds it gone
        }
    }

    private static long bytesOfOnlyLink(Path file) {
        try {
            return (int) Files.getAttribute(file, "unix:nlink") == 1 ? Files.size(file) : 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for a running check, so that the store can be closed next. */
    @Override
    public synchronized void close() {
        closed = true;
        timer.close();
        reclaimer.close();
    }
}

package io.trivet.server.raft.storage;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig.Limits;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.directory.DownloadDirectory;
import io.trivet.server.directory.Inodes;
import io.trivet.server.raft.peer.LoadingProgress;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.storage.GarbageCollector.Urgency;
import io.trivet.statemachine.storage.StoreFigures;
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
 */
public final class StorageSpace implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StorageSpace.class);

    /** The configured minimum of free space is capped at 1/PART_OF_DISK of the disk. */
    private static final int PART_OF_DISK = 4;

    /**
     * Caps the reserve for compactions. One may rewrite all of a small store, but hardly more than 700 MiB of a large
     * one.
     */
    private static final long MAX_FOR_COMPACTION = 1L << 30;

    /** Hysteresis: a shortage is over only once 1/MARGIN of the limit is spare, so that it does not flap. */
    private static final int MARGIN = 16;

    /** A snapshot is taken at the latest when it would free 1/PART_OF_FREE of the free space. */
    private static final int PART_OF_FREE = 4;

    /** A smaller history is not compacted: that would free hardly any space, and fail watches that want to resume. */
    private static final long MIN_HISTORY_BYTES = 8 << 20;

    /** The interval between checks. A disk that is filled as fast as it writes must not be full before the next one. */
    private static final Duration INTERVAL = Duration.ofMillis(200);

    /** The interval while so much space is free that no disk could fill it in that time. */
    private static final Duration LONG_INTERVAL = Duration.ofSeconds(1);

    private static final long MAX_IN_LONG_INTERVAL = 8L << 30;

    private static final Duration RECLAIM_INTERVAL = Duration.ofSeconds(1);

    /**
     * The pause between two steps of garbage collection or merging, so that they leave the disk to others most of the
     * time.
     */
    private static final Duration COLLECT_PAUSE = Duration.ofMillis(20);

    private final Limits limits;
    private final Store store;
    private final Path snapshots;
    private final LogDisk disk;
    private final InodeMonitor inodes;
    private final TimerThread timer;
    private final TimerThread reclaimer;
    private volatile String shortage = "";
    private volatile boolean tight;
    private volatile long storeBytes;
    private volatile long reserve;
    private volatile long lastFreeBytes;
    private volatile long mergedTables;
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
        this.limits = limits;
        this.store = store;
        this.snapshots = snapshots;
        this.disk = disk;
        this.inodes = inodes;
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
                return step.getAsBoolean() ? COLLECT_PAUSE : RECLAIM_INTERVAL;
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
        return store.isHistoryLargerThan(Math.min(MIN_HISTORY_BYTES, limits.maxStoreBytes() / MARGIN));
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
        long configured = Math.min(limits.minFreeDiskBytes(), disk.totalBytes() / PART_OF_DISK);
        return Math.max(configured, Math.min(storeBytes + storeBytes / 2, MAX_FOR_COMPACTION));
    }

    /** Checks the disk and the store, and returns the delay until the next check. One thread at a time. */
    public Duration check() {
        Inodes files = inodes.refresh();
        StoreFigures figures = store.figures();
        long taken = figures.tableBytes();
        storeBytes = taken;
        long kept = reserveBeside(taken, limits, disk);
        store.limitCompactions(() -> forCompactions(figures, kept));
        long free = freeBytes();
        long max = limits.maxStoreBytes();
        boolean wasShort = !shortage.isEmpty();
        long needed = wasShort ? kept + kept / MARGIN : kept;
        long neededInodes = files.reserve() + (wasShort ? files.reserve() / MARGIN : 0);
        String found = "";
        if (free < needed) {
            found = "its disk has " + mebibytes(free) + " left, and " + mebibytes(needed)
                    + " must stay free (limits.min_free_disk); delete keys or other files, or make the disk larger";
        } else if (files.free() < neededInodes) {
            found = "its disk has " + files.free() + " inodes left, and " + neededInodes
                    + " must stay free; delete other files";
        } else if (taken > max - (wasShort ? max / MARGIN : 0)) {
            found = "its store takes " + mebibytes(taken) + " of " + mebibytes(max)
                    + " (limits.max_store); delete keys, or raise the limit";
        }
        tight = !found.isEmpty() || free < kept + kept / 4 || taken > max - max / MARGIN;
        reserve = kept;
        lastFreeBytes = Math.max(0, free - figures.flushBytes());
        shortage = found;
        if (!wasShort && !found.isEmpty()) {
            LOG.warn("this node has no space for more data: {}", found);
        } else if (wasShort && found.isEmpty()) {
            LOG.info("this node has space for more data again");
        }
        store.throttleWrites(found.isEmpty());
        boolean isAmple = Math.min(free - needed, max - taken) > MAX_IN_LONG_INTERVAL;
        return isAmple ? LONG_INTERVAL : INTERVAL;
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

    /** During a shortage, reclaims the space of deleted rows. One thread at a time, which it may block for long. */
    private void reclaim() {
        StoreFigures figures = store.figures();
        long changes = store.revision() + store.compactedRevision();
        boolean mayBeFull = figures.tableBytes() + figures.memoryTableBytes() > limits.maxStoreBytes();
        if ((mayBeFull || !shortage.isEmpty()) && changes != flushed && canFlush()) {
            store.flush();
            flushed = changes;
        }
        if (!shortage.isEmpty() && canFlush() && mayRewrite()) { // a compaction flushes first
            store.reclaim();
        }
    }

    /**
     * Reclaims some space of deleted large values. Returns whether there may be more. Runs on the reclaimer's thread.
     */
    private boolean collectGarbage() {
        Urgency urgency = !shortage.isEmpty() ? Urgency.HIGHEST : tight ? Urgency.HIGH : Urgency.NORMAL;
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

package io.trivet.statemachine.storage;

import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.DatabaseFiles.Blobs;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reclaims the disk space of deleted {@link LongValues}. RocksDB stores them in blob files, and deletes a file once all
 * its values are deleted or rewritten. So this class works in steps:
 *
 * <ol>
 *   <li>When enough was deleted, it compacts the references to the values. Only then does RocksDB know the garbage of
 *       each file.
 *   <li>It chooses the file with the largest share of garbage, if that is large enough; or a small file, if there are many.
 *   <li>It rewrites the live values of that file under the same keys. The next step 1 deletes the file.
 * </ol>
 *
 * <p>No step changes the content of the store, so replicas need not agree on them, and a crash loses only work. RocksDB's own collector
 * rewrites the oldest files whatever their garbage: it would write old values again and again, the more the larger the store is.
 *
 * <p>One thread at a time, concurrently with the apply thread.
 */
public final class GarbageCollector {
    /** Step 1 runs only once this fraction (1/n) of the blob files may have become garbage. */
    private static final int PART_UNCOUNTED = 16;

    /** Step 1 also requires the possible garbage to be this many times what its compaction writes. */
    private static final int GARBAGE_PER_REFERENCE = 4;

    /** Each flush creates a file. It is small if its values take less than this fraction (1/n) of the write buffer. */
    private static final int SMALL_PART = 8;

    private static final int MAX_SMALL_FILES = 32;

    /** A step writes this fraction (1/n) of the write buffer, so that it never makes writes wait for a flush. */
    private static final int STEP_PART = 8;

    /** The size of one batch of rewritten values. The apply thread may block while it is written. */
    private static final int BATCH_BYTES = 256 << 10;

    /** How urgently disk space is needed. */
    public enum Urgency {
        /**
         * Files stay below twice the size of their live values, and at most 1.2 bytes are rewritten per deleted byte.
         */
        NORMAL(0.45),

        /** The disk is nearly full. */
        HIGH(0.1),

        /** The disk is full. Collecting a smaller share of garbage would not change that. */
        HIGHEST(0.02);

        private final double garbageShare;

        Urgency(double garbageShare) {
            this.garbageShare = garbageShare;
        }
    }

    private final Database database;
    private final DatabaseFiles files;
    private final long writeBufferBytes;

    /** The files that were chosen, which stay until the next step 1. */
    private final Set<Long> chosen = new HashSet<>();

    /** The keys of the chosen files that are still to be rewritten. */
    private final Deque<byte[]> keys = new ArrayDeque<>();

    /** The uncompressed length of the values in each short file, by file number. */
    private final Map<Long, Long> lengths = new HashMap<>();

    /** The size of the files that were chosen since step 1. */
    private long chosenBytes;

    /** The size of the live values in those files, which exist twice until the next step 1. */
    private final AtomicLong copiedBytes = new AtomicLong();

    /** {@link Database#deletedValueBytes} at step 1; negative before the first, as an earlier process may have deleted values. */
    private volatile long countedBytes = -1;

    /** The state in which step 2 last found nothing. */
    private @Nullable Look lastEmptyLook;

    /** The deletions that step 1 has to count, while it waits for the views that predate them. */
    private @Nullable Due due;

    private record Due(long deletedBytes, long sequence) {}

    private record Look(long version, Urgency urgency) {}

    public GarbageCollector(Database database, StoreOptions options) {
        this.database = database;
        this.files = database.files();
        this.writeBufferBytes = options.writeBufferBytes();
    }

    /**
     * Runs the next step, which may take seconds. Returns whether there may be another one.
     *
     * @throws CorruptException when a blob file is corrupt
     */
    public boolean step(Urgency urgency) {
        if (files.blobBytes() == 0 || files.spareBytes() <= 0) {
            return false;
        } else if (!keys.isEmpty()) {
            rewriteSome();
            return true;
        } else if (due != null) {
            return count();
        }
        long deleted = database.deletedValueBytes() - countedBytes;
        boolean hasCopies = chosenBytes > 0;
        if (countedBytes < 0
                || deleted + chosenBytes >= worthCounting()
                || (hasCopies && urgency != Urgency.NORMAL)
                || (urgency == Urgency.HIGHEST && deleted > files.tableBytes(Family.VALUES) * GARBAGE_PER_REFERENCE)) {
            return count();
        } else if (choose(urgency)) {
            return true;
        }
        // If nothing is being deleted, no later count would remove the copies.
        return (deleted == 0 ? hasCopies : urgency == Urgency.HIGHEST) && count();
    }

    /** At most how many bytes of the blob files the steps could free, if that were most urgent. Any thread. */
    long garbageBytes() {
        long uncounted = database.deletedValueBytes() - Math.max(0, countedBytes) + copiedBytes.get();
        long counted = files.blobFiles().stream()
                .filter(file -> file.garbageShare() >= Urgency.HIGHEST.garbageShare)
                .mapToLong(Blobs::garbageBytes)
                .sum();
        return Math.min(counted + uncounted, files.blobBytes());
    }

    private long worthCounting() {
        long byFiles =
                Math.max(files.blobBytes() / PART_UNCOUNTED, files.tableBytes(Family.VALUES) * GARBAGE_PER_REFERENCE);
        return Math.max(writeBufferBytes, byFiles);
    }

    private boolean count() {
        Due now = due != null ? due : new Due(database.deletedValueBytes(), files.sequence());
        due = now;
        if (files.hasViewBefore(now.sequence()) || !files.compactValues()) {
            return false;
        }
        due = null;
        countedBytes = now.deletedBytes();
        chosenBytes = 0;
        copiedBytes.set(0);
        return true;
    }

    /** Runs step 2. Returns whether it has found a file, or has to look again. */
    private boolean choose(Urgency urgency) {
        Look look = new Look(files.version(Family.VALUES), urgency);
        if (look.equals(lastEmptyLook)) {
            return false;
        }
        List<Blobs> all = files.blobFiles();
        Set<Long> numbers = all.stream().map(Blobs::number).collect(Collectors.toSet());
        chosen.retainAll(numbers);
        lengths.keySet().retainAll(numbers);
        List<Blobs> candidates =
                all.stream().filter(file -> !chosen.contains(file.number())).toList();
        List<Blobs> best = best(candidates, urgency);
        long liveBytes = best.stream().mapToLong(Blobs::liveBytes).sum();
        if (best.isEmpty()) {
            boolean hasMeasured = measureSome(candidates);
            lastEmptyLook = hasMeasured ? null : look;
            return hasMeasured;
        } else if (liveBytes > files.spareBytes()) {
            return false;
        }
        copiedBytes.addAndGet(liveBytes);
        best.forEach(this::begin);
        // The size of small files alone might never trigger the step 1 that deletes them.
        chosenBytes += best.size() > 1 ? worthCounting() : best.get(0).bytes();
        return true;
    }

    private List<Blobs> best(List<Blobs> candidates, Urgency urgency) {
        List<Blobs> small =
                candidates.stream().filter(this::isSmall).limit(MAX_SMALL_FILES).toList();
        return candidates.stream()
                .filter(file -> file.garbageShare() >= urgency.garbageShare)
                .max(Comparator.comparingDouble(Blobs::garbageShare))
                .map(List::of)
                .orElse(small.size() == MAX_SMALL_FILES ? small : List.of());
    }

    /**
     * Measures the uncompressed length of some short files. A full file may be short through compression, and merging
     * such files would produce as many again.
     */
    private boolean measureSome(List<Blobs> candidates) {
        List<Blobs> shortFiles = candidates.stream()
                .filter(file -> file.liveBytes() < writeBufferBytes / SMALL_PART)
                .toList();
        if (shortFiles.size() < MAX_SMALL_FILES) {
            return false;
        }
        List<Blobs> next = shortFiles.stream()
                .filter(file -> !lengths.containsKey(file.number()))
                .limit(MAX_SMALL_FILES)
                .toList();
        next.forEach(file -> lengths.put(file.number(), read(file, key -> {})));
        return !next.isEmpty();
    }

    private boolean isSmall(Blobs file) {
        Long length = lengths.get(file.number());
        return length != null && (1 - file.garbageShare()) * length * SMALL_PART < writeBufferBytes;
    }

    private void begin(Blobs blobs) {
        chosen.add(blobs.number());
        read(blobs, keys::add);
    }

    /** See {@link BlobFile#read}. */
    private long read(Blobs blobs, Consumer<byte[]> eachKey) {
        Path file = BlobFile.in(database.directory(), blobs.number());
        try {
            return BlobFile.read(file, eachKey);
        } catch (NoSuchFileException e) {
            return 0; // its last value was deleted meanwhile
        } catch (IOException e) {
            throw new StoreException("cannot read " + file + ": " + Disk.reason(e), e);
        }
    }

    private void rewriteSome() {
        long left = Math.max(1, writeBufferBytes / STEP_PART);
        while (left > 0 && !keys.isEmpty() && !files.isFlushing()) {
            left -= rewriteBatch(Math.min(left, BATCH_BYTES));
        }
    }

    /** Rewrites one batch of live values, and returns how many bytes it has read. */
    private long rewriteBatch(long bytes) {
        long deletedBefore = database.deletedValueBytes();
        List<byte[]> live = new ArrayList<>();
        try (Batch batch = database.batch()) {
            while (!keys.isEmpty() && (live.isEmpty() || batch.bytes() < bytes)) {
                byte[] key = keys.remove();
                byte[] value = database.get(Family.VALUES, key);
                if (value != null) {
                    batch.put(Family.VALUES, key, value);
                    live.add(key);
                }
            }
            if (!database.rewrite(batch, deletedBefore)) {
                keys.addAll(live);
            }
            return batch.bytes();
        }
    }
}

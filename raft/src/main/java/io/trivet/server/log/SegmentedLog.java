package io.trivet.server.log;

import io.trivet.statemachine.disk.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log of records with consecutive indexes. They are in files of about 8 MiB, or larger if a single write is, which
 * are written from beginning to end. Nothing is changed in place except what a crash has torn: a new record replaces
 * the one with the same index and all records after that, and markers say where the log begins. The oldest files are
 * deleted once nothing in them is needed any more.
 *
 * <p>When a call returns, what it has written is on disk, synced. If a crash has torn a write, that is dropped when the
 * log is opened. With any other corruption the log does not open ({@link SegmentRecovery} tells the two apart).
 *
 * <p>Written by one thread at a time, read by any.
 */
public final class SegmentedLog implements RecordSource, Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentedLog.class);
    private static final int SEGMENT_BYTES = 8 << 20;

    // The log's own markers, which are records without data:
    /** The log starts again at this index. */
    static final int RESTART = 0;
    /** Everything before this index is discarded, and its files may be gone. */
    static final int DISCARDED = -1;

    private final Path directory;
    /** All appends pass through this buffer. It is direct, or the JDK would copy each write once more. */
    private final ByteBuffer appendBuffer = ByteBuffer.allocateDirect(512 << 10);

    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private final List<LogSegment> segments = new ArrayList<>();
    private final RecordPositions positions = new RecordPositions();

    /** The index from which the log must be complete. */
    private long begin = 1;

    /** Whether a write has failed. It may have left a part of itself, which only {@link #open} removes. */
    private boolean hasFailed;

    private SegmentedLog(Path directory) {
        this.directory = directory;
    }

    /** Receives the records that are in a log when it is opened, also those that others have replaced since. */
    public interface Visitor {
        /**
         * Called for each record, in the order in which they were written.
         *
         * @param data valid only during the call
         */
        void found(long index, int kind, ByteBuffer data);
    }

    /** Whether a directory contains a log. */
    public static boolean exists(Path directory) throws IOException {
        return Disk.exists(directory) && Disk.list(directory).stream().anyMatch(SegmentFiles::isSegment);
    }

    /**
     * Opens a log for reading and writing, and creates it if there is none.
     *
     * @param directory must exist
     * @throws IOException when it cannot be read or written, or is corrupt
     */
    public static SegmentedLog open(Path directory, Visitor visitor) throws IOException {
        List<Path> files = SegmentFiles.of(directory);
        SegmentedLog log = new SegmentedLog(directory);
        try {
            log.load(files, visitor, true);
            log.requireBeginning();
            if (log.segments.isEmpty()) {
                log.addSegment(1);
            } else {
                for (Path file : files) {
                    if (SegmentFiles.number(file) < log.segments.get(0).number()) {
                        Files.delete(file);
                    }
                }
                Disk.sync(directory); // the newest file may have been created just before a crash, and its name not
                // synced
            }
            return log;
        } catch (IOException | RuntimeException e) {
            log.close();
            throw e;
        }
    }

    /**
     * Opens an existing log for reading only, and changes nothing.
     *
     * @throws IOException when it cannot be read, or is corrupt
     */
    public static SegmentedLog forReading(Path directory) throws IOException {
        SegmentedLog log = forReading(directory, SegmentFiles.of(directory));
        try {
            log.requireBeginning();
            return log;
        } catch (IOException e) {
            log.close();
            throw e;
        }
    }

    /** Opens some files of a log for reading. The log may begin in other files. */
    static SegmentedLog forReading(Path directory, List<Path> files) throws IOException {
        SegmentedLog log = new SegmentedLog(directory);
        try {
            log.load(files, (index, kind, data) -> {}, false);
            return log;
        } catch (IOException | RuntimeException e) {
            log.close();
            throw e;
        }
    }

    private void load(List<Path> all, Visitor visitor, boolean writable) throws IOException {
        List<Path> files = consecutive(all);
        ByteBuffer bytes = ByteBuffer.allocateDirect(largest(files));
        for (Path file : files) {
            LogSegment segment = LogSegment.open(file, SegmentFiles.number(file), writable);
            segments.add(segment);
            SegmentRecovery recovery = segment.recover(bytes, (header, location, data) -> {
                if (header.kind() > 0) {
                    requireNoGap(file, header.index());
                    visitor.found(header.index(), header.kind(), data);
                }
                add(header.index(), header.kind(), location);
            });
            boolean isLast = segments.size() == files.size();
            if (!recovery.isClean()) {
                if (!isLast || !recovery.isTorn()) {
                    throw segment.corrupt(recovery.end());
                }
                if (writable) {
                    LOG.warn(
                            "{} ends with a write that a crash has torn; it was never acknowledged and is dropped",
                            file);
                }
            }
            if (isLast && writable) {
                segment.rewrite(bytes);
            }
        }
    }

    private void requireBeginning() throws IOException {
        if (positions.first() != begin
                || (!segments.isEmpty() && begin == 1 && segments.get(0).number() > 1)) {
            throw new CorruptLogException(directory + " lacks a file: what is there begins at index "
                    + positions.first() + ", the log at " + begin);
        }
    }

    private void requireNoGap(Path file, long index) throws IOException {
        if (!positions.isEmpty() && index > positions.last() + 1) {
            throw new CorruptLogException(
                    file + " goes on at index " + index + ", but the log before it ends at " + positions.last());
        }
    }

    /**
     * The newest files, back to the first gap. The files before the gap were deleted, and a crash has brought them
     * back.
     */
    private static List<Path> consecutive(List<Path> files) {
        int first = Math.max(0, files.size() - 1);
        while (first > 0 && SegmentFiles.number(files.get(first - 1)) == SegmentFiles.number(files.get(first)) - 1) {
            first--;
        }
        return files.subList(first, files.size());
    }

    private static int largest(List<Path> files) throws IOException {
        long largest = 0;
        for (Path file : files) {
            largest = Math.max(largest, Files.size(file));
        }
        return Math.toIntExact(largest);
    }

    /**
     * Registers a record that was written now, or before the log was opened. It replaces the records from its index on.
     */
    private void add(long index, int kind, long location) {
        if (kind == RESTART) {
            positions.restart(index);
            begin = index;
        } else if (kind == DISCARDED) {
            if (positions.has(index)) { // otherwise it was gone already, and another marker will follow this one
                positions.cutBefore(index);
            }
            begin = index;
        } else if (kind > 0) {
            if (positions.isEmpty() || index < positions.first()) {
                positions.restart(index);
            }
            positions.cutAfter(index - 1);
            positions.add(location);
        }
    }

    private LogSegment newest() {
        return segments.get(segments.size() - 1);
    }

    /** The number of the newest file that has records; 0 when none has. */
    int newestWritten() {
        return segments.stream()
                .filter(segment -> segment.end() > 0)
                .mapToInt(LogSegment::number)
                .max()
                .orElse(0);
    }

    private void addSegment(int number) throws IOException {
        LogSegment segment = LogSegment.create(directory.resolve(SegmentFiles.name(number)), number);
        Disk.sync(directory);
        lock.writeLock().lock();
        try {
            segments.add(segment);
        } finally {
            lock.writeLock().unlock();
        }
    }

    private static LogRecord marker(int kind, long index) {
        return new LogRecord(index, kind, new byte[0]);
    }

    /** The first index in the log; if it is empty, the index of the next record. */
    public long firstIndex() {
        lock.readLock().lock();
        try {
            return positions.first();
        } finally {
            lock.readLock().unlock();
        }
    }

    /** The last index in the log; if it is empty, one less than the first. */
    public long lastIndex() {
        lock.readLock().lock();
        try {
            return positions.last();
        } finally {
            lock.readLock().unlock();
        }
    }

    /** How many bytes the records from an index on take in the files, including the records that they have replaced. */
    public long bytesFrom(long index) {
        lock.readLock().lock();
        try {
            if (positions.isEmpty() || index > positions.last()) {
                return 0;
            }
            long location = positions.get(Math.max(index, positions.first()));
            long bytes = -Header.position(location);
            for (LogSegment segment : segments) {
                bytes += segment.number() < Header.file(location) ? 0 : segment.end();
            }
            return bytes;
        } finally {
            lock.readLock().unlock();
        }
    }

    /**
     * The data of a record; null when the log does not have it.
     *
     * @throws IOException when it cannot be read, or is corrupt
     */
    @Override
    public byte @Nullable [] read(long index) throws IOException {
        lock.readLock().lock();
        try {
            if (!positions.has(index)) {
                return null;
            }
            long location = positions.get(index);
            return segments.get(Header.file(location) - segments.get(0).number())
                    .read(Header.position(location));
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Like {@link RecordSource#read}. No record is replaced during the read. */
    @Override
    public List<byte[]> read(long from, int maxBytes) throws IOException {
        lock.readLock().lock();
        try {
            return RecordSource.super.read(from, maxBytes);
        } finally {
            lock.readLock().unlock();
        }
    }

    /** The log's files, each with the total size of its records. */
    public Map<Path, Integer> files() {
        return segments().stream().collect(Collectors.toMap(LogSegment::path, LogSegment::end));
    }

    private List<LogSegment> segments() {
        lock.readLock().lock();
        try {
            return List.copyOf(segments);
        } finally {
            lock.readLock().unlock();
        }
    }

    /**
     * Reads one of its {@link #files} from the disk, while records are appended. Does nothing if the log has deleted it.
     *
     * @throws CorruptLogException when it is corrupt or missing
     */
    public void scrub(Path file) throws IOException {
        List<LogSegment> all = segments();
        for (int i = 0; i < all.size(); i++) {
            try {
                if (all.get(i).path().equals(file)) {
                    all.get(i).scrub(i < all.size() - 1);
                }
            } catch (NoSuchFileException e) {
                if (segments().contains(all.get(i))) {
                    throw new CorruptLogException(file + " is missing");
                }
            }
        }
    }

    /**
     * Appends records with consecutive indexes, which are on disk when this returns. If the log already has the first
     * one's index, that record and all after it are replaced.
     *
     * @throws IOException when they cannot be written; only after the log is opened again is it certain what it
     *     contains
     * @throws IllegalArgumentException when the log would have a gap
     */
    public void append(List<LogRecord> records) throws IOException {
        long expected = records.get(0).index();
        if (expected < positions.first() || expected > positions.last() + 1) {
            throw new IllegalArgumentException("index " + expected + " does not continue a log of " + positions.first()
                    + " to " + positions.last());
        }
        for (LogRecord record : records) {
            if (record.index() != expected++ || record.kind() <= 0) {
                throw new IllegalArgumentException("index " + record.index() + ", kind " + record.kind());
            }
        }
        write(records);
    }

    private void write(List<LogRecord> records) throws IOException {
        if (hasFailed) {
            throw new IOException("a write to " + directory + " has failed before");
        }
        hasFailed = true;
        int bytes = 0;
        for (LogRecord record : records) {
            bytes = Math.addExact(bytes, Header.recordBytes(record.data().length));
        }
        if (newest().end() > 0 && newest().end() + (long) bytes > SEGMENT_BYTES) {
            addSegment(newest().number() + 1);
        }
        LogSegment segment = newest();
        int position = segment.end();
        segment.append(records, bytes, appendBuffer);
        lock.writeLock().lock();
        try {
            for (LogRecord record : records) {
                add(record.index(), record.kind(), Header.location(segment.number(), position));
                position += Header.recordBytes(record.data().length);
            }
        } finally {
            lock.writeLock().unlock();
        }
        hasFailed = false;
    }

    /**
     * Discards everything after an index. The records reappear if the log is reopened before something else was
     * appended there.
     */
    public void truncateSuffix(long lastKept) {
        lock.writeLock().lock();
        try {
            if (lastKept < positions.last()) {
                positions.cutAfter(Math.max(lastKept, positions.first() - 1));
            }
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Discards everything before an index. If the log does not reach that index, it continues from there. */
    public void truncatePrefix(long firstKept) throws IOException {
        if (firstKept > positions.last() && firstKept != positions.first()) {
            restart(firstKept);
        } else if (firstKept > positions.first()) {
            write(List.of(marker(DISCARDED, firstKept)));
            deleteUnused();
        }
    }

    /** Discards everything; the next record has this index. */
    public void restart(long index) throws IOException {
        write(List.of(marker(RESTART, index)));
        deleteUnused();
    }

    private void deleteUnused() throws IOException {
        int needed = positions.isEmpty() ? newest().number() : Header.file(positions.get(positions.first()));
        while (segments.get(0).number() < needed) {
            LogSegment oldest = segments.get(0);
            lock.writeLock().lock();
            try {
                segments.remove(0);
                oldest.close();
            } finally {
                lock.writeLock().unlock();
            }
            Files.delete(oldest.path());
        }
        Disk.sync(directory);
    }

    @Override
    public void close() throws IOException {
        lock.writeLock().lock();
        try {
            for (LogSegment segment : segments) {
                segment.close();
            }
        } finally {
            lock.writeLock().unlock();
        }
    }
}

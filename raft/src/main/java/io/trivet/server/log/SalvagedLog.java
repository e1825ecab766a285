package io.trivet.server.log;

import io.trivet.statemachine.disk.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What can still be read of a log that may be corrupt. Changes no file. Thread-safe.
 *
 * <p>The corrupt bytes may have held any records, including some that replaced earlier ones. So the record before the
 * next complete one counts as missing, and those before it are only a part of the log as it once was.
 */
public final class SalvagedLog implements RecordSource, Closeable {
    private static final long MISSING = -1;

    /** Bounds the memory for missing records. After a longer gap, the records before it are discarded. */
    private static final int MAX_MISSING = 4 << 20;

    private final Map<Integer, LogSegment> segments = new HashMap<>();
    private final RecordPositions positions = new RecordPositions();

    /** Whether no complete record has followed the last corruption. */
    private boolean isAfterCorruption;

    private SalvagedLog() {}

    /** @param directory need not exist */
    public static SalvagedLog open(Path directory) throws IOException {
        SalvagedLog log = new SalvagedLog();
        List<Path> files = Disk.exists(directory) ? SegmentFiles.all(directory) : List.of();
        try {
            for (Path file : files) {
                log.load(file, log.segments.size() == files.size() - 1);
            }
        } catch (IOException | RuntimeException e) {
            log.close();
            throw e;
        }
        log.isAfterCorruption |= files.isEmpty();
        return log;
    }

    private void load(Path file, boolean isLast) throws IOException {
        int number = SegmentFiles.number(file);
        isAfterCorruption |= !segments.containsKey(number - 1) && number > 1;
        LogSegment segment = LogSegment.open(file, number, false);
        segments.put(number, segment);
        try {
            SegmentRecovery records =
                    segment.recover(ByteBuffer.allocate(Math.toIntExact(Files.size(file))), this::add);
            while (records != null && !records.isClean() && !(isLast && records.isTorn())) {
                isAfterCorruption = true;
                records = records.skipCorruption(this::add);
            }
        } catch (IOException e) {
            if (!Disk.isUnreadable(e)) {
                throw e;
            }
            isAfterCorruption = true;
        }
    }

    private void add(Header header, long location, ByteBuffer data) {
        long index = header.index();
        if (header.kind() == SegmentedLog.RESTART) {
            positions.restart(index);
            isAfterCorruption = false;
        } else if (header.kind() > 0) {
            long kept = isAfterCorruption ? index - 2 : index - 1;
            if (positions.isEmpty() || kept < positions.first() || index - positions.last() > MAX_MISSING) {
                positions.restart(index);
            } else if (kept < positions.last()) {
                positions.cutAfter(kept);
            }
            while (positions.last() < index - 1) {
                positions.add(MISSING);
            }
            positions.add(location);
            isAfterCorruption = false;
        }
    }

    /** Whether the log is known to end at its {@link #lastIndex}: there is no corruption after that record. */
    public boolean hasEnd() {
        return !isAfterCorruption;
    }

    /** The index of the last complete record; if there is none, one less than the next record's index. */
    public long lastIndex() {
        return positions.last();
    }

    @Override
    public byte @Nullable [] read(long index) throws IOException {
        long location = positions.has(index) ? positions.get(index) : MISSING;
        LogSegment segment = location == MISSING ? null : segments.get(Header.file(location));
        return segment == null ? null : segment.read(Header.position(location));
    }

    @Override
    public void close() throws IOException {
        for (LogSegment segment : segments.values()) {
            segment.close();
        }
    }
}

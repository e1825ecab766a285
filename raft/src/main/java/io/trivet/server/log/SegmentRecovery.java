package io.trivet.server.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the records of a file, where they end, and what follows them.
 *
 * <p>Everything before a record was already on disk when it was written, except for records of the same write. So a
 * crash can only tear the last write; anything else that is wrong is corruption.
 */
final class SegmentRecovery {
    private static final int SECTOR = 512;

    /** Receives each record, in the order in which they were written. */
    interface Visitor {
        void found(Header header, long location, ByteBuffer data) throws IOException;
    }

    private final int file;
    private final ByteBuffer bytes;
    private int end;

    /**
     * @param bytes the whole file, from 0 to the limit
     * @param start the position of the first record
     */
    SegmentRecovery(int file, ByteBuffer bytes, int start, Visitor visitor) throws IOException {
        this.end = start;
        this.file = file;
        this.bytes = bytes;
        for (Header header; (header = record(end)) != null; end += Header.recordBytes(header.length())) {
            visitor.found(header, Header.location(file, end), data(header, end));
        }
    }

    /** The position after the last record. */
    int end() {
        return end;
    }

    /** Whether only zeros follow the last record. A new file may be empty. */
    boolean isClean() {
        return bytes.limit() == 0 || (end < bytes.limit() && isZero(bytes, end, bytes.limit()));
    }

    /**
     * Whether what follows the last record can be left by a torn write. A disk writes a sector completely or not at
     * all. So one of the sectors of the bad record must still contain only the zeros that were there before. Corruption
     * does not leave such a sector, unless the data had a sector of zeros. And nothing may have been written later.
     */
    boolean isTorn() {
        return hasUnwrittenSector() && !wasFollowed();
    }

    private boolean hasUnwrittenSector() {
        Header header = Header.read(bytes, end, Header.location(file, end));
        long limit = (long) end + Header.BYTES + (header == null ? 0 : header.length());
        if (limit >= bytes.limit()) {
            return false; // the file was longer before anything was written there
        }
        int to;
        for (int from = end; from < limit; from = to) {
            to = (int) Math.min(limit, (from / SECTOR + 1L) * SECTOR);
            if (isZero(bytes, from, to)) {
                return true;
            }
        }
        return false;
    }

    private boolean wasFollowed() {
        for (int at = end + Integer.BYTES; at <= bytes.limit() - Header.BYTES; at += Integer.BYTES) {
            Header header = bytes.getInt(at) == 0 ? null : record(at);
            if (header != null && header.batch() > end) {
                return true;
            }
        }
        return false;
    }

    /**
     * Resumes at the next complete record after the corruption.
     *
     * @return null when there is none
     */
    @Nullable SegmentRecovery skipCorruption(Visitor visitor) throws IOException {
        for (int at = end + Integer.BYTES; at <= bytes.limit() - Header.BYTES; at += Integer.BYTES) {
            if (bytes.getInt(at) != 0 && record(at) != null) {
                return new SegmentRecovery(file, bytes, at, visitor);
            }
        }
        return null;
    }

    /** The header of the complete record at a position, or null when there is none. */
    private @Nullable Header record(int at) {
        Header header = Header.read(bytes, at, Header.location(file, at));
        boolean isWhole = header != null
                && header.length() <= bytes.limit() - at - Header.BYTES
                && header.matches(data(header, at));
        return isWhole ? header : null;
    }

    private ByteBuffer data(Header header, int at) {
        return bytes.slice(at + Header.BYTES, header.length());
    }

    static boolean isZero(ByteBuffer bytes, int from, int to) {
        for (int at = from; at < to; at++) {
            if (bytes.get(at) != 0) {
                return false;
            }
        }
        return true;
    }
}

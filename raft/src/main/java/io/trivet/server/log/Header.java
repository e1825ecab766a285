package io.trivet.server.log;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The header before a record's data: {@value #BYTES} bytes, big-endian:
 *
 * <pre>
 * 0   CRC-32C of the bytes from 4 to 27, and of the record's location
 * 4   index
 * 12  length of the data
 * 16  position in the file of the first record that was written together with this one
 * 20  kind
 * 24  CRC-32C of the data
 * </pre>
 *
 * <p>A record's location is the number of its file and its position there; see {@link #location}. As it is part of the
 * checksum, a record that was written for another location is not valid.
 */
record Header(long index, int length, int batch, int kind, int dataChecksum) {
    static final int BYTES = 28;

    static long location(int file, int position) {
        return (long) file << Integer.SIZE | position;
    }

    static int file(long location) {
        return (int) (location >>> Integer.SIZE);
    }

    static int position(long location) {
        return (int) location;
    }

    /** The size of a record: its data is padded with zeros to a multiple of four. */
    static int recordBytes(int length) {
        return Math.addExact(BYTES, length + 3 & ~3);
    }

    static Header of(LogRecord record, int batch) {
        return new Header(
                record.index(), record.data().length, batch, record.kind(), checksum(ByteBuffer.wrap(record.data())));
    }

    void write(ByteBuffer out, long location) {
        int at = out.position();
        out.putInt(0).putLong(index).putInt(length).putInt(batch).putInt(kind).putInt(dataChecksum);
        out.putInt(at, checksum(out, at, location));
    }

    /** The header at a position in the bytes, or null when there is none. */
    static @Nullable Header read(ByteBuffer bytes, int at, long location) {
        if (bytes.limit() - at < BYTES || bytes.getInt(at) != checksum(bytes, at, location)) {
            return null;
        }
        Header header = new Header(
                bytes.getLong(at + 4),
                bytes.getInt(at + 12),
                bytes.getInt(at + 16),
                bytes.getInt(at + 20),
                bytes.getInt(at + 24));
        return header.index < 1 || header.length < 0 ? null : header; // zeros may have the right checksum by chance
    }

    boolean matches(ByteBuffer data) {
        return checksum(data) == dataChecksum;
    }

    private static int checksum(ByteBuffer bytes, int at, long location) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.duplicate().limit(at + BYTES).position(at + Integer.BYTES));
        checksum.update(ByteBuffer.allocate(Long.BYTES).putLong(0, location));
        return (int) checksum.getValue();
    }

    private static int checksum(ByteBuffer data) {
        CRC32C checksum = new CRC32C();
        checksum.update(data.duplicate());
        return (int) checksum.getValue();
    }
}

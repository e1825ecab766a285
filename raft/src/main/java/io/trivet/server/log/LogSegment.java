package io.trivet.server.log;

import io.trivet.statemachine.disk.UncachedStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A file of the log: records one after another, followed by zeros, which are written ahead. So a sync of records only
 * changes bytes that the file already has, and neither its size nor its place on the disk. It does not have to wait for
 * the file system's journal, nor for what others write at the same time. Ahead of large appends the zeros are a sparse
 * hole instead: writing each byte twice would take longer than the journal does.
 *
 * <p>Written by one thread, read by any. A thread that is interrupted while it reads or writes closes the file; a
 * running node does not interrupt such threads.
 */
final class LogSegment implements Closeable {
    private static final int ZEROS_AHEAD = 1 << 20;
    private static final int LARGE_APPEND_BYTES = 16 << 10;
    private static final int SCRUB_BYTES = 8 << 10;

    /**
     * Limits each read. The JDK keeps a direct buffer of a read's length for each thread, and JRaft reads on pools that
     * grow with the processors.
     */
    private static final int READ_BYTES = 64 << 10;

    /** One page. Linux caches a longer write as one folio, all of which each later sync has to look at. */
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(4 << 10);

    private static final byte[] PADDING = new byte[Integer.BYTES];

    private final Path path;
    private final int number;
    private final FileChannel file;
    private long size;
    private volatile int end;

    private LogSegment(Path path, int number, FileChannel file) throws IOException {
        this.path = path;
        this.number = number;
        this.file = file;
        this.size = file.size();
    }

    /** Creates a file without records. Its name is not synced yet. */
    static LogSegment create(Path path, int number) throws IOException {
        FileChannel file = FileChannel.open(
                path, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
        LogSegment segment = new LogSegment(path, number, file);
        segment.extend(ZEROS.capacity(), false);
        return segment;
    }

    /** Opens an existing file; {@link #recover} must be called first. */
    static LogSegment open(Path path, int number, boolean writable) throws IOException {
        return new LogSegment(
                path,
                number,
                writable
                        ? FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)
                        : FileChannel.open(path, StandardOpenOption.READ));
    }

    int number() {
        return number;
    }

    Path path() {
        return path;
    }

    /** The position after the last record. */
    int end() {
        return end;
    }

    /**
     * Reads all records.
     *
     * @param bytes a buffer with room for the whole file
     * @throws IOException when the file cannot be read, or is corrupt
     */
    SegmentRecovery recover(ByteBuffer bytes, SegmentRecovery.Visitor visitor) throws IOException {
        read(bytes.clear().limit((int) size), 0);
        SegmentRecovery recovery = new SegmentRecovery(number, bytes, 0, visitor);
        end = recovery.end();
        return recovery;
    }

    /**
     * Rewrites the recovered records, with zeros after them, and syncs. If the process was killed, it may not have
     * synced them; and after a failed sync, the operating system treats data as written that it has only in memory.
     *
     * @param bytes the file, as {@link #recover} has read it
     */
    void rewrite(ByteBuffer bytes) throws IOException {
        bytes.position(end);
        while (bytes.hasRemaining()) {
            bytes.put((byte) 0);
        }
        write(bytes.flip(), 0);
        file.force(true);
    }

    /**
     * Writes records after the last one; they are on disk when this returns.
     *
     * @param buffer is overwritten; the records pass through it, in several writes if they are longer
     */
    void append(List<LogRecord> records, int bytes, ByteBuffer buffer) throws IOException {
        int next = Math.addExact(end, bytes);
        if (next >= size) {
            extend((long) next + ZEROS_AHEAD, bytes >= LARGE_APPEND_BYTES);
        }
        Output out = new Output(buffer.clear(), end);
        ByteBuffer header = ByteBuffer.allocate(Header.BYTES);
        for (LogRecord record : records) {
            int length = record.data().length;
            Header.of(record, end).write(header.clear(), Header.location(number, out.position()));
            out.put(header.array(), Header.BYTES);
            out.put(record.data(), length);
            out.put(PADDING, Header.recordBytes(length) - Header.BYTES - length);
        }
        out.flush();
        sync();
        end = next;
    }

    /** Writes consecutive bytes of the file through a buffer. */
    private final class Output {
        private final ByteBuffer buffer;
        private int flushed;

        Output(ByteBuffer buffer, int position) {
            this.buffer = buffer;
            this.flushed = position;
        }

        int position() {
            return flushed + buffer.position();
        }

        void put(byte[] bytes, int length) throws IOException {
            for (int at = 0; at < length; ) {
                if (!buffer.hasRemaining()) {
                    flush();
                }
                int count = Math.min(length - at, buffer.remaining());
                buffer.put(bytes, at, count);
                at += count;
            }
        }

        void flush() throws IOException {
            write(buffer.flip(), flushed);
            flushed += buffer.limit();
            buffer.clear();
        }
    }

    /**
     * Writes zeros ahead and syncs them before any record is written there. So if a file ends with its last record, or
     * within it, it was truncated.
     *
     * @param sparse whether to write only the last zero
     */
    private void extend(long to, boolean sparse) throws IOException {
        for (long position = sparse ? to - 1 : size; position < to; position += ZEROS.capacity()) {
            write(ZEROS.slice(0, (int) Math.min(ZEROS.capacity(), to - position)), position);
        }
        sync();
        size = to;
    }

    private void sync() throws IOException {
        file.force(false);
    }

    /** The data of the record at a position. */
    byte[] read(int position) throws IOException {
        ByteBuffer start = ByteBuffer.allocate(Header.BYTES);
        read(start, position);
        Header header = Header.read(start, 0, Header.location(number, position));
        if (header != null) {
            ByteBuffer data = ByteBuffer.allocate(header.length());
            read(data, position + Header.BYTES);
            if (header.matches(data)) {
                return data.array();
            }
        }
        throw corrupt(position);
    }

    /**
     * Reads all records from the disk, bypassing the page cache.
     *
     * @param isSealed whether nothing more is appended; then the zeros after the records are read too
     */
    void scrub(boolean isSealed) throws IOException {
        int limit = end;
        byte[] buffer = new byte[SCRUB_BYTES];
        try (InputStream in = UncachedStream.open(path)) {
            for (int position = 0; position < limit; ) {
                position += scrubRecord(in, position, buffer);
            }
            for (int bytes; isSealed && (bytes = in.read(buffer)) > 0; ) {
                if (!SegmentRecovery.isZero(ByteBuffer.wrap(buffer), 0, bytes)) {
                    throw corrupt(limit);
                }
            }
        }
    }

    /** Returns the record's size. */
    private int scrubRecord(InputStream in, int position, byte[] buffer) throws IOException {
        int read = in.readNBytes(buffer, 0, Header.BYTES);
        Header header = Header.read(ByteBuffer.wrap(buffer, 0, read), 0, Header.location(number, position));
        if (header == null) {
            throw corrupt(position);
        }
        CRC32C checksum = new CRC32C();
        for (int left = header.length(); left > 0; left -= buffer.length) {
            checksum.update(buffer, 0, in.readNBytes(buffer, 0, Math.min(left, buffer.length)));
        }
        if ((int) checksum.getValue() != header.dataChecksum()) {
            throw corrupt(position);
        }
        int bytes = Header.recordBytes(header.length());
        in.readNBytes(buffer, 0, bytes - Header.BYTES - header.length());
        return bytes;
    }

    CorruptLogException corrupt(int position) {
        return new CorruptLogException(path + " is damaged at byte " + position);
    }

    private void read(ByteBuffer into, long position) throws IOException {
        int limit = into.limit();
        while (into.position() < limit) {
            into.limit(Math.min(limit, into.position() + READ_BYTES));
            if (file.read(into, position + into.position()) < 0) {
                throw new CorruptLogException(path + " ends at byte " + (position + into.position()));
            }
        }
        into.flip();
    }

    private void write(ByteBuffer bytes, long position) throws IOException {
        while (bytes.hasRemaining()) {
            file.write(bytes, position + bytes.position());
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}

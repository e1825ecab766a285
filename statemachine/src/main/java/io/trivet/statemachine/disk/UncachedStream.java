package io.trivet.statemachine.disk;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Reads a file from the disk itself (O_DIRECT): the page cache may still have an intact copy of what is corrupt on
 * disk. Falls back to normal reads if the file system does not allow that. A thread may have only one such stream open
 * at a time. An interrupt closes it.
 */
public final class UncachedStream extends InputStream {
    /**
     * The length of each read, and the alignment of its position and its buffer. Java requires multiples of the block size that the file
     * system reports: 128 KiB on ZFS, and up to 1 MiB on NFS. With larger blocks the first read fails, and never a later one.
     */
    private static final int BLOCK_BYTES = 1 << 20;

    private static final OpenOption DIRECT = direct();

    /**
     * One buffer per thread. A buffer per file would be freed only by a garbage collection, and an idle node has hardly
     * any.
     */
    private static final ThreadLocal<ByteBuffer> BUFFER = ThreadLocal.withInitial(() ->
            ByteBuffer.allocateDirect(2 * BLOCK_BYTES).alignedSlice(BLOCK_BYTES).slice(0, BLOCK_BYTES));

    private final FileChannel file;
    private final ByteBuffer buffer = BUFFER.get().limit(0);
    private long position;

    private UncachedStream(FileChannel file) {
        this.file = file;
    }

    /** Gets the option by reflection, because naming its class causes a compiler warning that cannot be suppressed. */
    private static OpenOption direct() {
        try {
            return (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
        } catch (ReflectiveOperationException e) {
            return StandardOpenOption.READ;
        }
    }

    public static UncachedStream open(Path file) throws IOException {
        try {
            return begin(FileChannel.open(file, StandardOpenOption.READ, DIRECT));
        } catch (IOException | UnsupportedOperationException e) { // any other failure recurs below
            if (Disk.isUnreadable(e) || OsError.SHORTAGE.caused(e)) {
                throw e;
            }
            return begin(FileChannel.open(file));
        }
    }

    /** Reads the first block at once, because some file systems refuse direct I/O only then. */
    private static UncachedStream begin(FileChannel file) throws IOException {
        UncachedStream stream = new UncachedStream(file);
        try {
            stream.hasMore();
            return stream;
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    /** Reads a small file completely. */
    public static byte[] readAll(Path file) throws IOException {
        try (UncachedStream in = open(file)) {
            return in.readAllBytes();
        }
    }

    /** Refills the buffer if it is empty. A read may stop anywhere, but the next must begin at a block boundary. */
    private boolean hasMore() throws IOException {
        if (!buffer.hasRemaining()) {
            int offset = (int) (position % BLOCK_BYTES);
            file.read(buffer.clear(), position - offset);
            buffer.flip().position(Math.min(offset, buffer.limit()));
            position += buffer.remaining();
        }
        return buffer.hasRemaining();
    }

    @Override
    public int read() throws IOException {
        return hasMore() ? Byte.toUnsignedInt(buffer.get()) : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        } else if (!hasMore()) {
            return -1;
        }
        int bytes = Math.min(length, buffer.remaining());
        buffer.get(into, offset, bytes);
        return bytes;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}

package io.trivet.server.archive.bucket;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/** An input stream whose subclasses implement only one read method. */
abstract class BlockStream extends InputStream {
    /** The JDK reads a file through a native buffer of the requested size, which the thread then keeps. */
    private static final int MAX_BLOCK_BYTES = 256 << 10;

    /**
     * Reads at least one byte.
     *
     * @return the number of bytes read, or -1 at the end
     */
    abstract int readSome(byte[] bytes, int offset, int length) throws IOException;

    @Override
    public final int read(byte[] bytes, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        return length == 0 ? 0 : readSome(bytes, offset, Math.min(length, MAX_BLOCK_BYTES));
    }

    @Override
    public final int read() throws IOException {
        byte[] one = new byte[1];
        return readSome(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }
}

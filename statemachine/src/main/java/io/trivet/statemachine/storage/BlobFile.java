package io.trivet.statemachine.storage;

import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.disk.UncachedStream;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * Reads a blob file, in which RocksDB stores long values. Its Java API cannot verify one, or list its keys. The format
 * is that of {@code db/blob/blob_log_format.h} in RocksDB: a header, records and a footer, little-endian, with masked
 * CRC32C checksums. Single use, one thread.
 */
final class BlobFile {
    static final String SUFFIX = ".blob";

    private static final int MAGIC = 0x00248f37;
    private static final int VERSION = 1;
    private static final byte LZ4 = 4;
    private static final int HEADER_BYTES = 30;
    private static final int COMPRESSION_AT = 13;
    private static final int RECORD_HEADER_BYTES = 32;
    private static final int RECORD_HEADER_CHECKSUM_AT = 24;
    private static final int FOOTER_BYTES = 32;
    private static final int MASK_ROTATION = 15;
    private static final int MASK_DELTA = 0xa282ead8;
    private static final int BUFFER_BYTES = 64 << 10;

    /** The header has no checksum, but it is the same in all files of a store: the default family, no TTL, LZ4. */
    private static final ByteBuffer HEADER = ByteBuffer.allocate(HEADER_BYTES)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt(0, MAGIC)
            .putInt(Integer.BYTES, VERSION)
            .put(COMPRESSION_AT, LZ4);

    private final Path file;
    private final InputStream in;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private final CRC32C checksum = new CRC32C();
    private long position;
    private long uncompressedBytes;

    private BlobFile(Path file, InputStream in) {
        this.file = file;
        this.in = in;
    }

    static Path in(Path directory, long number) {
        return directory.resolve(String.format(Locale.ROOT, "%06d", number) + SUFFIX);
    }

    /**
     * Reads a whole file, verifies all checksums, and passes the key of each value to a consumer.
     *
     * @return the total length of the values before compression
     * @throws CorruptException when the file is corrupt
     */
    static long read(Path file, Consumer<byte[]> keys) throws IOException {
        try (FileChannel channel = FileChannel.open(file);
                InputStream in = new BufferedInputStream(Channels.newInputStream(channel), BUFFER_BYTES)) {
            BlobFile blobs = new BlobFile(file, in);
            blobs.read(channel.size() - FOOTER_BYTES, keys);
            return blobs.uncompressedBytes;
        }
    }

    /** Verifies all checksums, bypassing the page cache. */
    static void scrub(Path file) throws IOException {
        try (InputStream in = UncachedStream.open(file)) {
            new BlobFile(file, in).read(Files.size(file) - FOOTER_BYTES, key -> {});
        }
    }

    private void read(long footerAt, Consumer<byte[]> keys) throws IOException {
        require(next(HEADER_BYTES).equals(HEADER), "its header is wrong");
        long records = 0;
        for (; position < footerAt; records++) {
            keys.accept(nextRecord(footerAt));
        }
        ByteBuffer footer = next(FOOTER_BYTES);
        boolean isIntact = hasChecksum(footer, FOOTER_BYTES - Integer.BYTES)
                && footer.getInt(0) == MAGIC
                && footer.getLong(Integer.BYTES) == records;
        require(isIntact, "its footer is wrong");
    }

    /** Reads and verifies the next record, and returns its key. */
    private byte[] nextRecord(long footerAt) throws IOException {
        ByteBuffer header = next(RECORD_HEADER_BYTES);
        require(hasChecksum(header, RECORD_HEADER_CHECKSUM_AT), "the checksum of a record's header differs");
        long keyBytes = header.getLong(0);
        long valueBytes = header.getLong(Long.BYTES);
        require(keyBytes >= 0 && keyBytes <= BUFFER_BYTES && valueBytes >= 0, "a record's length is wrong");
        require(valueBytes <= footerAt - position - keyBytes, "it is cut short");
        byte[] key = new byte[(int) keyBytes];
        fill(key, key.length);
        checksum.reset();
        checksum.update(key);
        for (long left = valueBytes; left > 0; left -= buffer.length) {
            int length = (int) Math.min(left, buffer.length);
            fill(buffer, length);
            checksum.update(buffer, 0, length);
            if (left == valueBytes) {
                uncompressedBytes += leadingVarint();
            }
        }
        require(masked() == header.getInt(RECORD_HEADER_BYTES - Integer.BYTES), "the checksum of a value differs");
        return key;
    }

    /** A compressed value begins with its original length, as a varint of 32 bits. */
    private long leadingVarint() {
        long number = 0;
        for (int i = 0; i <= Integer.BYTES; i++) {
            number |= (buffer[i] & 0x7FL) << (7 * i);
            if (buffer[i] >= 0) {
                break;
            }
        }
        return number;
    }

    /** Whether the checksum at an offset matches the bytes before it. */
    private boolean hasChecksum(ByteBuffer bytes, int at) {
        checksum.reset();
        checksum.update(bytes.slice(0, at));
        return masked() == bytes.getInt(at);
    }

    private int masked() {
        return Integer.rotateRight((int) checksum.getValue(), MASK_ROTATION) + MASK_DELTA;
    }

    private ByteBuffer next(int length) throws IOException {
        byte[] bytes = new byte[length];
        fill(bytes, length);
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private void fill(byte[] bytes, int length) throws IOException {
        require(in.readNBytes(bytes, 0, length) == length, "it is cut short");
        position += length;
    }

    private void require(boolean holds, String problem) {
        if (!holds) {
            throw new CorruptException(
                    "the blob file " + file.getFileName() + " is damaged: " + problem + ", before byte " + position,
                    null);
        }
    }
}

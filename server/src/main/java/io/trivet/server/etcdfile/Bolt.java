package io.trivet.server.etcdfile;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The layout of a bbolt file, in which etcd keeps its data: github.com/etcd-io/bbolt, {@code internal/common}. It is a
 * B+tree of buckets, each a B+tree itself, in pages. Numbers are little-endian, as on all machines that etcd supports
 * but s390x.
 *
 * <pre>
 * page            id 8, flags 2, count of elements 2, overflow pages 4; then the elements, then their keys and values
 * branch element  offset of the key from the element 4, its length 4, page 8
 * leaf element    flags 4, offset of the key from the element 4, its length 4, length of the value after it 4
 * bucket          root page 8, sequence 8; with root 0 its only page follows
 * meta            magic 4, version 4, page size 4, flags 4, root bucket 16, free list 8, count of pages 8, transaction 8, checksum 8
 * </pre>
 */
final class Bolt {
    static final int MAGIC = 0xED0CDAED;
    static final int VERSION = 2;

    /** The header size of a page, of an element and of a bucket. */
    static final int HEADER_BYTES = 16;

    static final short BRANCH = 1;
    static final short LEAF = 2;
    static final short META = 4;
    static final short FREE_LIST = 0x10;

    /** The flag of a leaf element that is a bucket. */
    static final int BUCKET = 1;

    /** The offset of the checksum in a meta page. */
    static final int CHECKSUM_AT = HEADER_BYTES + 56;

    private Bolt() {}

    static ByteBuffer buffer(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** The whole array of a buffer from {@link #buffer}. */
    @SuppressWarnings("ByteBufferBackingArray")
    static byte[] bytes(ByteBuffer buffer) {
        return buffer.array();
    }

    /** FNV-1a of a meta page. */
    static long checksum(ByteBuffer page) {
        long hash = 0xCBF29CE484222325L;
        for (int at = HEADER_BYTES; at < CHECKSUM_AT; at++) {
            hash = (hash ^ Byte.toUnsignedInt(page.get(at))) * 0x100000001B3L;
        }
        return hash;
    }
}

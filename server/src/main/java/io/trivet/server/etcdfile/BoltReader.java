package io.trivet.server.etcdfile;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Reads the buckets of a {@link Bolt} file. Whatever the file contains, it holds one value and at most 1 MiB of each
 * page on one path, and visits no more pages than the file has. Not thread-safe. Methods throw
 * {@link EtcdFileException} when the file is truncated or corrupt.
 */
final class BoltReader {
    /** A longer value is truncated to this length, which holds the longest record that a store accepts. */
    static final int MAX_VALUE_BYTES = 17 << 20;

    /** The possible page sizes. bbolt uses the page size of the machine's memory. */
    private static final int[] PAGE_SIZES = {4 << 10, 8 << 10, 16 << 10, 32 << 10, 64 << 10};

    private static final int META_BYTES = Bolt.CHECKSUM_AT + Long.BYTES;
    private static final int MAX_DEPTH = 16;

    /** bbolt's limit for keys. */
    private static final int MAX_KEY_BYTES = 32 << 10;

    /** How much is read at once. It holds the elements of any page. */
    private static final int CHUNK_BYTES = (1 << Short.SIZE) * Bolt.HEADER_BYTES;

    private final FileChannel file;
    private final int pageSize;
    private final long pages;
    private final Map<String, ByteBuffer> buckets = new HashMap<>();

    /** Receives the rows of a bucket, in the order of their keys. */
    interface Visitor {
        void visit(byte[] key, ByteBuffer value) throws IOException;
    }

    /** @param names of the buckets that may be read later */
    BoltReader(FileChannel file, Set<String> names) throws IOException {
        this.file = file;
        ByteBuffer meta = newestMeta();
        pageSize = meta.getInt(24);
        pages = meta.getLong(56);
        if (pages < 2 || pages > file.size() / pageSize) {
            throw new EtcdFileException(
                    "is cut short: it has " + file.size() + " bytes, and needs " + pages + " pages of " + pageSize);
        }
        new Walk(Bolt.BUCKET, (key, value) -> {
                    String name = new String(key, StandardCharsets.ISO_8859_1);
                    if (names.contains(name)) {
                        require(value.limit() <= pageSize, "the bucket " + name + " is longer than a page");
                        buckets.put(name, value);
                    }
                })
                .page(meta.getLong(32), 0);
    }

    /** Whether the start of a file has bbolt's magic number in one of its first two pages. */
    static boolean looksLikeBolt(byte[] head) {
        ByteBuffer pages =
                ByteBuffer.wrap(Arrays.copyOf(head, 2 * PAGE_SIZES[0])).order(ByteOrder.LITTLE_ENDIAN);
        return pages.getInt(Bolt.HEADER_BYTES) == Bolt.MAGIC
                || pages.getInt(PAGE_SIZES[0] + Bolt.HEADER_BYTES) == Bolt.MAGIC;
    }

    /** Returns the newer valid meta page. A crash may tear one of the two, and then the other is used. */
    private ByteBuffer newestMeta() throws IOException {
        ByteBuffer newest = null;
        for (int size : PAGE_SIZES) {
            for (long at : new long[] {0, size}) {
                ByteBuffer meta = read(file, at, META_BYTES);
                boolean isValid = meta.getInt(16) == Bolt.MAGIC
                        && meta.getInt(20) == Bolt.VERSION
                        && meta.getInt(24) == size
                        && meta.getLong(Bolt.CHECKSUM_AT) == Bolt.checksum(meta);
                if (isValid && (newest == null || meta.getLong(64) > newest.getLong(64))) {
                    newest = meta;
                }
            }
            if (newest != null) {
                return newest;
            }
        }
        throw file.size() < META_BYTES
                ? new EtcdFileException("is cut short")
                : EtcdFileException.corrupt("both of its first pages are wrong");
    }

    /** Reads bytes at an offset. Those past the end of the file are zero. */
    private static ByteBuffer read(FileChannel file, long at, int bytes) throws IOException {
        ByteBuffer buffer = Bolt.buffer(bytes);
        int count = 0;
        while (buffer.position() < bytes && count >= 0) {
            buffer.limit(Math.min(bytes, buffer.position() + CHUNK_BYTES)); // the JDK allocates a copy
            count = file.read(buffer, at + buffer.position());
        }
        return buffer.clear();
    }

    boolean has(String bucket) {
        return buckets.containsKey(bucket);
    }

    /** Visits the rows of a bucket. A missing bucket counts as empty. */
    void read(String bucket, Visitor visitor) throws IOException {
        ByteBuffer header = buckets.get(bucket);
        if (header == null) {
            return;
        }
        require(header.limit() >= Bolt.HEADER_BYTES, "the bucket " + bucket + " has no root");
        long root = header.getLong(0);
        Walk walk = new Walk(0, visitor);
        if (root == 0) {
            ByteBuffer inline = slice(header, Bolt.HEADER_BYTES, header.limit() - Bolt.HEADER_BYTES);
            walk.leaf(new Page(inline, 0, inline.limit()), 0);
        } else {
            walk.page(root, 0);
        }
    }

    private static ByteBuffer slice(ByteBuffer page, long at, long bytes) throws EtcdFileException {
        require(at + bytes <= page.limit(), "a row does not fit into its page");
        return page.slice((int) at, (int) bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static void require(boolean holds, String problem) throws EtcdFileException {
        if (!holds) {
            throw EtcdFileException.corrupt(problem);
        }
    }

    /**
     * A page with its overflow pages.
     *
     * @param head its first bytes, with all elements
     * @param at where it is in the file, unless the head is all of it
     */
    private record Page(ByteBuffer head, long at, long bytes) {}

    /** One traversal of a tree. Keys must ascend and only a root may be empty, so no page is visited twice. */
    private final class Walk {
        private final int flags;
        private final Visitor visitor;
        private byte[] last = {};
        private long pagesLeft = pages;

        /** @param flags the flags that each row must have */
        Walk(int flags, Visitor visitor) {
            this.flags = flags;
            this.visitor = visitor;
        }

        void page(long id, int depth) throws IOException {
            require(id >= 2 && id < pages && depth < MAX_DEPTH, "its tree leads to a page that cannot be there");
            ByteBuffer first = BoltReader.read(file, id * pageSize, pageSize);
            long overflow = Integer.toUnsignedLong(first.getInt(12));
            pagesLeft -= 1 + overflow;
            if (first.getLong(0) != id || id + overflow >= pages || pagesLeft < 0) {
                throw EtcdFileException.corrupt("the header of page " + id + " is wrong");
            }
            long bytes = (1 + overflow) * pageSize;
            ByteBuffer head =
                    overflow == 0 ? first : BoltReader.read(file, id * pageSize, (int) Math.min(bytes, CHUNK_BYTES));
            if (head.getShort(8) == Bolt.BRANCH) {
                branch(head, depth);
            } else {
                leaf(new Page(head, id * pageSize, bytes), depth);
            }
        }

        private void branch(ByteBuffer page, int depth) throws IOException {
            int count = count(page);
            require(count > 0, "a branch of its tree is empty");
            for (int i = 1; i <= count; i++) {
                page(page.getLong(i * Bolt.HEADER_BYTES + 8), depth + 1);
            }
        }

        void leaf(Page page, int depth) throws IOException {
            ByteBuffer head = page.head;
            int count = count(head);
            require(
                    head.getShort(8) == Bolt.LEAF && (count > 0 || depth == 0),
                    "its tree leads to a page that is no leaf");
            requireLengths(page, count);
            for (int i = 1; i <= count; i++) {
                int element = i * Bolt.HEADER_BYTES;
                long keyAt = element + Integer.toUnsignedLong(head.getInt(element + 4));
                byte[] key = new byte[head.getInt(element + 8)];
                part(page, keyAt, key.length).get(key);
                require(
                        head.getInt(element) == flags && Arrays.compareUnsigned(last, key) < 0,
                        "its rows are out of order");
                last = key;
                int valueBytes = Math.min(head.getInt(element + 12), MAX_VALUE_BYTES);
                visitor.visit(key, part(page, keyAt + key.length, valueBytes));
            }
        }

        /**
         * bbolt writes rows without gaps, and uses no more pages than they need. So one wrong length contradicts the
         * others.
         */
        private void requireLengths(Page page, int count) throws EtcdFileException {
            long end = (1L + count) * Bolt.HEADER_BYTES;
            for (int i = 1; i <= count; i++) {
                int element = i * Bolt.HEADER_BYTES;
                long keyAt = element + Integer.toUnsignedLong(page.head.getInt(element + 4));
                int keyBytes = page.head.getInt(element + 8);
                int valueBytes = page.head.getInt(element + 12);
                require(
                        keyAt == end && keyBytes > 0 && keyBytes <= MAX_KEY_BYTES && valueBytes >= 0,
                        "the length of a row is wrong");
                end += (long) keyBytes + valueBytes;
            }
            require(end <= page.bytes && end >= page.bytes - pageSize, "the length of a page is wrong");
        }

        private ByteBuffer part(Page page, long at, int bytes) throws IOException {
            return at + bytes <= page.head.limit()
                    ? slice(page.head, at, bytes)
                    : BoltReader.read(file, page.at + at, bytes);
        }

        private int count(ByteBuffer page) throws EtcdFileException {
            int count = Short.toUnsignedInt(slice(page, 0, Bolt.HEADER_BYTES).getShort(10));
            require((1L + count) * Bolt.HEADER_BYTES <= page.limit(), "a page has more rows than fit into it");
            // A wrong count would drop rows unnoticed. An empty page ends after its header, or has zeros there.
            if (page.limit() >= 2 * Bolt.HEADER_BYTES) {
                int firstKeyAt = page.getInt(Bolt.HEADER_BYTES + (page.getShort(8) == Bolt.BRANCH ? 0 : 4));
                require(firstKeyAt == count * Bolt.HEADER_BYTES, "a page has another number of rows than it says");
            }
            return count;
        }
    }
}

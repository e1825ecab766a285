package io.trivet.server.migration;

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
 * Reads the buckets of a {@link Bolt} file. It believes no number of the file before it has checked it, and holds one path of pages. One
 * thread. Methods throw {@link EtcdFileException} when the file is cut or damaged.
 */
final class BoltReader {
    /** bbolt takes that of the machine's memory. */
    private static final int[] PAGE_SIZES = {4 << 10, 8 << 10, 16 << 10, 32 << 10, 64 << 10};

    private static final int META_BYTES = Bolt.CHECKSUM_AT + Long.BYTES;
    private static final int MAX_DEPTH = 16;

    /** A leaf has a few values, however long they are. A branch has keys alone. */
    private static final int MAX_LEAF_BYTES = 128 << 20;

    private static final int MAX_BRANCH_BYTES = 1 << 20;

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
                        buckets.put(name, value);
                    }
                })
                .page(meta.getLong(32), 0);
    }

    /** Whether the beginning of a file has the mark of bbolt in one of its two first pages. */
    static boolean isOne(byte[] head) {
        ByteBuffer pages =
                ByteBuffer.wrap(Arrays.copyOf(head, 2 * PAGE_SIZES[0])).order(ByteOrder.LITTLE_ENDIAN);
        return pages.getInt(Bolt.HEADER_BYTES) == Bolt.MAGIC
                || pages.getInt(PAGE_SIZES[0] + Bolt.HEADER_BYTES) == Bolt.MAGIC;
    }

    /** A crash may tear one of the two, and then the other counts. */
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
                : EtcdFileException.damaged("both of its first pages are wrong");
    }

    /** What is behind the end of the file is zero. */
    private static ByteBuffer read(FileChannel file, long at, int bytes) throws IOException {
        ByteBuffer buffer = Bolt.buffer(bytes);
        int count = 0;
        while (buffer.hasRemaining() && count >= 0) {
            count = file.read(buffer, at + buffer.position());
        }
        return buffer.clear();
    }

    boolean has(String bucket) {
        return buckets.containsKey(bucket);
    }

    /** One that is missing is empty. */
    void read(String bucket, Visitor visitor) throws IOException {
        ByteBuffer header = buckets.get(bucket);
        if (header == null) {
            return;
        }
        require(header.limit() >= Bolt.HEADER_BYTES, "the bucket " + bucket + " has no root");
        long root = header.getLong(0);
        Walk walk = new Walk(0, visitor);
        if (root == 0) {
            walk.leaf(slice(header, Bolt.HEADER_BYTES, header.limit() - Bolt.HEADER_BYTES), 0);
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
            throw EtcdFileException.damaged(problem);
        }
    }

    /** Keys must ascend and only a root may be empty, so no page is visited twice. */
    private final class Walk {
        private final int flags;
        private final Visitor visitor;
        private byte[] last = {};

        /** @param flags those that each row must have */
        Walk(int flags, Visitor visitor) {
            this.flags = flags;
            this.visitor = visitor;
        }

        void page(long id, int depth) throws IOException {
            require(id >= 2 && id < pages && depth < MAX_DEPTH, "its tree leads to a page that cannot be there");
            ByteBuffer page = BoltReader.read(file, id * pageSize, pageSize);
            boolean isBranch = page.getShort(8) == Bolt.BRANCH;
            long further = Integer.toUnsignedLong(page.getInt(12));
            long bytes = (1 + further) * pageSize;
            if (page.getLong(0) != id
                    || id + further >= pages
                    || bytes > (isBranch ? MAX_BRANCH_BYTES : MAX_LEAF_BYTES)) {
                throw EtcdFileException.damaged("the head of page " + id + " is wrong");
            }
            ByteBuffer whole = further == 0 ? page : BoltReader.read(file, id * pageSize, (int) bytes);
            if (isBranch) {
                branch(whole, depth);
            } else {
                leaf(whole, depth);
            }
        }

        private void branch(ByteBuffer page, int depth) throws IOException {
            int count = count(page);
            require(count > 0, "a branch of its tree is empty");
            for (int i = 1; i <= count; i++) {
                page(page.getLong(i * Bolt.HEADER_BYTES + 8), depth + 1);
            }
        }

        void leaf(ByteBuffer page, int depth) throws IOException {
            int count = count(page);
            require(
                    page.getShort(8) == Bolt.LEAF && (count > 0 || depth == 0),
                    "its tree leads to a page that is no leaf");
            for (int i = 1; i <= count; i++) {
                int element = i * Bolt.HEADER_BYTES;
                long keyAt = element + Integer.toUnsignedLong(page.getInt(element + 4));
                ByteBuffer keyBytes = slice(page, keyAt, Integer.toUnsignedLong(page.getInt(element + 8)));
                byte[] key = new byte[keyBytes.limit()];
                keyBytes.get(key);
                require(
                        page.getInt(element) == flags && Arrays.compareUnsigned(last, key) < 0,
                        "its rows are out of order");
                last = key;
                visitor.visit(key, slice(page, keyAt + key.length, Integer.toUnsignedLong(page.getInt(element + 12))));
            }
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

package io.trivet.server.etcdfile;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes a {@link Bolt} file from its first byte to its last, with a page of each level in memory. The first pages say
 * how many follow, so the content is generated twice: first only to count the pages, without the values. Not
 * thread-safe.
 */
final class BoltWriter {
    private static final int PAGE_BYTES = 4 << 10;
    private static final int FREE_LIST = 2;

    /** The minimum rows of a page. Long values then share their pages, so that less space at the ends is wasted. */
    private static final int MIN_ROWS = 2;

    /** Null while the pages are only counted. */
    private final @Nullable OutputStream out;

    private final Tree buckets = new Tree();
    private long nextPage = FREE_LIST + 1;

    /** The content of a file. It must be the same each time it is written. */
    interface Content {
        /** Calls {@link BoltWriter#bucket} in the order of the names. */
        void writeTo(BoltWriter file) throws IOException;
    }

    interface Rows {
        /** Calls {@link Tree#put} in the order of the keys. */
        void writeTo(Tree bucket) throws IOException;
    }

    /** Where the root is, and how many pages there are. */
    record Layout(long root, long pages) {
        long bytes() {
            return pages * PAGE_BYTES;
        }
    }

    /** @param number the flags of a leaf's row, or the page of a branch's */
    private record Row(byte[] key, long number, int valueBytes, Supplier<byte[]> value) {
        int bytes() {
            return Bolt.HEADER_BYTES + key.length + valueBytes;
        }
    }

    private BoltWriter(@Nullable OutputStream out) {
        this.out = out;
    }

    static Layout measure(Content content) throws IOException {
        return new BoltWriter(null).write(content);
    }

    static void write(Content content, Layout layout, OutputStream out) throws IOException {
        out.write(meta(0, layout));
        out.write(meta(1, layout));
        out.write(page(FREE_LIST, Bolt.FREE_LIST, 0, 1).array());
        if (!new BoltWriter(out).write(content).equals(layout)) {
            throw new IllegalStateException("the content has changed since it was measured");
        }
    }

    private Layout write(Content content) throws IOException {
        content.writeTo(this);
        long root = buckets.finish();
        return new Layout(root, nextPage);
    }

    void bucket(String name, Rows rows) throws IOException {
        Tree tree = new Tree();
        rows.writeTo(tree);
        byte[] header = Bolt.buffer(Bolt.HEADER_BYTES).putLong(tree.finish()).array();
        buckets.add(0, new Row(name.getBytes(StandardCharsets.US_ASCII), Bolt.BUCKET, header.length, () -> header));
    }

    private static ByteBuffer page(long id, short flags, int count, int pages) {
        return Bolt.buffer(pages * PAGE_BYTES)
                .putLong(id)
                .putShort(flags)
                .putShort((short) count)
                .putInt(pages - 1);
    }

    private static byte[] meta(int id, Layout layout) {
        ByteBuffer page = page(id, Bolt.META, 0, 1)
                .putInt(Bolt.MAGIC)
                .putInt(Bolt.VERSION)
                .putInt(PAGE_BYTES)
                .putInt(0);
        page.putLong(layout.root())
                .putLong(0)
                .putLong(FREE_LIST)
                .putLong(layout.pages())
                .putLong(id);
        return Bolt.bytes(page.putLong(Bolt.checksum(page)));
    }

    /** A B+tree, which is written from its leaves up. */
    final class Tree {
        /** The rows that are not in a page yet, by level, starting with the leaves. */
        private final List<List<Row>> levels = new ArrayList<>(List.of(new ArrayList<>()));

        void put(byte[] key, byte[] value) throws IOException {
            put(key, value.length, () -> value);
        }

        /** @param value is called later, and not while pages are counted */
        void put(byte[] key, int valueBytes, Supplier<byte[]> value) throws IOException {
            add(0, new Row(key, 0, valueBytes, value));
        }

        /** A page is written only once enough rows are left for another, as bbolt expects two in each branch. */
        private void add(int level, Row row) throws IOException {
            if (level == levels.size()) {
                levels.add(new ArrayList<>());
            }
            List<Row> rows = levels.get(level);
            rows.add(row);
            int count = rows.size() - MIN_ROWS;
            if (count >= MIN_ROWS && bytes(rows.subList(0, count + 1)) > PAGE_BYTES) {
                passUp(level, rows.subList(0, count));
            }
        }

        private void passUp(int level, List<Row> rows) throws IOException {
            Row parent = new Row(rows.get(0).key(), writePage(level == 0, rows), 0, () -> new byte[0]);
            rows.clear();
            add(level + 1, parent);
        }

        /** Writes the remaining rows, and returns the root page. */
        private long finish() throws IOException {
            int level = 0;
            for (; level < levels.size() - 1; level++) {
                passUp(level, levels.get(level));
            }
            return writePage(level == 0, levels.get(level));
        }
    }

    private static int bytes(List<Row> rows) {
        return Bolt.HEADER_BYTES + rows.stream().mapToInt(Row::bytes).sum();
    }

    private long writePage(boolean isLeaf, List<Row> rows) throws IOException {
        long id = nextPage;
        int pages = (bytes(rows) + PAGE_BYTES - 1) / PAGE_BYTES;
        nextPage += pages;
        if (out == null) {
            return id;
        }
        ByteBuffer page = page(id, isLeaf ? Bolt.LEAF : Bolt.BRANCH, rows.size(), pages);
        int data = (1 + rows.size()) * Bolt.HEADER_BYTES;
        for (Row row : rows) {
            int offset = data - page.position();
            if (isLeaf) {
                page.putInt((int) row.number())
                        .putInt(offset)
                        .putInt(row.key().length)
                        .putInt(row.valueBytes());
            } else {
                page.putInt(offset).putInt(row.key().length).putLong(row.number());
            }
            page.put(data, row.key()).put(data + row.key().length, row.value().get());
            data += row.key().length + row.valueBytes();
        }
        out.write(Bolt.bytes(page));
        return id;
    }
}

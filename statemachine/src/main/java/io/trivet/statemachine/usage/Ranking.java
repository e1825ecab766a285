package io.trivet.statemachine.usage;

import io.trivet.statemachine.usage.Usage.Size;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Sums up keys by their prefixes, and keeps the largest of both. Keys come in order, so a prefix is complete at the first key that lacks
 * it. One thread.
 */
final class Ranking {
    private static final int RECORDS = 10;

    /** A prefix ranks before those below it, so the largest ones form a tree. */
    private static final Comparator<Entry> LARGEST_FIRST = (one, other) -> one.size.total() != other.size.total()
            ? Long.compare(other.size.total(), one.size.total())
            : Arrays.compareUnsigned(one.name, other.name);

    private static final class Entry {
        final byte[] name;
        final int level;
        Size size;

        Entry(byte[] name, int level, Size size) {
            this.name = name;
            this.level = level;
            this.size = size;
        }

        boolean isPrefixOf(byte[] key) {
            return key.length >= name.length && Arrays.equals(name, 0, name.length, key, 0, name.length);
        }
    }

    private final UsageQuery query;

    /** The prefixes of the last key, indexed by level. Level 0 is the query's prefix. */
    private final List<Entry> open = new ArrayList<>();

    private final PriorityQueue<Entry> prefixes = new PriorityQueue<>(LARGEST_FIRST.reversed());
    private final PriorityQueue<Entry> records = new PriorityQueue<>(LARGEST_FIRST.reversed());

    Ranking(UsageQuery query) {
        this.query = query;
        open.add(new Entry(query.prefix(), 0, Size.ZERO));
    }

    /** @param key has the query's prefix, and comes after all keys that were added */
    void add(byte[] key, Size size) {
        while (!innermost().isPrefixOf(key)) {
            closeInnermost();
        }
        for (int at = Math.max(1, innermost().name.length); at < key.length && open.size() <= query.depth(); at++) {
            if (key[at] == '/') {
                open.add(new Entry(Arrays.copyOf(key, at + 1), open.size(), Size.ZERO));
            }
        }
        innermost().size = innermost().size.plus(size);
        keep(records, RECORDS, new Entry(key, 0, size));
    }

    private Entry innermost() {
        return open.get(open.size() - 1);
    }

    private void closeInnermost() {
        Entry complete = open.remove(open.size() - 1);
        innermost().size = innermost().size.plus(complete.size);
        keep(prefixes, query.limit(), complete);
    }

    private static void keep(PriorityQueue<Entry> largest, int max, Entry entry) {
        if (largest.size() < max) {
            largest.add(entry);
        } else if (LARGEST_FIRST.compare(entry, largest.element()) < 0) {
            largest.remove();
            largest.add(entry);
        }
    }

    /** Builds the result. Call it after the last key. */
    Usage finish(long revision, long historyRevision) {
        while (open.size() > 1) {
            closeInnermost();
        }
        return new Usage(
                revision,
                historyRevision,
                tree(innermost(), prefixes.stream().sorted(LARGEST_FIRST).toList()),
                records.stream()
                        .sorted(LARGEST_FIRST)
                        .map(entry -> new Usage.Key(entry.name, entry.size))
                        .toList());
    }

    private static Usage.Prefix tree(Entry parent, List<Entry> largest) {
        List<Usage.Prefix> below = largest.stream()
                .filter(entry -> entry.level == parent.level + 1 && parent.isPrefixOf(entry.name))
                .map(entry -> tree(entry, largest))
                .toList();
        return new Usage.Prefix(parent.name, parent.size, below);
    }
}

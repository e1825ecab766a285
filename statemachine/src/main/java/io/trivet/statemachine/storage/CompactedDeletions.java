package io.trivet.statemachine.storage;

import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.storage.Database.Batch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * A bounded summary of the deletions that retention has compacted. A put leaves its revision in a record, so only deletions would leave no
 * trace. The summary may report a deletion that did not happen, but never misses one.
 *
 * <p>When it has too many entries, keys are replaced by their common prefix, where they are densest. So a busy prefix does not blur the quiet
 * ones. Replicas compute it alike, so changing that rule or its limits needs a new level. Immutable.
 *
 * @param since the summary covers only later revisions
 * @param entries in the order of their keys
 */
public record CompactedDeletions(long since, List<Deletion> entries) {
    static final int MAX_ENTRIES = 1_024;

    /** A longer key is replaced by its prefix of this length. */
    static final int MAX_KEY_BYTES = 128;

    private static final int VERSION = 1;
    private static final int FIXED_BYTES = Integer.BYTES + 1 + Long.BYTES;

    private static final Comparator<Deletion> BY_KEY =
            Comparator.comparing(Deletion::key, Arrays::compareUnsigned).thenComparing(Deletion::isPrefix);

    /** The last revision that may have deleted a key, or any key with a prefix. */
    public record Deletion(byte[] key, boolean isPrefix, long revision) {
        public static Deletion of(byte[] key, long revision) {
            return key.length > MAX_KEY_BYTES
                    ? new Deletion(Arrays.copyOf(key, MAX_KEY_BYTES), true, revision)
                    : new Deletion(key, false, revision);
        }

        private boolean overlaps(KeyRange range) {
            byte[] start = range.start();
            return range.contains(key)
                    || (isPrefix
                            && start.length > key.length
                            && Arrays.equals(key, 0, key.length, start, 0, key.length));
        }
    }

    /** Reads the store's summary. A store without one knows nothing of its compacted revisions. */
    public static CompactedDeletions of(RowSource rows) {
        byte[] row = rows.get(Family.META, Meta.DELETIONS);
        return row == null ? new CompactedDeletions(Meta.state(rows).compactedRevision(), List.of()) : decode(row);
    }

    /** The last compacted revision that may have deleted a key in the range. */
    public long last(KeyRange range) {
        long last = since;
        for (Deletion entry : entries) {
            if (entry.revision() > last && entry.overlaps(range)) {
                last = entry.revision();
            }
        }
        return last;
    }

    /** Returns the summary with further deletions. */
    public CompactedDeletions with(List<Deletion> more) {
        List<Deletion> all = new ArrayList<>(entries);
        all.addAll(more);
        all.sort(BY_KEY.thenComparing(Deletion::revision, Comparator.reverseOrder()));
        List<Deletion> distinct = new ArrayList<>();
        for (Deletion next : all) {
            if (distinct.isEmpty() || BY_KEY.compare(distinct.get(distinct.size() - 1), next) != 0) {
                distinct.add(next);
            }
        }
        return new CompactedDeletions(
                since, fit(distinct, MAX_ENTRIES).stream().sorted(BY_KEY).toList());
    }

    /**
     * Covers sorted entries with at most {@code budget} entries. Their branches share the budget evenly, and what a
     * small branch does not use goes to the larger ones.
     */
    private static List<Deletion> fit(List<Deletion> sorted, int budget) {
        if (sorted.size() <= budget) {
            return sorted;
        }
        byte[] first = sorted.get(0).key();
        int mismatch = Arrays.mismatch(first, sorted.get(sorted.size() - 1).key());
        int common = mismatch < 0 ? first.length : mismatch;
        List<List<Deletion>> branches = branches(sorted, common);
        if (branches.size() > budget) {
            long last = sorted.stream().mapToLong(Deletion::revision).max().orElseThrow();
            return List.of(new Deletion(Arrays.copyOf(first, common), true, last));
        }
        branches.sort(Comparator.comparingInt(List::size));
        List<Deletion> fitted = new ArrayList<>();
        for (int i = 0; i < branches.size(); i++) {
            fitted.addAll(fit(branches.get(i), (budget - fitted.size()) / (branches.size() - i)));
        }
        return Collections.unmodifiableList(fitted);
    }

    /** Splits sorted entries by the byte after their common prefix. An entry that ends there is a branch of its own. */
    private static List<List<Deletion>> branches(List<Deletion> sorted, int common) {
        List<List<Deletion>> branches = new ArrayList<>();
        int from = 0;
        for (int to = 1; to <= sorted.size(); to++) {
            byte[] key = sorted.get(from).key();
            if (to == sorted.size() || key.length == common || sorted.get(to).key()[common] != key[common]) {
                branches.add(sorted.subList(from, to));
                from = to;
            }
        }
        return branches;
    }

    public void put(Batch batch) {
        batch.put(Family.META, Meta.DELETIONS, encode());
    }

    /** Deletes the store's summary. Any other code that raises the compacted revision must call this, or the summary would miss deletions. */
    public static void clear(Batch batch) {
        batch.delete(Family.META, Meta.DELETIONS);
    }

    public byte[] encode() {
        return new ByteWriter(FIXED_BYTES * (1 + entries.size()))
                .unsignedByte(VERSION)
                .counter(since)
                .list(
                        entries,
                        (entry, out) ->
                                out.bytes(entry.key()).bool(entry.isPrefix()).counter(entry.revision()))
                .toBytes();
    }

    static CompactedDeletions decode(byte[] row) {
        ByteReader in = new ByteReader(row, "the summary of compacted deletions");
        in.version(VERSION);
        CompactedDeletions summary = new CompactedDeletions(
                in.counter(), in.list(FIXED_BYTES, one -> new Deletion(one.bytes(), one.bool(), one.counter())));
        in.end();
        return summary;
    }
}

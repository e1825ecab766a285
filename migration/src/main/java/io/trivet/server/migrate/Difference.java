package io.trivet.server.migrate;

import com.google.protobuf.ByteString;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.RangeResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The changes that make the cluster equal to etcd, within the keys of one page.
 *
 * @param records etcd's records that differ, and deletions for the keys that only the cluster has
 * @param next the first key after the page; null after the last page
 * @param keys how many keys etcd has in the page
 */
record Difference(List<KeyValue> records, @Nullable ByteString next, long keys) {
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    /**
     * Reads the cluster's side of a page of etcd, and compares the two. The resulting records fit into one step.
     *
     * @param maxKeyBytes the cluster's limit; it refuses range bounds that are much longer
     */
    static Difference read(RangeResponse theirs, EtcdApiReads cluster, ByteString start, int maxKeyBytes)
            throws CallException, InterruptedException {
        ByteString end = Pages.next(theirs);
        return of(
                theirs,
                cluster.page(shortened(start, maxKeyBytes), end == null ? null : shortened(end, maxKeyBytes), 0));
    }

    /** Truncates a range bound without changing how it divides the keys of up to {@code maxKeyBytes}. */
    private static ByteString shortened(ByteString bound, int maxKeyBytes) {
        return bound.size() <= maxKeyBytes
                ? bound
                : bound.substring(0, maxKeyBytes).concat(EtcdApiReads.ZERO);
    }

    /** Compares two pages that have the same start, as far as both reach. */
    static Difference of(RangeResponse theirs, RangeResponse ours) {
        ByteString end = earlier(Pages.next(ours), Pages.next(theirs));
        NavigableMap<ByteString, KeyValue> differing = new TreeMap<>(ORDER);
        theirs.getKvsList().forEach(record -> differing.put(record.getKey(), record));
        for (KeyValue own : ours.getKvsList()) {
            if (!differing.remove(own.getKey(), own)) {
                differing.putIfAbsent(
                        own.getKey(), KeyValue.newBuilder().setKey(own.getKey()).build());
            }
        }
        List<KeyValue> records = new ArrayList<>();
        long bytes = 0;
        for (KeyValue record : (end == null ? differing : differing.headMap(end)).values()) {
            bytes += Steps.bytes(record);
            if (bytes > Steps.BYTES + Steps.BYTES / 2 && !records.isEmpty()) {
                end = record.getKey();
                break;
            }
            records.add(record);
        }
        ByteString next = end;
        return new Difference(
                records,
                next,
                theirs.getKvsList().stream()
                        .filter(record -> isBefore(record, next))
                        .count());
    }

    /** @param end null for no upper bound */
    static boolean isBefore(KeyValue record, @Nullable ByteString end) {
        return end == null || ORDER.compare(record.getKey(), end) < 0;
    }

    /** The lower of two range ends, where null means unbounded. */
    static @Nullable ByteString earlier(@Nullable ByteString one, @Nullable ByteString other) {
        return one == null || (other != null && ORDER.compare(other, one) < 0) ? other : one;
    }
}

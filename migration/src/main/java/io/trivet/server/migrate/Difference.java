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
 * What the cluster lacks to equal etcd, in the keys of one page.
 *
 * @param records etcd's, and deletions of those that only the cluster has
 * @param next the first key behind the page; null behind the last page
 * @param keys how many etcd has in the page
 */
record Difference(List<KeyValue> records, @Nullable ByteString next, long keys) {
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    /**
     * Reads the cluster's side of a page of etcd. The records fit into a step.
     *
     * @param maxKeyBytes of the cluster, which refuses much longer bounds
     */
    static Difference read(RangeResponse theirs, Reads cluster, ByteString start, int maxKeyBytes)
            throws CallException, InterruptedException {
        ByteString end = Pages.next(theirs);
        return of(
                theirs,
                cluster.page(shortened(start, maxKeyBytes), end == null ? null : shortened(end, maxKeyBytes), 0));
    }

    /** A bound that divides keys of that length in the same way. */
    private static ByteString shortened(ByteString bound, int maxKeyBytes) {
        return bound.size() <= maxKeyBytes
                ? bound
                : bound.substring(0, maxKeyBytes).concat(Reads.ZERO);
    }

    /** Of two pages with one start, as far as both reach. */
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

    /** @param end null for none */
    static boolean isBefore(KeyValue record, @Nullable ByteString end) {
        return end == null || ORDER.compare(record.getKey(), end) < 0;
    }

    /** Of two ends, where null is none. */
    static @Nullable ByteString earlier(@Nullable ByteString one, @Nullable ByteString other) {
        return one == null || (other != null && ORDER.compare(other, one) < 0) ? other : one;
    }
}

package io.trivet.server.cli.migrate;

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
 * @param keysLeft how many etcd has behind the page
 */
record Difference(List<KeyValue> records, @Nullable ByteString next, long keysLeft) {
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    /**
     * Reads a page of both sides. The records fit into a step.
     *
     * @param revision of etcd
     * @param ownRevision of the cluster; 0 for the newest
     */
    static Difference read(Reads etcd, Reads cluster, ByteString start, long revision, long ownRevision)
            throws CallException, InterruptedException {
        RangeResponse theirs = etcd.page(start, null, revision);
        RangeResponse ours = cluster.page(start, end(theirs), ownRevision);
        return of(theirs, ours);
    }

    /** @param ours has no key behind the end of theirs */
    static Difference of(RangeResponse theirs, RangeResponse ours) {
        ByteString end = ours.getMore() ? end(ours) : end(theirs);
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
            bytes += Mirror.bytes(record);
            if (bytes > Mirror.STEP_BYTES + Mirror.STEP_BYTES / 2 && !records.isEmpty()) {
                end = record.getKey();
                break;
            }
            records.add(record);
        }
        ByteString next = end;
        return new Difference(
                records,
                next,
                theirs.getCount()
                        - theirs.getKvsList().stream()
                                .filter(record -> isBefore(record, next))
                                .count());
    }

    /** @param end null for none */
    static boolean isBefore(KeyValue record, @Nullable ByteString end) {
        return end == null || ORDER.compare(record.getKey(), end) < 0;
    }

    private static @Nullable ByteString end(RangeResponse page) {
        return page.getMore() ? page.getKvs(page.getKvsCount() - 1).getKey().concat(Reads.ZERO) : null;
    }
}

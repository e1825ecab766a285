package io.trivet.server.service;

import io.trivet.statemachine.command.KeyRange;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How many records followed the pages that were read last. Kubernetes lists page by page, all of one revision, and wants to know each time
 * how many records are left. To count them takes as long as to read them, so without this each page would cost as much as the rest of the
 * list. Thread-safe.
 */
final class PageCounts {
    private static final int MAX_PAGES = 1_000;

    private record Rest(
            long revision, ByteBuffer start, @Nullable ByteBuffer end) {
        static Rest of(KeyRange range, long revision) {
            byte[] end = range.end();
            return new Rest(revision, ByteBuffer.wrap(range.start()), end == null ? null : ByteBuffer.wrap(end));
        }
    }

    private final Map<Rest, Long> counts = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Rest, Long> eldest) {
            return size() > MAX_PAGES;
        }
    };

    /** How many records a range has at a revision; null when that is not known. */
    synchronized @Nullable Long find(KeyRange range, long revision) {
        return counts.get(Rest.of(range, revision));
    }

    synchronized void put(KeyRange range, long revision, long count) {
        counts.put(Rest.of(range, revision), count);
    }
}

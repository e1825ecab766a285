package io.trivet.server.archive.replay;

import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.ArchiveSegment;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.replay.Catalog.Day;
import io.trivet.server.concurrent.Threads;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the segments with entries between two indexes, ordered by their start. Background threads prefetch and
 * decode the next ones. Only the names of the current days are in memory. Not thread-safe.
 */
final class SegmentIterator implements AutoCloseable {
    private static final int THREADS = 4;
    private static final int MAX_AHEAD = 16;

    /** Bounds a segment's decoded size by its stored size: deflate compresses by this ratio at most. */
    private static final long MAX_INFLATION = 1032;

    private static final long MAX_DECODED_BYTES = 2L * ArchiveSegment.FULL_BYTES;
    private static final long MAX_AHEAD_BYTES = 3L * ArchiveSegment.FULL_BYTES;

    private record Listed(ObjectName name, long decodedBytes) {}

    /** A segment that is being read. */
    record Pending(ObjectName name, long decodedBytes, Future<ArchiveSegment> result) {
        ArchiveSegment await() throws UnusableObjectException, ArchiveException {
            try {
                return result.get();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while reading " + name, e);
            } catch (ExecutionException e) {
                if (e.getCause() instanceof UnusableObjectException unusable) {
                    throw unusable;
                } else if (e.getCause() instanceof ArchiveException failure) {
                    throw failure;
                }
                throw new IllegalStateException("cannot read " + name + ": " + e.getCause(), e);
            }
        }
    }

    private final Archive archive;
    private final Catalog catalog;
    private final long after;
    private final long last;
    private final Queue<Day> days = new PriorityQueue<>(Comparator.comparingLong(Day::after));
    private final Queue<Listed> listed = new PriorityQueue<>(
            Comparator.comparingLong((Listed one) -> one.name().after())
                    .thenComparingLong(one -> one.name().end().index())
                    .thenComparing(one -> one.name().random()));
    private final Queue<Pending> ahead = new ArrayDeque<>();
    private final ExecutorService readers = Threads.pool("archive-reader", THREADS);

    /** Selects the segments that end after index {@code after} and begin before {@code last}. */
    SegmentIterator(Archive archive, Catalog catalog, TimelineId timeline, long after, long last) {
        this.archive = archive;
        this.catalog = catalog;
        this.after = after;
        this.last = last;
        catalog.days(timeline).stream()
                .filter(day -> day.last() > after && day.after() < last)
                .forEach(this.days::add);
    }

    /** The index after which the next segment begins, or {@code Long.MAX_VALUE} if none is left. */
    long nextAfter() throws ArchiveException {
        readAhead();
        return ahead.isEmpty() ? Long.MAX_VALUE : ahead.element().name().after();
    }

    Pending next() throws ArchiveException {
        Pending next = ahead.remove();
        readAhead();
        return next;
    }

    private void readAhead() throws ArchiveException {
        for (Listed first = first(); first != null && hasRoomFor(first); first = first()) {
            ObjectName name = listed.remove().name();
            ahead.add(new Pending(name, first.decodedBytes(), readers.submit(() -> archive.segment(name))));
        }
    }

    private boolean hasRoomFor(Listed next) {
        return ahead.size() < MAX_AHEAD
                && ahead.stream().mapToLong(Pending::decodedBytes).sum() + next.decodedBytes() <= MAX_AHEAD_BYTES;
    }

    /**
     * The next segment to fetch, for which days are listed as needed. Days may overlap: a clock can be set back, and a
     * second archiver can lag.
     */
    private @Nullable Listed first() throws ArchiveException {
        while (!days.isEmpty()
                && (listed.isEmpty()
                        || days.element().after() <= listed.element().name().after())) {
            Archive.list(archive.bucket(), days.remove().prefix(), ObjectName.listing((name, item) -> {
                if (name.end().index() > after && name.after() < last && catalog.shows(name)) {
                    listed.add(new Listed(name, Math.min(MAX_DECODED_BYTES, item.bytes() * MAX_INFLATION)));
                }
            }));
        }
        return listed.peek();
    }

    @Override
    public void close() {
        readers.shutdownNow();
    }
}

package io.trivet.server.archive.replay;

import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.ArchiveSegment;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.Stamp;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.replay.UnusableObjectException.Kind;
import io.trivet.statemachine.command.Entry;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log after a base, and is the only place that proves it to be a single history. It returns an entry only if
 * that entry continues the previous one, and all usable segments agree on it. It skips an unusable segment only if
 * others contain its entries. Not thread-safe.
 */
final class EntryChain implements AutoCloseable {
    /** The next entries of the chain, and the segment that they come from. */
    record Link(ObjectName segment, List<Entry> entries) {
        /** The point after the last of these entries. Its revision may be an upper bound. */
        Point end() {
            Stamp last = Stamp.of(entries.get(entries.size() - 1));
            Point end = segment.end();
            return last.equals(end.stamp())
                    ? end
                    : new Point(last, end.revision(), false, Instant.ofEpochMilli(last.wallMillis()));
        }
    }

    private record Furthest(ObjectName name, ArchiveSegment segment) {}

    private final TimelineId timeline;
    private final SegmentIterator segments;
    private final BiConsumer<ObjectName, UnusableObjectException> observer;

    /** The unusable objects that end after {@link #passed}, each with its reason. */
    private final Map<ObjectName, UnusableObjectException> unusable = new LinkedHashMap<>();

    private @Nullable Furthest furthest;
    private Stamp reached;

    /** No entry with writes lies between {@link #reached} and this index. */
    private long passed;

    private long count;

    /** @param observer receives each unusable object that the chain has passed */
    EntryChain(
            Archive archive,
            Catalog catalog,
            ObjectName base,
            long last,
            BiConsumer<ObjectName, UnusableObjectException> observer) {
        this.timeline = base.timeline();
        this.segments = new SegmentIterator(archive, catalog, timeline, base.after(), last);
        this.observer = observer;
        this.reached = base.end().stamp();
        this.passed = base.after();
    }

    /**
     * Returns the next entries, or null once all entries up to index {@code last} have been returned.
     *
     * @throws UnusableObjectException when the log cannot be continued
     */
    @Nullable Link next(long last) throws UnusableObjectException, ArchiveException {
        while (true) {
            while (segments.nextAfter() <= passed) {
                add(segments.next());
            }
            for (ObjectName name : List.copyOf(unusable.keySet())) {
                if (name.end().index() <= passed) {
                    observer.accept(name, Objects.requireNonNull(unusable.remove(name)));
                }
            }
            long upTo = Math.min(last, segments.nextAfter());
            Furthest source = furthest;
            if (passed >= last) {
                return null;
            } else if (source == null || source.name().end().index() <= passed) {
                throw unusable.isEmpty() ? missing(upTo) : UnusableObjectException.ofAll(unusable.values());
            }
            requireLink(source.name(), source.segment());
            Link link = new Link(source.name(), between(source.segment().entries(), passed, upTo));
            passed = Math.min(upTo, source.name().end().index());
            if (!link.entries().isEmpty()) {
                reached = link.end().stamp();
                return link;
            }
        }
    }

    /**
     * Fails if a segment disagrees with a base about its last entry. A base from a copy of the cluster must not hide
     * that the log has different entries.
     */
    static void requireUndisputed(Archive archive, Catalog catalog, ObjectName base)
            throws UnusableObjectException, ArchiveException {
        try (SegmentIterator covering =
                new SegmentIterator(archive, catalog, base.timeline(), base.after() - 1, base.after())) {
            while (covering.nextAfter() < base.after()) {
                SegmentIterator.Pending next = covering.next();
                ArchiveSegment segment;
                try {
                    segment = next.await();
                } catch (UnusableObjectException e) {
                    continue; // an unusable segment proves nothing
                }
                if (!lastUpTo(segment, base.after()).equals(base.end().stamp())) {
                    throw conflict(base, next.name());
                }
            }
        }
    }

    private static UnusableObjectException conflict(ObjectName one, ObjectName other) {
        return new UnusableObjectException(
                Kind.CONFLICT,
                one + " and " + other
                        + " have different entries at the same index; has a copy of the cluster archived here?");
    }

    private static Stamp lastUpTo(ArchiveSegment segment, long index) {
        int count = countUpTo(segment.entries(), index);
        return count == 0 ? segment.previous() : Stamp.of(segment.entries().get(count - 1));
    }

    private void add(SegmentIterator.Pending pending) throws UnusableObjectException, ArchiveException {
        ObjectName name = pending.name();
        ArchiveSegment segment;
        count++;
        try {
            segment = pending.await();
            if (name.end().index() <= passed) {
                return;
            }
            requireLink(name, segment);
        } catch (UnusableObjectException e) {
            addUnusable(name, e);
            return;
        }
        Furthest known = furthest;
        long shared = Math.min(
                name.end().index(), known == null ? passed : known.name().end().index());
        if (known != null
                && !between(segment.entries(), passed, shared)
                        .equals(between(known.segment().entries(), passed, shared))) {
            throw conflict(known.name(), name);
        }
        furthest = name.end().index() > shared ? new Furthest(name, segment) : known;
    }

    private void requireLink(ObjectName name, ArchiveSegment segment) throws UnusableObjectException {
        if (!reached.equals(lastUpTo(segment, passed))) {
            throw new UnusableObjectException(
                    Kind.CORRUPT,
                    name + " is of another history: it does not continue entry " + reached.index() + " of term "
                            + reached.term());
        }
    }

    private UnusableObjectException missing(long last) {
        return new UnusableObjectException(
                Kind.MISSING,
                "the segments of " + timeline + " after index " + passed + " and up to " + last + " are missing");
    }

    /** Records an unusable object. It is reported as a cause if the chain breaks before the object's end. */
    void addUnusable(ObjectName name, UnusableObjectException failure) {
        unusable.put(name, failure);
    }

    /** Continues after a later entry. The segments before that entry are still read. */
    void skipTo(Stamp stamp) {
        reached = stamp;
        passed = stamp.index();
    }

    /** The number of segments read so far. */
    long segmentCount() {
        return count;
    }

    /** The entries after index {@code after} and up to {@code last}. */
    static List<Entry> between(List<Entry> entries, long after, long last) {
        int from = countUpTo(entries, after);
        return entries.subList(from, Math.max(from, countUpTo(entries, last)));
    }

    private static int countUpTo(List<Entry> entries, long index) {
        int found = Collections.binarySearch(
                entries, new Entry(index, 0, ByteBuffer.allocate(0)), Comparator.comparingLong(Entry::index));
        return found >= 0 ? found + 1 : -found - 1;
    }

    @Override
    public void close() {
        segments.close();
    }
}

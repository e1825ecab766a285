package io.trivet.server.archive;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A timeline's bases and restorable ranges, derived from the names of its objects. Memory use grows with bases and
 * gaps, not with segments. Not thread-safe.
 */
public final class Timeline {
    /**
     * A stretch of the timeline in which every point can be restored.
     *
     * @param bases at least one, oldest first
     */
    public record Range(List<ObjectName> bases, Point end) {
        public Point start() {
            return bases.get(0).end();
        }
    }

    private final TimelineId id;
    private final NavigableSet<ObjectName> bases =
            new TreeSet<>(Comparator.comparingLong(ObjectName::after).thenComparing(ObjectName::toString));

    /** The spans without a gap: maps the index after which each begins to its end. */
    private final NavigableMap<Long, Point> spans = new TreeMap<>();

    private long bytes;

    public Timeline(TimelineId id) {
        this.id = id;
    }

    public TimelineId id() {
        return id;
    }

    public void add(ObjectName name, long size) {
        bytes += size;
        if (name.isBase()) {
            bases.add(name);
        }
        join(name.after(), name.end());
    }

    private void join(long after, Point end) {
        long first = after;
        Point last = end;
        for (Map.Entry<Long, Point> span = spans.floorEntry(end.index());
                span != null && span.getValue().index() >= after;
                span = spans.floorEntry(end.index())) {
            first = Math.min(first, span.getKey());
            last = last.max(span.getValue());
            spans.remove(span.getKey());
        }
        spans.put(first, last);
    }

    /** The bases, oldest first. */
    public List<ObjectName> bases() {
        return List.copyOf(bases);
    }

    /**
     * The restorable ranges, oldest first, separated by gaps. Segments without a base before them belong to no range.
     */
    public List<Range> ranges() {
        List<Range> ranges = new ArrayList<>();
        spans.forEach((after, end) -> {
            List<ObjectName> within = bases.stream()
                    .filter(base -> base.after() >= after && base.after() <= end.index())
                    .toList();
            if (!within.isEmpty()) {
                ranges.add(new Range(within, end));
            }
        });
        return ranges;
    }

    /** The furthest end of any object, even one outside all ranges. Null if there are no objects. */
    public @Nullable Point end() {
        return spans.isEmpty() ? null : spans.lastEntry().getValue();
    }

    /** The total size of all objects. */
    public long bytes() {
        return bytes;
    }
}

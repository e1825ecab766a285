package io.trivet.server.archive.replay;

import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.TimelineId;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Locates two times in each timeline, using the names of its objects. After a leader with a wrong clock, the log passes
 * a time more than once. A replay sees only one of those places. Not thread-safe.
 */
final class TimeWindow implements Consumer<ObjectName> {
    private final Instant from;
    private final Instant to;
    private final Map<TimelineId, Point> firsts = new HashMap<>();
    private final Map<TimelineId, Point> lasts = new HashMap<>();

    TimeWindow(Instant from, Instant to) {
        this.from = from;
        this.to = to;
    }

    @Override
    public void accept(ObjectName name) {
        Instant proposed = Instant.ofEpochMilli(name.end().stamp().wallMillis());
        if (!proposed.isBefore(from)) {
            firsts.merge(name.timeline(), name.end(), (one, other) -> one.index() <= other.index() ? one : other);
        }
        if (!proposed.isAfter(to)) {
            lasts.merge(name.timeline(), name.end(), Point::max);
        }
    }

    /** The first end of an object that was proposed at or after {@code from}, if it is up to an index; otherwise null. */
    @Nullable Point firstUpTo(TimelineId timeline, long index) {
        Point first = firsts.get(timeline);
        return first != null && first.index() <= index ? first : null;
    }

    /** The last end of an object that was proposed at or before {@code to}, if it is after an index; otherwise null. */
    @Nullable Point lastAfter(TimelineId timeline, long index) {
        Point last = lasts.get(timeline);
        return last != null && last.index() > index ? last : null;
    }
}

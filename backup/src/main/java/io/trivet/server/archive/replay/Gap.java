package io.trivet.server.archive.replay;

import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.Timeline;
import io.trivet.server.archive.Timeline.Range;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A stretch of a timeline that cannot be restored, because entries are missing.
 *
 * @param from the last point before it
 * @param to the first point after it; or the end of the timeline, if no base follows
 * @param isOpen whether no base follows
 */
public record Gap(Point from, Point to, boolean isOpen) {
    /** The gap after a range of a timeline. Null if the timeline ends with the range. */
    public static @Nullable Gap after(Range range, Timeline timeline) {
        for (ObjectName base : timeline.bases()) {
            if (base.after() > range.end().index()) {
                return new Gap(Points.end(range), base.end(), false);
            }
        }
        Point end = Objects.requireNonNull(timeline.end());
        return end.index() > range.end().index() ? new Gap(Points.end(range), end, true) : null;
    }

    @Override
    public String toString() {
        return "the log after index " + from.index() + " is missing, so nothing can be restored after "
                + Points.text(from) + (isOpen ? ", although later segments reach " : " and before ") + Points.text(to);
    }
}

package io.trivet.server.archive.replay;

import io.trivet.server.archive.Point;
import io.trivet.server.archive.Timeline.Range;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** The points of an archive as commands print and accept them. */
public final class Points {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private Points() {}

    /**
     * The time that selects a point. It is never before the point's own entry, even if the leader's clock was ahead.
     */
    public static Instant time(Point point) {
        Instant proposed = Instant.ofEpochMilli(point.stamp().wallMillis());
        return proposed.isAfter(point.time()) ? proposed : point.time();
    }

    /** The end of a range, which is not before its start even if a clock was set back. */
    public static Point end(Range range) {
        return notBefore(range.end(), time(range.start()));
    }

    static Point notBefore(Point point, Instant time) {
        return time.isAfter(point.time()) ? new Point(point.stamp(), point.revision(), point.isExact(), time) : point;
    }

    public static String text(Instant time) {
        return TIME.format(time);
    }

    /** Formats a point, as in {@code 2026-12-31T14:05:00.000Z (revision 12)}. */
    public static String text(Point point) {
        return text(time(point)) + " (revision " + (point.isExact() ? "" : "at most ") + point.revision() + ")";
    }

    public static String text(Range range) {
        return text(range.start()) + " to " + text(end(range));
    }
}

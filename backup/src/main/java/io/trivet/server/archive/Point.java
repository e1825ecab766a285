package io.trivet.server.archive;

import java.time.Instant;

/**
 * The end of an object.
 *
 * @param stamp of its last entry
 * @param revision after that entry
 * @param isExact false if the revision is only an upper bound: nodes know it for recent entries alone
 * @param time in whole milliseconds. The entry was the last until then, as far as the archiver knew
 */
public record Point(Stamp stamp, long revision, boolean isExact, Instant time) {
    public long index() {
        return stamp.index();
    }

    /** The one that reaches further. */
    public Point max(Point other) {
        boolean isLater = other.index() > index() || (other.index() == index() && other.time.isAfter(time));
        return isLater ? other : this;
    }
}

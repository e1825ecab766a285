package io.trivet.server.archive;

import java.time.Instant;

/**
 * The position in the log at which an object ends.
 *
 * @param stamp identifies the object's last entry
 * @param revision the store's revision after that entry
 * @param isExact false if the revision is only an upper bound: nodes know the exact one only for recent entries
 * @param time until when that entry was the latest, as far as the archiver knew; in whole milliseconds
 */
public record Point(Stamp stamp, long revision, boolean isExact, Instant time) {
    public long index() {
        return stamp.index();
    }

    /** Returns the point with the higher index or, at the same index, the later time. */
    public Point max(Point other) {
        boolean isLater = other.index() > index() || (other.index() == index() && other.time.isAfter(time));
        return isLater ? other : this;
    }
}

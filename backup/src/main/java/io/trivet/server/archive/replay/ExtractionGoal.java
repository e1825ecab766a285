package io.trivet.server.archive.replay;

import io.trivet.server.archive.Point;
import java.time.Instant;

/** The point to extract. Its {@code toString} names it for the operator. */
public sealed interface ExtractionGoal {
    /** The goal's position on its own scale: a revision, or a time in milliseconds. */
    long position();

    /** A point's position on the goal's scale. */
    long positionOf(Point point);

    /** The state before the first entry that a leader proposed after a time. */
    record At(Instant time) implements ExtractionGoal {
        @Override
        public long position() {
            return time.toEpochMilli();
        }

        @Override
        public long positionOf(Point point) {
            return Points.time(point).toEpochMilli();
        }

        @Override
        public String toString() {
            return Points.text(time);
        }
    }

    /**
     * The last state that has a given revision, which is the moment before the next change. Leases, tokens and users
     * change without a new revision, so several states may share one.
     */
    record Revision(long revision) implements ExtractionGoal {
        @Override
        public long position() {
            return revision;
        }

        @Override
        public long positionOf(Point point) {
            return point.revision();
        }

        @Override
        public String toString() {
            return "revision " + revision;
        }
    }

    /** The end of the timeline. */
    record Latest() implements ExtractionGoal {
        @Override
        public long position() {
            return Long.MAX_VALUE;
        }

        @Override
        public long positionOf(Point point) {
            return Points.time(point).toEpochMilli();
        }

        @Override
        public String toString() {
            return "the latest point";
        }
    }
}

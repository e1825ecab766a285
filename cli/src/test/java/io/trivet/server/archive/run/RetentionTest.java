package io.trivet.server.archive.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.Stamp;
import io.trivet.server.archive.Timeline;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.age.Recipients;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Here the entry with the index N is written N days after the epoch. */
class RetentionTest {
    private static final TimelineId OWN = new TimelineId("shop", "aa", 1);
    private static final Duration WEEK = Duration.ofDays(7);
    private static final Policy POLICY = new Policy(Recipients.NONE, WEEK, WEEK, null);

    private final MemoryBucket bucket = new MemoryBucket();

    private static Point point(long day) {
        Instant time = Instant.EPOCH.plus(Duration.ofDays(day));
        return new Point(new Stamp(day, 1, time.toEpochMilli()), day, true, time);
    }

    private void fill(TimelineId timeline, int lastDay, int... bases) {
        for (int day : bases) {
            store(POLICY.base(timeline, point(day)));
        }
        for (int day = bases[0]; day < lastDay; day++) {
            store(POLICY.segment(timeline, day, point(day + 1)));
        }
    }

    private void store(ObjectName name) {
        bucket.objects.put(name.toString(), new byte[1]);
    }

    private Timeline listed() throws IOException {
        return bucket.timelines(OWN.prefix()).get(0);
    }

    private Session session(int today) throws IOException {
        return new Session(listed(), listed().end().index(), clocks(today));
    }

    private static Clocks clocks(int today) {
        return new Clocks() {
            @Override
            public Instant now() {
                return point(today).time();
            }

            @Override
            public long nanoTime() {
                return 0;
            }
        };
    }

    private void expire(Session session, int today, Duration keep) throws IOException {
        new Retention(() -> session, bucket, new Policy(Recipients.NONE, WEEK, WEEK, keep), clocks(today)).step();
    }

    /** Returns the days of the bases that stay, once it is sure that one range and nothing else is left. */
    private List<Long> expire(int today, Duration keep) throws IOException {
        expire(session(today), today, keep);
        Timeline left = listed();
        Timeline.Range range = left.ranges().get(0);
        assertEquals(left.end(), range.end());
        assertEquals(range.bases().size() + range.end().index() - range.start().index(), left.bytes());
        return left.bases().stream().map(ObjectName::after).toList();
    }

    @Test
    void when_basesAreOlderThanTheWindow_then_theNewestOfThemStays_withAllAfterIt() throws IOException {
        fill(OWN, 20, 1, 5, 12, 14, 19);
        assertEquals(List.of(12L, 14L, 19L), expire(20, WEEK));
    }

    @Test
    void when_allBasesAreOld_then_twoStay() throws IOException {
        fill(OWN, 30, 1, 2, 3, 4);
        assertEquals(List.of(3L, 4L), expire(30, WEEK));
    }

    @Test
    void when_allIsKept_orTheClockJumps_then_nothingExpires() throws IOException {
        fill(OWN, 6, 1, 2, 3, 4);
        assertEquals(List.of(1L, 2L, 3L, 4L), expire(1000, null));
        assertEquals(List.of(1L, 2L, 3L, 4L), expire(1000, WEEK));
    }

    @Test
    void when_thereAreOtherTimelinesAndFiles_then_theyStay() throws IOException {
        for (TimelineId other : List.of(
                new TimelineId("shop", "aa", 10), new TimelineId("shop", "bb", 1), new TimelineId("shop2", "aa", 1))) {
            fill(other, 5, 1, 2, 3, 4);
        }
        bucket.objects.put(OWN.prefix() + "base/before-the-upgrade.trivet.age", new byte[1]);
        Set<String> others = Set.copyOf(bucket.objects.keySet());
        fill(OWN, 30, 1, 2, 3, 4);
        assertEquals(List.of(3L, 4L), expire(30, WEEK));
        assertTrue(bucket.objects.keySet().containsAll(others));
    }

    @Test
    void when_theBucketRefusesDeletes_then_oneIsTried_andTheArchiveStaysWhole() throws IOException {
        fill(OWN, 30, 1, 2, 3, 4);
        Session session = session(30);
        bucket.isWriteOnce = true;
        bucket.calls = 0;
        expire(session, 30, WEEK);
        assertEquals(3, bucket.calls, "two listings and a delete");
        assertFalse(session.needsBase(Duration.ofDays(100)));
    }

    @Test
    void when_aListingMissesAnUpload_then_noGapIsImagined() throws IOException {
        fill(OWN, 3, 1);
        Session session = session(4);
        bucket.afterListing = () -> session.uploaded(ObjectName.ofSegment(OWN, 3, point(4), true), 1);
        expire(session, 4, WEEK);
        assertFalse(session.needsBase(WEEK));
    }

    @Test
    void when_theLogOutgrowsAGibibyteAndTheBase_then_aBaseIsDue() throws IOException {
        fill(OWN, 2, 1);
        Session session = session(2);
        session.uploaded(ObjectName.ofSegment(OWN, 2, point(3), true), 1L << 30);
        assertTrue(session.needsBase(WEEK));
        session.uploaded(ObjectName.ofBase(OWN, point(3), true), 3L << 30);
        session.uploaded(ObjectName.ofSegment(OWN, 3, point(4), true), 2L << 30);
        assertFalse(session.needsBase(WEEK));
    }
}

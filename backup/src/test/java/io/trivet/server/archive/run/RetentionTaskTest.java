package io.trivet.server.archive.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.Stamp;
import io.trivet.server.archive.Timeline;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.age.Recipients;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Here the entry with the index N is written N days after the epoch. */
class RetentionTaskTest {
    private static final TimelineId OWN = new TimelineId("shop", "aa", 1);
    private static final Duration WEEK = Duration.ofDays(7);
    private static final ArchiverPolicy POLICY = new ArchiverPolicy(Recipients.NONE, WEEK, WEEK, null);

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
        bucket.modified.put(name.toString(), point(name.end().index()).time());
    }

    private Timeline listed() throws IOException {
        return bucket.timelines(OWN.prefix()).get(0);
    }

    private static TimelineSession session(int today) {
        return new TimelineSession(OWN, clocks(today));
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

    private void expire(TimelineSession session, int today, Duration keep) throws IOException {
        new RetentionTask(() -> session, bucket, new ArchiverPolicy(Recipients.NONE, WEEK, WEEK, keep), clocks(today))
                .step();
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
    void when_allBasesButTheNewestAreOld_then_twoStay() throws IOException {
        fill(OWN, 30, 1, 2, 3, 29);
        assertEquals(List.of(3L, 29L), expire(30, WEEK));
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
        fill(OWN, 30, 1, 2, 3, 29);
        assertEquals(List.of(3L, 29L), expire(30, WEEK));
        assertTrue(bucket.objects.keySet().containsAll(others));
    }

    @Test
    void when_theBucketRefusesDeletes_then_oneIsTried_andTheArchiveStaysWhole() throws IOException {
        fill(OWN, 30, 1, 2, 3, 29);
        TimelineSession session = session(30);
        bucket.isWriteOnce = true;
        bucket.calls = 0;
        expire(session, 30, WEEK);
        assertEquals(3, bucket.calls, "two listings and a delete");
        assertEquals(4, listed().bases().size());
    }

    @Test
    void when_nothingMoreHasExpired_then_theTimelineIsListedOnce() throws IOException {
        fill(OWN, 20, 12, 14, 19);

        expire(session(20), 20, WEEK);

        assertEquals(1, bucket.calls);
    }

    @Test
    void when_anInterruptedExpiryHasLeftSegments_then_theyAreDeleted() throws IOException {
        fill(OWN, 20, 12, 14, 19);
        store(POLICY.segment(OWN, 11, point(12)));

        assertEquals(List.of(12L, 14L, 19L), expire(20, WEEK));
    }

    @Test
    void when_aLossIsOld_then_itIsRememberedOnlyForAListedBase() throws IOException {
        PlayedCluster clocks = new PlayedCluster(Path.of("unused"));
        TimelineSession session = new TimelineSession(OWN, clocks);
        ObjectName cut = POLICY.base(OWN, point(1));
        ObjectName gone = POLICY.base(OWN, point(2));
        store(cut);
        List.of(cut, gone).forEach(name -> session.lost(new Upload(name, 1, 0, "")));
        clocks.pass(Duration.ofHours(1));
        expire(session, 2, WEEK);
        assertEquals(List.of(true, false), List.of(session.isLost(cut), session.isLost(gone)));
    }

    /** Stores a base under a wrong clock, which is also the bucket's. */
    private void storeMisdated(int day, int claimed) {
        Point wrong = point(claimed);
        ObjectName name =
                POLICY.base(OWN, new Point(new Stamp(day, 1, wrong.stamp().wallMillis()), day, true, wrong.time()));
        store(name);
        bucket.modified.put(name.toString(), wrong.time());
    }

    @Test
    void when_anOldBaseIsOfTheFuture_then_itExpiresWithItsNeighbours() throws IOException {
        fill(OWN, 20, 1, 5, 12, 14, 19);
        storeMisdated(3, 33);
        assertEquals(List.of(12L, 14L, 19L), expire(20, WEEK));
    }

    @Test
    void when_allClocksJumpBeforeABase_then_theWindowStays() throws IOException {
        fill(OWN, 20, 1, 5, 12, 14, 19);
        storeMisdated(20, 1000);
        assertEquals(List.of(1L, 5L, 12L, 14L, 19L, 20L), expire(1000, Duration.ofDays(30)));
    }

    @Test
    void when_objectsAreForOtherRecipients_then_theyExpireOnlyTogether() throws IOException {
        fill(OWN, 20, 1, 5, 12, 14, 19);
        ObjectName stopped = POLICY.base(OWN, point(4)).withRandomPrefix("aaaa");
        List<ObjectName> running = List.of(
                POLICY.base(OWN, point(2)).withRandomPrefix("bbbb"),
                POLICY.segment(OWN, 2, point(3)).withRandomPrefix("bbbb"),
                POLICY.segment(OWN, 3, point(20)).withRandomPrefix("bbbb"));
        store(stopped);
        running.forEach(this::store);

        expire(session(20), 20, WEEK);

        assertEquals(
                running,
                bucket.objects.keySet().stream()
                        .map(ObjectName::parse)
                        .filter(name -> !POLICY.owns(name))
                        .toList());
    }
}

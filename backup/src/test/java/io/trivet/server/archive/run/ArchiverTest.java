package io.trivet.server.archive.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.ArchiveSegment;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.Stamp;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.WorkDirectory;
import io.trivet.server.archive.age.Recipients;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The parts of the archiver, whose steps this thread takes in turn. */
class ArchiverTest {
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Duration TICK = Duration.ofMillis(500);
    private static final ArchiverPolicy POLICY =
            new ArchiverPolicy(Recipients.NONE, INTERVAL, Duration.ofDays(1), null);

    private static final String KEY = "age1emqwhc24m27vq6q6jvaupqt7jaflwr0jcf3zhzuhsn2lnkq2xqhq70wcv2";
    private static final String OTHER_KEY = "age1eaqtp45m6fecrqxy8ryhyztswfaftd2lszeruhh6lkagcx4ngplssygwd8";

    @TempDir
    Path directory;

    private final MemoryBucket bucket = new MemoryBucket();
    private PlayedCluster cluster;
    private WorkDirectory work;
    private ArchiverPolicy policy = POLICY;
    private Parts archiver;

    private final class Parts {
        final List<Member> members = List.copyOf(cluster.nodes);
        final Spool spool = new Spool(bucket);
        final LogFollower follower = new LogFollower(members, bucket, spool, work, policy, cluster);
        final BaseTask bases = new BaseTask(members, follower, bucket, work, policy, cluster);

        final BucketCheckTask bucketCheck = new BucketCheckTask(follower::session, bucket, cluster);

        void run(Duration time) {
            for (long i = 0; i < time.dividedBy(TICK); i++) {
                cluster.pass(TICK);
                for (Loop.Step step : List.<Loop.Step>of(follower::step, spool::step, bases::step, bucketCheck::step)) {
                    try {
                        for (Duration pause = Duration.ZERO; pause.isZero(); ) {
                            pause = step.run();
                        }
                    } catch (IOException e) {
                        System.out.println("a step has failed: " + e.getMessage());
                    }
                }
            }
        }

        Duration age() {
            return follower.session().age();
        }
    }

    @BeforeEach
    void start() throws ArchiveException {
        cluster = new PlayedCluster(directory);
        work = WorkDirectory.create(directory);
        archiver = new Parts();
    }

    @AfterEach
    void stop() {
        work.close();
    }

    /** Runs until all is stored. */
    private void settle() {
        archiver.run(Duration.ofSeconds(15));
    }

    /** Such as {@code aa-1 1..4 7..9}, by indexes. */
    private List<String> ranges() throws IOException {
        return bucket.timelines("").stream()
                .map(timeline ->
                        timeline.id().incarnation() + "-" + timeline.id().number()
                                + timeline.ranges().stream()
                                        .map(range -> " " + range.start().index() + ".."
                                                + range.end().index())
                                        .collect(Collectors.joining()))
                .toList();
    }

    private List<ObjectName> segments() {
        return bucket.objects.keySet().stream()
                .map(ObjectName::parse)
                .filter(name -> !name.isBase())
                .toList();
    }

    private void assertWholeLog() throws IOException {
        TreeMap<Long, Entry> archived = new TreeMap<>();
        for (ObjectName name : segments()) {
            ArchiveSegment.read(name, bucket.get(name.toString()))
                    .entries()
                    .forEach(entry -> archived.put(entry.index(), entry));
        }
        assertEquals(cluster.entries.subList(1, cluster.entries.size()), new ArrayList<>(archived.values()));
        assertEquals(List.of("aa-1 1.." + archived.lastKey()), ranges());
        assertEquals(Duration.ZERO, archiver.age());
    }

    @Test
    void when_writesGoOn_then_eachIsStoredWithinTheInterval_inOneSegmentPerInterval() throws IOException {
        settle();
        for (int i = 0; i < 60; i++) {
            cluster.put("value " + i);
            archiver.run(TICK);
            assertTrue(archiver.age().compareTo(INTERVAL.plus(TICK)) <= 0);
        }
        assertEquals(3, segments().size());
        settle();
        assertWholeLog();
        assertEquals(1, cluster.backups);
    }

    @Test
    void when_theClusterIsIdle_then_eachMinuteCostsNineRequests() {
        PlayedArchiver idle = new PlayedArchiver(cluster, bucket, work, policy);
        idle.run(INTERVAL);
        bucket.calls = 0;
        cluster.elect();
        idle.run(Duration.ofMinutes(10));
        assertEquals(90, bucket.calls);
        cluster.pass(Duration.ofDays(3));
        idle.run(INTERVAL);
        assertEquals(1, bucket.objects.size());
        assertTrue(idle.isComplete());
    }

    @Test
    void when_allIsKeptForAYear_then_anHourListsNoOldObject() {
        for (int day = 365; day > 0; day--) {
            long index = cluster.put("value");
            Point end = new Point(Stamp.of(cluster.entries.get((int) index - 1)), index, true, cluster.now());
            TimelineId timeline = new TimelineId("shop", "aa", 1);
            bucket.objects.put(policy.base(timeline, end).toString(), new byte[1]);
            bucket.objects.put(policy.segment(timeline, index - 1, end).toString(), new byte[1]);
            cluster.pass(Duration.ofDays(1));
        }
        cluster.put("today");
        PlayedArchiver aged = new PlayedArchiver(cluster, bucket, work, policy);
        aged.run(Duration.ofMinutes(1));
        bucket.listed.clear();
        cluster.pass(Duration.ofHours(1));
        aged.run(Duration.ofMinutes(1));

        assertTrue(aged.isComplete());
        assertEquals(2, bucket.listed.size(), "today's base and segment");
    }

    @Test
    void when_theArchiverMayOnlyWrite_then_itIsComplete_andStillNoticesALoss() {
        bucket.isWriteOnly = true;
        settle();
        assertEquals(Duration.ZERO, archiver.age());
        assertEquals(1, cluster.backups);
        bucket.objects.clear();
        cluster.pass(BucketCheckTask.EVERY);
        settle();
        assertEquals(2, cluster.backups);
    }

    @Test
    void when_objectsAreOnlyTouched_orAReadFailsBriefly_then_noBaseIsTaken() throws IOException {
        settle();
        cluster.put("one");
        settle();
        bucket.modified.replaceAll((name, time) -> time.plusSeconds(1));
        cluster.pass(BucketCheckTask.EVERY);
        bucket.unreadable.addAll(bucket.objects.keySet());
        archiver.run(TICK);
        bucket.unreadable.clear();
        settle();
        assertWholeLog();
        assertEquals(1, cluster.backups);
    }

    @Test
    void when_theTargetOfAnIdleClusterIsDown_then_theArchiveFallsBehind() {
        PlayedArchiver idle = new PlayedArchiver(cluster, bucket, work, policy);
        idle.run(INTERVAL);
        assertTrue(idle.isComplete());
        bucket.isDown = true;
        idle.run(Duration.ofMinutes(3));
        assertFalse(idle.isComplete());
    }

    @Test
    void when_theTargetKeepsLosingObjects_then_basesPause_soThatTheAlertFires() {
        bucket.afterListing = bucket.objects::clear;
        archiver.run(Duration.ofMinutes(10));
        assertEquals(4, cluster.backups);
        assertNull(archiver.age());
    }

    @Test
    void when_theLogOutgrowsAGibibyteAndTheBase_then_aBaseIsDue() {
        TimelineSession session = new TimelineSession(new TimelineId("shop", "aa", 1), cluster);
        session.uploaded(new TimelineSession.Base(upload(session, 1, 1, 100), cluster.nanoTime(), true));
        session.uploaded(upload(session, 1, 2, (1L << 30) + 1));
        assertTrue(session.needsBase(INTERVAL));
        session.uploaded(new TimelineSession.Base(upload(session, 2, 2, 3L << 30), cluster.nanoTime(), true));
        session.uploaded(upload(session, 2, 3, 2L << 30));
        assertFalse(session.needsBase(INTERVAL));
    }

    private static Upload upload(TimelineSession session, long after, long last, long bytes) {
        return new Upload(
                POLICY.segment(session.id(), after, new Point(new Stamp(last, 1, 0), last, true, Instant.EPOCH)),
                bytes,
                0,
                "");
    }

    @Test
    void when_aMemberIsDown_orHasCompacted_then_anotherContinues() throws IOException {
        settle();
        cluster.nodes.get(0).isDown = true;
        cluster.put("one");
        settle();
        cluster.put("two");
        cluster.put("three");
        cluster.nodes.get(1).compact();
        archiver.run(LogFollower.GRACE.minus(TICK));
        cluster.nodes.get(0).isDown = false;
        settle();
        assertWholeLog();
    }

    @Test
    void when_thereIsNoQuorum_then_appliedEntriesAreStored_butNoProgressIsReported() throws IOException {
        settle();
        cluster.hasQuorum = false;
        for (int i = 0; i < 7; i++) {
            cluster.put("value");
        }
        settle();
        assertEquals(List.of("aa-1 1..8"), ranges());
        assertTrue(archiver.age().toSeconds() >= 15);
    }

    @Test
    void when_allMembersHaveCompacted_then_aBaseFollowsTheGap() throws IOException {
        settle();
        cluster.put("one");
        settle();
        cluster.put("lost");
        cluster.put("lost too");
        cluster.nodes.forEach(node -> node.compactBefore(4));
        archiver.run(LogFollower.GRACE);
        assertTrue(archiver.age().compareTo(LogFollower.GRACE) >= 0);
        settle();
        cluster.put("after");
        settle();
        assertEquals(List.of("aa-1 1..2 4..5"), ranges());
        assertEquals(Duration.ZERO, archiver.age());
    }

    @Test
    void when_theArchiverIsKilled_then_theNextResumesWithoutAGap_andTakesABase() throws IOException {
        settle();
        cluster.put("stored");
        archiver.run(TICK);
        cluster.put("only in the open segment");
        archiver.run(TICK);
        archiver = new Parts();
        settle();
        assertWholeLog();
        assertEquals(2, cluster.backups);
    }

    @Test
    void when_theArchiverStops_then_itTakesTheLastWrites() throws IOException {
        settle();
        cluster.put("stored");
        archiver.run(TICK);
        cluster.put("last");
        archiver.follower.finish();
        archiver.spool.step();
        assertWholeLog();
    }

    @Test
    void when_twoArchiversRun_then_theirSegmentsOverlapInOneTimeline() throws IOException {
        settle();
        Parts other = new Parts();
        for (int i = 0; i < 10; i++) {
            cluster.put("value " + i);
            (i % 3 == 0 ? other : archiver).run(Duration.ofSeconds(4));
        }
        settle();
        assertWholeLog();
    }

    @Test
    void when_theTargetIsDownForLong_then_fewFilesWait_andNothingIsLost() throws IOException {
        settle();
        assertEquals(Duration.ZERO, archiver.age());
        bucket.isDown = true;
        for (int i = 0; i < 20; i++) {
            cluster.put("value " + i);
            archiver.run(INTERVAL);
            cluster.nodes.forEach(node -> node.compactBefore(cluster.entries.size()));
        }
        assertTrue(archiver.age().toSeconds() >= 200);
        assertEquals(3, Disk.list(work.path()).size(), "the lock, one that waits and one that grows");
        bucket.isDown = false;
        settle();
        assertWholeLog();
    }

    @Test
    @Tag("gate:backup")
    void when_theTargetIsDownUnderLoad_then_theSpoolIsBounded() throws IOException {
        settle();
        bucket.isDown = true;
        byte[] value = new byte[1 << 20];
        new Random(1).nextBytes(value);
        for (int i = 0; i < 100; i++) {
            cluster.put(value);
        }
        settle();
        long bytes = 0;
        for (Path file : Disk.list(work.path())) {
            bytes += Files.size(file);
        }
        assertTrue(bytes > 48 << 20 && bytes < 68 << 20, bytes + " bytes");
        bucket.isDown = false;
        settle();
        assertWholeLog();
    }

    @Test
    void when_theTargetIsDownAtTheStart_then_theIncarnationIsKnownForTheAlert() {
        bucket.isDown = true;
        assertThrows(IOException.class, archiver.follower::step);
        assertEquals("aa", archiver.follower.incarnation());
        assertNull(archiver.follower.session());
    }

    @Test
    void when_aSegmentCannotBeWritten_then_itsEntriesAreReadAgain() throws IOException {
        settle();
        Disk.deleteTree(work.path());
        Files.createFile(work.path());
        cluster.put("one");
        assertThrows(IOException.class, archiver.follower::step);
        Files.delete(work.path());
        settle();
        assertWholeLog();
    }

    @Test
    void when_aWaitingSegmentIsDeleted_then_aBaseFollowsTheGap() throws IOException {
        settle();
        cluster.put("one");
        archiver.follower.step();
        Disk.deleteTree(work.path());
        settle();
        assertEquals(List.of("aa-1 1..1 2..2"), ranges());
    }

    @Test
    void when_theClusterIsRestored_then_aTimelineBegins_andTheOldOneGetsItsLastWrites() throws IOException {
        settle();
        cluster.put("stored");
        archiver.run(TICK);
        cluster.put("in the open segment");
        archiver.run(TICK);
        cluster.rollBack(1);
        cluster.incarnation = "bb";
        settle();
        assertEquals(List.of("aa-1 1..3", "bb-1 1..1"), ranges());
    }

    @Test
    void when_theClusterIsRolledBack_andRepeatsIndexAndTerm_then_theNumberRises() throws IOException {
        settle();
        cluster.put("forgotten");
        settle();
        cluster.rollBack(1);
        cluster.put("in its place");
        cluster.put("more");
        archiver = new Parts();
        settle();
        assertEquals(List.of("aa-1 1..2", "aa-2 3..3"), ranges());

        cluster.rollBack(2);
        settle();
        archiver = new Parts();
        cluster.put("resumed");
        settle();
        assertEquals(List.of("aa-1 1..2", "aa-2 3..3", "aa-3 2..3"), ranges());
    }

    @Test
    void when_theClusterIsRolledBackDuringABase_then_theOldTimelineDoesNotGetIt() throws IOException {
        settle();
        cluster.put("one");
        cluster.put("two");
        cluster.pass(Duration.ofDays(2));
        cluster.beforeBackup = () -> {
            cluster.rollBack(1);
            cluster.put("other");
            cluster.beforeBackup = () -> {};
        };
        settle();
        assertEquals(List.of("aa-1 1..3", "aa-2 2..2"), ranges());
        assertEquals(1, bucket.timelines("shop/aa-1/").get(0).bases().size());
    }

    @Test
    void when_aBaseIsAheadOfTheLog_then_itWaits_andTheArchiveIsNotComplete() throws IOException {
        cluster.beforeBackup = () -> cluster.put("meanwhile");
        archiver.follower.step();
        archiver.follower.step();
        archiver.bases.step();
        archiver.follower.step();
        archiver.bases.step();
        assertTrue(bucket.objects.isEmpty());
        archiver.spool.step();
        assertNull(archiver.age());
        archiver.bases.step();
        assertEquals(List.of("aa-1 2..2"), ranges());
    }

    /** The manifest is dated after the checkpoint, and lacks what is written in between. */
    @Test
    void when_aBaseTakesLong_then_itsTimeIsThatOfTheRequest() throws IOException {
        archiver.follower.step();
        archiver.follower.step();
        Instant asked = cluster.now();
        cluster.beforeBackup = () -> cluster.pass(Duration.ofMinutes(1));
        archiver.bases.step();
        settle();
        assertEquals(asked, ObjectName.parse(bucket.objects.firstKey()).end().time());
    }

    @Test
    void when_theArchiversClockIsAhead_then_noObjectPromisesTheFuture() {
        cluster.skew = Duration.ofHours(1);
        settle();
        cluster.put("one");
        settle();
        cluster.skew = Duration.ZERO;
        assertEquals(2, bucket.objects.size());
        for (String name : bucket.objects.keySet()) {
            assertFalse(ObjectName.parse(name).end().time().isAfter(cluster.now()), name);
        }
    }

    @Test
    void when_theBucketIsEmptied_then_theNextListingLeadsToABase() throws IOException {
        settle();
        cluster.put("one");
        settle();
        bucket.objects.clear();
        cluster.pass(BucketCheckTask.EVERY);

        settle();
        assertEquals(List.of("aa-1 2..2"), ranges());
    }

    private void restartWith(String... keys) {
        policy = new ArchiverPolicy(Recipients.of(List.of(keys)), INTERVAL, POLICY.baseEvery(), null);
        archiver = new Parts();
    }

    @Test
    void when_theRecipientsChange_then_theArchiveIsNotCompleteUntilTheyHaveABase() throws IOException {
        restartWith(KEY);
        settle();
        restartWith(OTHER_KEY, KEY);
        cluster.put("for both keys");
        archiver.follower.step();
        archiver.follower.step();
        archiver.spool.step();

        assertNull(archiver.age());

        restartWith(OTHER_KEY, KEY);
        settle();
        assertEquals(2, cluster.backups);
        assertEquals(Duration.ZERO, archiver.age());
        assertEquals(List.of("aa-1 1..2"), ranges());

        String fingerprint = policy.recipients().fingerprint();
        restartWith(KEY.toUpperCase(Locale.ROOT), " " + OTHER_KEY);
        assertEquals(fingerprint, policy.recipients().fingerprint(), "these are the same keys");
    }

    @Test
    void when_theClocksDifferByDays_then_aBaseIsNotDueAfterEachWrite() {
        cluster.skew = Duration.ofDays(2);
        for (int i = 0; i < 3; i++) {
            cluster.put("value");
            settle();
        }
        assertEquals(1, cluster.backups);
    }

    @Test
    void when_eachBaseFails_then_nodesAreAskedEverMoreRarely() {
        cluster.sendsGarbage = true;
        PlayedArchiver failing = new PlayedArchiver(cluster, bucket, work, policy);
        failing.run(Duration.ofMinutes(10));
        assertTrue(cluster.backups <= 12 * cluster.nodes.size(), cluster.backups + " backups");
        cluster.sendsGarbage = false;
        failing.run(Duration.ofMinutes(5));
        assertTrue(failing.isComplete());
    }

    @Test
    void when_anEntryIsOfALaterRelease_then_theArchiverAsksForAnUpgrade_andReportsNoProgress() {
        settle();
        cluster.put("of a later release");
        cluster.isOfLaterRelease = true;
        IOException failure = assertThrows(IOException.class, archiver.follower::step);
        assertTrue(failure.getMessage().endsWith("upgrade the archiver"), failure.getMessage());
        settle();
        assertTrue(archiver.age().toSeconds() >= 15);
    }
}

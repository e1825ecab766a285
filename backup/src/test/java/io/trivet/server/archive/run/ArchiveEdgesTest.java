package io.trivet.server.archive.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Stamp;
import io.trivet.server.archive.WorkDirectory;
import io.trivet.server.archive.age.Identities;
import io.trivet.server.archive.replay.Archive;
import io.trivet.server.archive.replay.ChangeLog;
import io.trivet.server.archive.replay.Extraction;
import io.trivet.server.archive.replay.ExtractionGoal;
import io.trivet.server.archive.replay.ReplaySession;
import io.trivet.server.archive.replay.TimelineChoice;
import io.trivet.server.archive.run.ArchiveWorld.Event;
import io.trivet.server.archive.run.ArchiveWorld.KeyPair;
import io.trivet.server.backup.FileTarget;
import io.trivet.server.backup.Progress;
import io.trivet.statemachine.changes.KeyChange;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sequences that the model does not draw, or does not judge. */
@Tag("gate:backup")
class ArchiveEdgesTest {
    private final List<String> notes = new ArrayList<>();
    private WorkDirectory work;
    private ArchiveWorld world;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        work = WorkDirectory.create(directory);
        world = new ArchiveWorld(work, new Random(1));
        world.apply(Event.WRITE);
    }

    @AfterEach
    void close() throws Exception {
        work.close();
    }

    @Test
    void when_anUnreadableSegmentGetsASuccessor_then_itIsStillReplaced() throws Exception {
        world.apply(Event.WRITE);
        world.bucket.unreadable.add(newest().toString());
        world.run(Duration.ofSeconds(44));
        assertFalse(isComplete()); // the check fails on it
        apply(Event.WRITE, Event.MINUTES, Event.MINUTES);

        assertTrue(isComplete());
        assertEquals(lastWrite(world.production), extract(new ExtractionGoal.Latest()));
    }

    @Test
    void when_theTargetHasNoRoomForABase_then_oldOnesStillExpire() {
        apply(Event.WRITE, Event.RESTART, Event.WRITE, Event.RESTART, Event.WRITE, Event.RESTART, Event.WRITE);
        apply(Event.RESTART);
        world.bucket.refusesPut = name -> name.contains("/base/") && bases().size() >= 6;
        for (int day = 0; day < 10; day++) {
            world.apply(Event.DAY);
        }

        assertTrue(isComplete(), bases().size() + " bases, the oldest " + bases().get(0));
    }

    @Test
    void when_aCopyHasStoredABase_then_itHidesNoConflict() throws Exception {
        PlayedCluster copy = new PlayedCluster(world.production);
        copy.put("drill");
        new PlayedArchiver(copy, world.bucket, work, world.archivers.get("first").policy).run(Duration.ofSeconds(5));
        world.production.put("real");
        world.run(Duration.ofSeconds(11));
        long revision = world.production.entries.size();
        world.production.put("later");
        world.apply(Event.MINUTES);

        assertNotEquals(lastWrite(copy), extract(new ExtractionGoal.Revision(revision)));
    }

    @Test
    void when_theArchiveWasCopied_then_aDeadTimelineIsNotResumed() {
        apply(Event.WRITE, Event.ROLL_BACK, Event.WRITE, Event.KILL);
        assertEquals(2, newest().timeline().number());
        world.bucket.modified.replaceAll(
                (name, time) -> world.production.realTime().plusSeconds(name.contains("aa-1/") ? 1 : 0));
        apply(Event.WRITE, Event.WRITE, Event.WRITE, Event.COMPACT, Event.RESTART);

        assertNotEquals(1, newest().timeline().number());
    }

    @Test
    void when_theLogIsCompactedAfterADrill_then_theTimelineOfTheCopyIsNotResumed() {
        PlayedCluster copy = new PlayedCluster(world.production);
        ArchiverPolicy policy = world.archivers.get("first").policy;
        apply(Event.WRITE, Event.KILL);
        copy.put("drill");
        new PlayedArchiver(copy, world.bucket, work, policy).run(Duration.ofSeconds(20));
        assertEquals(2, newest().timeline().number());
        apply(Event.WRITE, Event.COMPACT, Event.RESTART);

        assertNotEquals(2, newest().timeline().number());
    }

    @Test
    void when_aBaseWasFoundToBeCut_then_theOneBeforeItStays() throws Exception {
        apply(Event.DAY, Event.BASES_FAIL, Event.WRITE);
        long revision = world.production.entries.size();
        String wanted = lastWrite(world.production);
        world.production.pass(Duration.ofHours(20)); // that revision is current until here
        apply(Event.WRITE, Event.HEAL, Event.CUT_BASE, Event.MINUTES, Event.DAY);
        assertEquals(wanted, extract(new ExtractionGoal.Revision(revision)));
        world.production.pass(Duration.ofHours(6));
        apply(Event.WRITE);

        assertEquals(wanted, extract(new ExtractionGoal.Revision(revision)));
    }

    @Test
    void when_anotherKeyReturnsBetweenTwoListings_then_itsNewBaseStays() throws Exception {
        ArchiverPolicy policy = world.archivers.get("first").policy;
        apply(Event.SECOND_KEY, Event.SECOND_ENDS, Event.WRITE);
        world.bucket.isWriteOnce = true;
        apply(Event.DAY, Event.DAY, Event.DAY, Event.DAY);
        world.bucket.isWriteOnce = false;
        ObjectName fresh = bases().get(bases().size() - 1).withRandomPrefix(KeyPair.SECOND.fingerprint);
        world.bucket.afterListing = () -> {
            world.bucket.objects.put(fresh.toString(), new byte[1]);
            world.bucket.afterListing = () -> {};
        };
        var session = new io.trivet.server.archive.run.TimelineSession(fresh.timeline(), world.production);
        new RetentionTask(() -> session, world.bucket, policy, world.production).step();

        assertTrue(world.bucket.objects.containsKey(fresh.toString()));
    }

    @Test
    void when_aCopyHasWrittenFurther_then_theFirstWriteOfTheOriginalLeavesTheTimeline() throws Exception {
        PlayedCluster copy = new PlayedCluster(world.production);
        copy.put("drill");
        copy.put("more");
        new PlayedArchiver(copy, world.bucket, work, world.archivers.get("first").policy).run(Duration.ofSeconds(5));
        world.production.put("real");
        world.run(Duration.ofSeconds(5));

        assertTrue(extract(new ExtractionGoal.Latest()).startsWith("2 timelines"));
        ExtractionGoal drill = new ExtractionGoal.Revision(copy.entries.size());
        assertTrue(extract(drill).contains("shop/aa-1 has forked"));
        assertTrue(extract(drill, new TimelineChoice("shop/aa-1", false)).contains("shop/aa-1 has forked"));
        assertEquals(lastWrite(copy), extract(drill, new TimelineChoice("shop/aa-1", true)));
        assertTrue(notes.toString().contains("those of a copy"), notes::toString);
    }

    @Test
    void when_copiesWriteWhileTheArchiverIsDown_then_eachForkIsRecorded_alsoInAWriteOnceBucket() throws Exception {
        world.bucket.isWriteOnce = true;
        for (int drill = 0; drill < 2; drill++) {
            apply(Event.WRITE);
            TimelineChoice old =
                    new TimelineChoice(world.archivers.get("first").timeline.toString(), false);
            apply(Event.KILL, Event.CLONE, Event.CLONE_WRITES, Event.SECOND_ENDS, Event.RESTART);

            assertTrue(extract(new ExtractionGoal.Latest(), old).contains("has forked"));
            assertEquals(
                    lastWrite(world.production),
                    extract(new ExtractionGoal.Revision(world.production.entries.size()), old));
        }
    }

    @Test
    void when_bothSidesHaveLeft_then_eachTimelineGivesItsOwnData_withoutAWarning() throws Exception {
        apply(Event.CLONE, Event.CLONE_WRITES, Event.WRITE);

        for (PlayedArchiver side : world.archivers.values()) {
            assertEquals(
                    lastWrite(side.cluster),
                    extract(new ExtractionGoal.Latest(), new TimelineChoice(side.timeline.toString(), false)));
        }
        assertEquals(List.of(), notes);
    }

    @Test
    void when_anOldCopyArchives_then_theOriginalKeepsItsTimeline_alsoAfterARestart() throws Exception {
        PlayedCluster copy = new PlayedCluster(world.production);
        apply(Event.WRITE);
        new PlayedArchiver(copy, world.bucket, work, world.archivers.get("first").policy).run(Duration.ofSeconds(10));
        apply(Event.RESTART, Event.WRITE);

        assertEquals(List.of(), world.forks());
        assertEquals(1, world.archivers.get("first").timeline.number());
    }

    @Test
    void when_twoArchiversSeeRestartsAndRollbacks_then_noForkIsRecorded() {
        apply(Event.SECOND_ARCHIVER, Event.WRITE, Event.RESTART, Event.WRITE, Event.ROLL_BACK, Event.WRITE);

        assertEquals(List.of(), world.forks());
    }

    @Test
    void when_theOriginalOutlivesTheStartOfARestoredCopy_then_thatCopyMustBeNamed() throws Exception {
        apply(Event.CLONE_RESTORED, Event.WRITE, Event.CLONE_WRITES);

        assertTrue(extract(new ExtractionGoal.At(newest().end().time())).contains("may be the timeline of a copy"));
    }

    @Test
    void when_aQuietCopyHasStoredABaseAfterAWriteOfTheOriginal_then_noTimeLacksThatWrite() throws Exception {
        Instant start = world.production.realTime();
        world.production.put("common");
        world.run(Duration.ofSeconds(1));
        PlayedCluster copy = new PlayedCluster(world.production);
        world.production.put("real");
        world.run(Duration.ofSeconds(2));
        ExtractionGoal.At time = new ExtractionGoal.At(world.production.realTime());
        world.archivers.put("clone", new PlayedArchiver(copy, world.bucket, work, world.archivers.get("first").policy));
        apply(Event.MINUTES);

        assertTrue(extract(time).contains("the nearest point is --revision " + copy.entries.size()));
        assertEquals(lastWrite(world.production), extract(time, inStatus()));
        ChangeLog changes = new ChangeLog(session(), start, time.time(), new Discarded());
        assertTrue(assertThrows(ArchiveException.class, () -> changes.run(TimelineChoice.NONE))
                .getMessage()
                .contains("incomplete"));
    }

    @Test
    void when_theOriginalWasQuietUntilAFork_then_itsTimelineHasThatTime() throws Exception {
        ExtractionGoal time = new ExtractionGoal.At(world.production.realTime());
        apply(Event.CLONE, Event.CLONE_WRITES);

        assertEquals(lastWrite(world.production), extract(time, inStatus()));
    }

    @Test
    void when_aPointIsBeforeARollback_then_theRefusalMentionsTheEarlierTimeline() throws Exception {
        ExtractionGoal early = new ExtractionGoal.Revision(world.production.entries.size());
        apply(Event.WRITE, Event.WRITE, Event.WRITE, Event.WRITE, Event.ROLL_BACK);

        assertTrue(extract(early, inStatus()).contains("an earlier timeline"));
    }

    @Test
    void when_aCopyThatIsBehindBeginsATimeline_andTheOriginalWritesOn_then_anExtractOfTheCopyWarns() throws Exception {
        PlayedCluster copy = new PlayedCluster(world.production);
        apply(Event.WRITE, Event.WRITE);
        PlayedArchiver clone = new PlayedArchiver(copy, world.bucket, work, world.archivers.get("first").policy);
        world.archivers.put("clone", clone);
        apply(Event.MINUTES, Event.WRITE);

        extract(new ExtractionGoal.Latest(), new TimelineChoice(clone.timeline.toString(), false));

        assertTrue(notes.stream().anyMatch(note -> note.contains("may be a copy's")), notes::toString);
    }

    @Test
    void when_aCopyLeavesAFork_andUploadsNothingMore_then_theTimelineOfTheOriginalLacksItsWrites() throws Exception {
        apply(Event.CLONE, Event.REWRITE, Event.ROLL_BACK);
        PlayedCluster copy = world.archivers.get("clone").cluster;
        world.bucket.refusesPut = name -> !world.forks().isEmpty();
        apply(Event.CLONE_WRITES);

        assertEquals(1, world.forks().size());
        assertNotEquals(lastWrite(copy), extract(new ExtractionGoal.Revision(copy.entries.size()), inStatus()));
    }

    @Test
    void when_twoArchiversOfACopyJoinATimelineInTurn_then_itsForkHidesWhatTheSecondHasClaimed() throws Exception {
        PlayedCluster copy = new PlayedCluster(world.production);
        ArchiverPolicy policy = world.archivers.get("first").policy;
        PlayedArchiver early = new PlayedArchiver(copy, world.bucket, work, policy);
        PlayedArchiver late = new PlayedArchiver(copy, world.bucket, work, policy);
        PlayedArchiver.run(copy, List.of(early, late), Duration.ofSeconds(5));
        long common = copy.entries.size();
        world.production.put("undone");
        world.run(Duration.ofSeconds(20));
        world.production.rollBack(common);
        world.run(Duration.ofSeconds(20));
        TimelineChoice joined = inStatus();
        early.run(Duration.ofSeconds(20));
        copy.put("drill");
        early.run(Duration.ofSeconds(20));
        late.run(Duration.ofSeconds(20));
        assertEquals(joined.timeline(), late.timeline.toString());
        world.run(Duration.ofSeconds(20));

        assertTrue(extract(new ExtractionGoal.Revision(common + 1), joined).contains("has forked"));
        assertEquals(lastWrite(world.production), extract(new ExtractionGoal.Revision(common), joined));
        assertEquals(
                lastWrite(copy),
                extract(new ExtractionGoal.Revision(common + 1), new TimelineChoice(joined.timeline(), true)));
    }

    private TimelineChoice inStatus() {
        return new TimelineChoice(world.archivers.get("first").timeline.toString(), false);
    }

    private static final class Discarded implements ChangeLog.Output {
        @Override
        public void changed(Instant time, KeyChange change) {}

        @Override
        public boolean flush() {
            return true;
        }
    }

    private void apply(Event... events) {
        List.of(events).forEach(world::apply);
    }

    private boolean isComplete() {
        return world.archivers.get("first").isComplete();
    }

    private ObjectName newest() {
        return world.objects().get(world.objects().size() - 1);
    }

    private List<ObjectName> bases() {
        return world.objects().stream().filter(ObjectName::isBase).toList();
    }

    private static String lastWrite(PlayedCluster cluster) {
        return "the write at "
                + Stamp.of(cluster.entries.get(cluster.entries.size() - 1)).wallMillis();
    }

    /** As {@link #lastWrite}, or the refusal. */
    private String extract(ExtractionGoal goal) throws Exception {
        return extract(goal, TimelineChoice.NONE);
    }

    private ReplaySession session() throws Exception {
        Path key = Files.writeString(work.newFile(), KeyPair.FIRST.secret);
        Archive archive = new Archive(world.bucket, Identities.read(List.of(key), System.in));
        return new ReplaySession(archive, work, Progress.NONE, notes::add, world.production::realTime);
    }

    private String extract(ExtractionGoal goal, TimelineChoice choice) throws Exception {
        try {
            return "the write at "
                    + new Extraction(session(), goal, new FileTarget(work.newFile(), true), "test")
                            .run(choice)
                            .saved()
                            .wallMillis();
        } catch (ArchiveException e) {
            return e.getMessage();
        }
    }
}

package io.trivet.server.cli.archive;

import static io.trivet.server.Run.trivet;
import static io.trivet.server.archive.replay.PlayedHistory.bytes;
import static io.trivet.server.archive.replay.PlayedHistory.corrupt;
import static io.trivet.server.archive.replay.PlayedHistory.put;
import static io.trivet.server.archive.replay.PlayedHistory.time;
import static io.trivet.server.cli.archive.Commands.nearest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.trivet.server.Run;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.replay.PlayedHistory;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.CopiedRecord;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.MigrationStep;
import io.trivet.statemachine.command.MigrationStep.Position;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which state {@code archive extract} writes. */
@Tag("gate:backup")
class ExtractPointTest extends WithHistory {
    @Test
    void when_aTimeIsGiven_then_theEntriesUpToThatMillisecondAreIn() throws Exception {
        history.puts("a", "b", "c");
        history.segment();

        assertEquals(history.digest(2), commands.digest("--at " + time(3).minusMillis(1)));
        assertEquals(history.digest(3), commands.digest("--at " + time(3)));
        assertEquals(time(3), BackupFile.inspect(commands.file).manifest().created());
    }

    @Test
    void when_aBaseIsInsideASegment_then_onlyLaterEntriesAreApplied() throws Exception {
        history.puts("a", "b");
        history.base();
        history.puts("a", "c");
        history.segment();
        corrupt(firstBase);

        assertFalse(commands.extract("--latest")
                .expect(0, "revision 5, index 5, timeline shop/abc-1")
                .err()
                .contains("corrupt"));
        assertEquals(history.digest(5), commands.digest());
    }

    @Test
    void when_segmentsOverlapAndTheClockGoesBackOverMidnight_then_theOrderIsThatOfTheLog() throws Exception {
        history.shiftClock(Duration.ofMinutes(1));
        history.puts("a", "b", "c");
        history.segment();
        history.shiftClock(Duration.ofMinutes(-1));
        history.puts("d", "e", "f");
        history.segment(2, history.point(6));
        history.segment(3, history.point(5));
        history.segment(6, history.point(7));

        assertEquals(history.digest(7), commands.digest("--latest"));
        assertEquals(history.digest(5), commands.digest("--revision 5"));
    }

    @Test
    void when_aTimeIsOutsideTheRanges_then_theNearestPointsAreNamed_andWork() throws Exception {
        history.puts("a");
        history.segment();
        history.puts("lost", "b");
        history.base();

        Run inGap = commands.extract("--at " + time(3)).expect(8, "after index 2 is missing");
        assertEquals(List.of("--revision 2", "--revision 4"), nearest(inGap));
        assertEquals(nearest(inGap), nearest(commands.extract("--revision 3").expect(8)));
        assertEquals(history.digest(2), commands.digest(nearest(inGap).get(0)));
        assertEquals(history.digest(4), commands.digest(nearest(inGap).get(1)));
        assertEquals(
                List.of("--revision 1"),
                nearest(commands.extract("--at " + time(1)).expect(8, "before: none")));
        assertEquals(
                List.of("--revision 4"),
                nearest(commands.extract("--at " + time(4).plusMillis(501)).expect(8)));
    }

    @Test
    void when_aRevisionIsInsideASharedEntry_then_theEntryIsCut_andTheBackupRestores() throws Exception {
        Command failing = new Command.Put(bytes("a"), bytes(""), "", new Condition.Absent());
        history.write(put("a"), failing, put("b"), put("c"), put("d"));
        history.puts("e");
        history.segment();

        assertEquals("2 [a]", commands.content("--revision 2", "a", "b", "c", "d", "e"));
        assertEquals(history.digest(2), commands.digest("--revision 5"));
        assertEquals("4 [a, b, c]", commands.content("--revision 4", "a", "b", "c", "d", "e"));
        Path config = Files.writeString(
                commands.directory.resolve("n1.yaml"),
                "cluster_id: shop\nnode_id: n1\ndata_dir: " + commands.directory.resolve("n1") + "\n");
        trivet("restore", commands.file.toString(), "--config", config.toString())
                .expect(0, "3 keys", "above 6,");
    }

    @Test
    void when_entriesHaveTheSameRevision_then_theLastIsTaken() throws Exception {
        history.write(new Command.GrantLease(7, 60_000, "1m"));
        history.segment();
        history.write(new Command.GrantLease(8, 60_000, "1m"));
        history.write(new Command.GrantLease(9, 60_000, "1m"), put("a"));
        history.segment();

        assertEquals(history.digest(3), commands.digest("--revision 1"));
    }

    @Test
    void when_leasesExpireInOneEntry_then_eachRevisionCanBeExtracted() throws Exception {
        history.write(new Command.GrantLease(7, 1000, "1s"), new Command.GrantLease(8, 1000, "1s"));
        history.write(
                put("t", new Lifetime.Ttl(1000)), put("a", new Lifetime.OfLease(7)), put("b", new Lifetime.OfLease(8)));
        for (int i = 0; i < 3; i++) {
            history.write(new Command.Expire(List.of(), List.of()));
        }
        history.write(new Command.Expire(List.of(bytes("t")), List.of(7L, 8L)));
        history.segment();

        assertEquals(history.digest(6), commands.digest("--revision 4"));
        assertEquals("5 [a, b]", commands.content("--revision 5", "t", "a", "b"));
        assertEquals("6 [b]", commands.content("--revision 6", "t", "a", "b"));
        assertEquals(history.digest(7), commands.digest("--latest"));
    }

    @Test
    void when_aMigrationSkipsRevisions_then_onlyThoseThatTheClusterHadAreExtracted() throws Exception {
        history.write(new Command.Migrate(5, new MigrationStep.Begin(100)));
        history.write(new Command.Migrate(
                5,
                new MigrationStep.Copy(
                        new MigrationStep.Position(100, new byte[0]),
                        new MigrationStep.Position(100, null),
                        List.of())));
        history.write(new Command.Migrate(
                5, new MigrationStep.Follow(List.of(created("a", 101), created("b", 101), created("c", 102)))));
        history.segment();

        assertEquals(
                List.of("--revision 1", "--revision 100"),
                nearest(commands.extract("--revision 50").expect(8, "never had")));
        commands.extract("--at " + time(2)).expect(8, "only a part");
        assertEquals("101 [a, b]", commands.content("--revision 101", "a", "b", "c"));
    }

    private static CopiedRecord created(String key, long revision) {
        return new CopiedRecord(bytes(key), revision, revision, 1, 0, bytes("v"));
    }

    @Test
    void when_namesHaveUpperBounds_then_theRevisionIsFoundByReplay() throws Exception {
        history.puts("a", "b", "c");
        history.segment(1, new Point(history.point(2).stamp(), 9, false, time(2)));
        history.segment(2, new Point(history.point(4).stamp(), 9, false, time(4)));

        commands.run("list").expect(0, "(revision at most 9)");
        assertEquals(history.digest(3), commands.digest("--revision 3"));
        commands.extract("--revision 7").expect(8, "before: --revision 4 (" + time(4));
    }

    @Test
    void when_theLevelRises_then_theReplayFollows() throws Exception {
        try (PlayedHistory old = new PlayedHistory(commands.archive, "old/abc-1", Level.CLUSTER_TIME)) {
            Command longValue = new Command.Put(bytes("long"), new byte[20_000], "", Condition.ALWAYS);
            old.base();
            old.write(longValue);
            old.write(new Command.RaiseLevel(Level.NEWEST));
            old.write(longValue);
            old.segment();

            assertEquals(old.digest(4), commands.digest("--latest --timeline old"));
        }
    }

    @Test
    void when_aMigrationWasAborted_then_theCopyIsTheRevisionBefore() throws Exception {
        try (PlayedHistory moved = new PlayedHistory(commands.archive, "moved/abc-1")) {
            List<CopiedRecord> records = List.of(new CopiedRecord(bytes("a"), 9, 9, 1, 0, bytes("1")));
            moved.base();
            Stream.of(
                            new MigrationStep.Begin(9),
                            new MigrationStep.Copy(new Position(9, new byte[0]), new Position(9, null), records),
                            new MigrationStep.Abort(),
                            new MigrationStep.Abort())
                    .forEach(step -> moved.write(new Command.Migrate(7, step)));
            moved.segment();

            assertEquals(moved.digest(3), commands.digest("--revision 9 --timeline moved"));
            assertEquals(moved.digest(5), commands.digest("--revision 10 --timeline moved"));
        }
    }

    @Test
    void when_aForkIsRecorded_then_laterPointsNeedAClaimOrTheOption() throws Exception {
        history.puts("common");
        history.segment();
        history.puts("drill");
        history.segment();
        Files.createFile(commands.archive.resolve("shop/abc-1/log/fork-2-2-0000-to-70.txt"));
        Files.createFile(commands.archive.resolve("shop/abc-1/log/fork-3-3-0000-to-90.txt"));

        assertEquals(history.digest(2), commands.digest("--revision 2"));
        commands.extract("--latest").expect(8, "has forked", "--timeline shop/abc-70", "--ignore-fork");
        commands.extract("--revision 3 --timeline 70").expect(8, "before: --revision 2 --timeline shop/abc-70");
        assertEquals(history.digest(3), commands.digest("--revision 3 --timeline 90"));
        commands.extract("--latest --ignore-fork").expect(2, "needs --timeline");
        commands.extract("--latest --timeline abc-1 --ignore-fork").expect(0, "revision 3,", "WARNING");
        assertEquals(
                1,
                commands.run("changes --from 2000-01-01T00:00:00Z")
                        .expect(8, "\tcommon", "has forked")
                        .out()
                        .lines()
                        .count());
        commands.run("list").expect(0, "(revision 2)\n  fork: ");
    }

    @Test
    void when_severalTimelinesCouldBeMeant_then_theyAreListed() throws Exception {
        history.puts("a", "b");
        history.segment();
        try (PlayedHistory empty = new PlayedHistory(commands.archive, "shop/abc-12")) {
            empty.base();
        }

        commands.extract("--latest").expect(2, "--timeline shop/abc-1 ", "--timeline shop/abc-12 ");
        commands.extract("--revision 1").expect(2, "2 timelines have revision 1");
        commands.extract("--latest --timeline abc").expect(2, "2 timelines match");
        commands.extract("--latest --timeline xyz").expect(2, "no timeline is called 'xyz'");
        commands.extract("--revision 2").expect(2, "may be the timeline of a copy");
        commands.extract("--revision 2 --timeline shop/abc-1").expect(0, "revision 2,");
        commands.extract("--latest --timeline 12").expect(0, "revision 1,");
        assertEquals(history.digest(3), commands.digest("--latest --timeline shop/abc-1"));
        assertEquals(
                history.digest(3),
                commands.digest(nearest(commands.extract("--revision 9").expect(8, "--timeline"))
                        .get(0)));
    }

    /** The original's archiver still runs, but has nothing to upload. */
    @ParameterizedTest
    @ValueSource(strings = {"shop/def-1", "drill/def-1"})
    void when_onlyADrillHasThePoint_then_itIsNotTakenForTheIdleOriginal(String timeline) throws Exception {
        try (PlayedHistory drill = new PlayedHistory(commands.archive, timeline)) {
            drill.puts("a");
            drill.puts("b");
            drill.base();
            drill.puts("drill");
            drill.segment();
        }
        String time = PlayedHistory.time(4).toString();

        commands.extract("--at " + time).expect(2, "--timeline shop/abc-1 ", "--timeline " + timeline);
        commands.extract("--revision 4").expect(2, "--timeline shop/abc-1 ", "--timeline " + timeline);
        commands.run("changes --from " + time).expect(2, "--timeline shop/abc-1 ", "--timeline " + timeline);
        commands.extract("--at " + time + " --timeline def").expect(0, "revision 4,");
    }

    @Test
    void when_theCommandLineIsWrong_then_nothingIsWritten() throws Exception {
        commands.extract("--force").expect(2, "exactly one of");
        commands.extract("--latest --revision 1").expect(2, "exactly one of");
        commands.extract("--at 2026-12-31T14:05").expect(2, "has no time zone", "'2026-12-31 14:05 UTC'");
        commands.extract("--latest --tmp " + commands.directory.resolve("none")).expect(2, "--tmp");
        commands.run("extract " + commands.directory + " --latest").expect(2, "must name a file");
        Files.writeString(commands.file, "precious");
        commands.run("extract " + commands.file + " --latest").expect(2, "--force");
        assertEquals("precious", Files.readString(commands.file));
        commands.run("extract " + commands.file + " --latest --force").expect(0);
    }
}

package io.trivet.server.cli.archive;

import static io.trivet.server.archive.replay.PlayedHistory.bytes;
import static io.trivet.server.archive.replay.PlayedHistory.corrupt;
import static io.trivet.server.archive.replay.PlayedHistory.put;
import static io.trivet.server.archive.replay.PlayedHistory.time;
import static io.trivet.server.cli.archive.Commands.nearest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.Run;
import io.trivet.server.archive.replay.PlayedHistory;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.storage.GarbageCollector.Urgency;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What {@code extract} and {@code verify} do with objects that are unusable. */
@Tag("gate:backup")
class DamagedArchiveTest extends WithHistory {
    private static final String OLD_RECIPIENT = "age1r5mjl6h07w3kpy657u8swprru795tu99cjg7gx5334y9xcmzy32q9d2j60";
    private static final String OLD_KEY = "AGE-SECRET-KEY-1X5VKSTV7ATYM6XYKH4KG9ESRELFJNLLMKYS8GT5QZ2AFVHN84D4ST6G9X4";
    private static final String NEW_RECIPIENT = "age1kjvfgtrd9m0n4vxz3pg9ldpk6qsxz4qmjv326tnwhtavd7stgc6syf2ydd";
    private static final String NEW_KEY = "AGE-SECRET-KEY-1A8TC3Z0FLX6KMWUJCL79LAZJC6XDCXL7WW67LFL2DPE46RF5D3XQS3KATG";

    private static String name(Path object) {
        return object.getFileName().toString();
    }

    @Test
    void when_aSegmentIsCorrupt_then_itIsNamed_withPointsOnBothSidesThatWork() throws Exception {
        history.puts("a");
        history.segment();
        history.puts("b", "c");
        Path damaged = history.segment();
        history.puts("d", "e");
        history.segment();
        history.base();
        corrupt(damaged);

        Run refused = commands.extract("--at " + time(5)).expect(8, name(damaged) + " is corrupt");

        assertEquals(List.of("--revision 2", "--revision 6"), nearest(refused));
        assertEquals(history.digest(2), commands.digest(nearest(refused).get(0)));
        assertEquals(history.digest(6), commands.digest(nearest(refused).get(1)));
        assertEquals(history.digest(2), commands.digest("--revision 2"));
        commands.extract("--revision 3").expect(8, name(damaged));
    }

    @Test
    void when_otherObjectsHaveTheSameEntries_then_theyAreUsed() throws Exception {
        history.puts("a", "b");
        Path segment = history.segment();
        Path base = history.base();
        history.puts("c");
        history.segment(1, history.point(2));
        history.segment(2, history.point(4));
        corrupt(segment);
        corrupt(base);

        commands.extract("--latest")
                .expect(0, name(base) + " is corrupt", "an older base is used", name(segment) + " is corrupt");

        assertEquals(history.digest(4), commands.digest());
    }

    @Test
    void when_theOnlyBaseIsCutShort_then_nothingIsExtracted() throws Exception {
        Files.write(firstBase, Arrays.copyOf(Files.readAllBytes(firstBase), 3000));

        commands.extract("--latest").expect(8, name(firstBase) + " is corrupt", "cut short", "no other point");
    }

    @Test
    void when_aSegmentIsMissing_then_anEarlierPointDoesNotPassForTheLatest() throws Exception {
        history.puts("a", "b", "c");
        history.segment(1, history.point(2));
        history.segment(3, history.point(4));

        assertEquals(
                List.of("--revision 2"), nearest(commands.extract("--latest").expect(8, "after index 2 is missing")));
        commands.run("verify").expect(8, "gap: the log after index 2 is missing", "the end of shop/abc-1 cannot be");
        history.base();
        commands.run("verify").expect(0, "gap: the log after index 2 is missing", "with 1 gap");
    }

    @Test
    void when_aTimelineHasNoBase_then_verifyFails_whicheverWasWrittenLast() throws Exception {
        try (PlayedHistory restored = new PlayedHistory(commands.archive, "shop/def-1")) {
            restored.puts("a");
            restored.segment();
        }
        commands.run("verify").expect(8, "the end of shop/def-1 cannot be restored");

        history.puts("a", "b");
        history.segment();
        commands.run("verify").expect(8, "shop/def-1 has no base", "restart its archiver");
        commands.run("verify --timeline abc").expect(0);
    }

    @Test
    void when_aBaseHasAnotherName_then_itIsRefused() throws Exception {
        history.puts("a");
        Files.move(firstBase, history.base(), StandardCopyOption.REPLACE_EXISTING);

        commands.extract("--latest").expect(8, "not the backup that its name describes");
    }

    @Test
    void when_aSegmentIsOfAnotherHistory_then_itIsNotApplied() throws Exception {
        history.puts("a");
        history.segment();
        try (PlayedHistory other = new PlayedHistory(commands.archive, "shop/abc-1")) {
            other.shiftClock(Duration.ofMillis(1));
            other.puts("x", "y");
            other.segment(2, other.point(3));
        }

        commands.extract("--latest").expect(8, "is of another history");
        commands.run("verify").expect(8, "is of another history");
    }

    @Test
    void when_overlappingEntriesDiffer_then_neitherIsBelieved() throws Exception {
        history.puts("a", "b", "c");
        history.segment(1, history.point(3));
        history.segment(1, history.point(4), replacing(2, put("x")));
        history.segment(3, history.point(4));

        assertEquals(
                List.of("--revision 1"), nearest(commands.extract("--latest").expect(8, "have different entries")));
        commands.extract("--at " + time(2)).expect(8, "have different entries");
        assertEquals(history.digest(1), commands.digest("--revision 1"));
        commands.run("verify").expect(8, "have different entries");
    }

    @Test
    void when_theReplayGivesAnotherRevisionThanTheName_then_itFails() throws Exception {
        history.puts("a", "b");
        history.segment(1, history.point(3), replacing(2, new Command.Check(false)));

        commands.extract("--latest").expect(8, "gives revision 2");
        commands.run("verify").expect(8, "gives revision 2");
    }

    @Test
    void when_aFormatIsNewer_then_itIsNotCalledCorrupt() throws Exception {
        history.puts("a", "b");
        history.segment(
                1,
                history.point(3),
                entry -> entry.index() == 2 ? new Entry(2, 1, ByteBuffer.wrap(new byte[] {99, 0})) : entry);
        commands.extract("--latest").expect(8, ".log has a newer format");

        byte[] base = Files.readAllBytes(firstBase);
        base[BackupFile.MAGIC.length()] = '9';
        Files.write(firstBase, base);
        commands.extract("--latest").expect(8, ".trivet has a newer format");
    }

    @Test
    void when_keysWereRotated_then_eachIsNeeded() throws Exception {
        Files.delete(firstBase);
        history.encryptFor(OLD_RECIPIENT);
        history.base();
        history.encryptFor(NEW_RECIPIENT);
        history.puts("a");
        Path segment = history.segment();
        String old = " --identity " + commands.identity(OLD_KEY);
        String both = old + " --identity " + commands.identity(NEW_KEY);

        commands.extract("--latest").expect(2, "is encrypted; name the file with its private key in --identity");
        commands.extract("--latest" + old).expect(2, name(segment) + " is encrypted for another key");
        commands.run("verify" + old).expect(2, "no --identity has the key for 1 object");
        commands.run("changes --from " + time(1) + old).expect(2, "another key");
        assertEquals(history.digest(2), commands.digest("--latest" + both));
        corrupt(segment);
        commands.extract("--latest" + both).expect(8, name(segment), "corrupt");
    }

    @Test
    void when_theArchiveIsIntact_then_verifyComparesEachBase_alsoAfterGarbageCollection() throws Exception {
        Random random = new Random(1);
        for (int i = 0; i < 40; i++) {
            byte[] value = new byte[100_000];
            random.nextBytes(value);
            history.write(new Command.Put(bytes("k" + (i % 4 == 0 ? i : 1)), value, "", Condition.ALWAYS));
        }
        history.write(new Command.Compact(41));
        history.segment();
        history.store().flush();
        int steps = 0;
        while (history.store().collectGarbage(Urgency.HIGH)) {
            steps++;
        }
        assertTrue(steps > 1);
        history.base();
        history.puts("a");
        history.base();
        history.puts("b");
        history.segment();

        commands.run("verify")
                .expect(0, "  intact: ", "3 bases, 2 segments, 2 digests compared", "verified 1 range, with 0 gaps");
    }

    @Test
    void when_theReplayDiffersFromTheNextBase_then_verifyFails() throws Exception {
        history.puts("a", "b");
        history.segment(1, history.point(3), replacing(2, put("x")));
        Path base = history.base();

        commands.run("verify").expect(8, name(base) + " differs from the replay");
    }

    @Test
    void when_severalObjectsAreCorrupt_then_verifyNamesAll() throws Exception {
        List<Path> damaged = new ArrayList<>(List.of(firstBase));
        for (String key : List.of("a", "b")) {
            history.puts(key);
            damaged.add(history.segment());
        }
        history.base();
        history.puts("c");
        history.segment();
        damaged.add(history.base());
        history.puts("d");
        history.segment();
        history.base();
        for (Path object : damaged) {
            corrupt(object);
        }

        Run result = commands.run("verify").expect(8, "has 4 problems, but the replay reaches", "1 digest compared");

        damaged.forEach(object -> result.expect(8, name(object) + " is corrupt"));
    }
}

package io.trivet.server.cli.archive;

import static io.trivet.server.archive.replay.PlayedHistory.corrupt;
import static io.trivet.server.archive.replay.PlayedHistory.time;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** For a while, the clock of a leader was wrong. */
@Tag("gate:backup")
class WrongClockTest extends WithHistory {
    private void putShifted(Duration shift, String key) {
        history.shiftClock(shift);
        history.puts(key);
        history.shiftClock(shift.negated());
    }

    /** Entry 3 is a minute ahead. Returns the segment with entries 4 and 5. */
    private Path jumpAhead() throws IOException {
        history.puts("a");
        putShifted(Duration.ofMinutes(1), "ahead");
        history.segment();
        history.puts("b", "c");
        Path later = history.segment();
        history.puts("d", "e", "f");
        history.segment();
        return later;
    }

    /** Entry 7 and a base have the time of entry 2. */
    private void jumpBack() throws IOException {
        history.puts("a", "b", "c", "mistake", "d");
        history.segment();
        putShifted(Duration.ofSeconds(-5), "behind");
        history.base();
        history.puts("e");
        history.segment();
    }

    @Test
    void when_anEarlierEntryIsOfTheFuture_then_itsStateDoesNotPassForALaterTime() throws Exception {
        jumpAhead();

        commands.extract("--at " + time(7)).expect(8, "is ambiguous", "--revision 2,", "around revision 5");
        assertEquals(history.digest(1), commands.digest("--at " + end(1)));
        assertEquals(history.digest(8), commands.digest("--latest"));
    }

    @Test
    void when_aLaterBaseIsOfThePast_then_itDoesNotPassForAnEarlierTime() throws Exception {
        jumpBack();

        commands.extract("--at " + time(4)).expect(8, "is ambiguous", "around revision 6", "--revision 7");
        assertEquals(history.digest(8), commands.digest("--at " + time(8)));
    }

    @Test
    void when_clocksDifferByLessThanASecond_then_noTimeIsAmbiguous() throws Exception {
        history.puts("a");
        putShifted(Duration.ofMillis(-1500), "behind");
        history.segment();

        assertEquals(history.digest(1), commands.digest("--at " + time(2).minusMillis(100)));
    }

    @Test
    void when_anEarlierEntryIsOfTheFuture_then_theListOfChangesDoesNotEndThere() throws Exception {
        Path later = jumpAhead();
        String changes = "changes --from " + time(4) + " --to " + time(6);

        commands.run(changes).expect(0, "\tput\tb\n", "\tput\tc\n", "\tput\td\n");
        corrupt(later);
        commands.run(changes).expect(8, "GAP");
    }

    @Test
    void when_aLaterBaseIsOfThePast_then_theListOfChangesDoesNotBeginThere() throws Exception {
        jumpBack();

        commands.run("changes --from " + time(4)).expect(0, "\tput\tmistake\n");
    }

    /** Archives the entries so far in a bucket whose clock is right. */
    private void upload() throws IOException {
        Files.setLastModifiedTime(
                history.segment(), FileTime.from(time(history.store().appliedIndex() + 1)));
    }

    @ParameterizedTest
    @ValueSource(ints = {-720, 1, 720})
    void when_theBucketDatesTheOtherObjects_then_onlyTheTimeAroundTheWrongEntryIsAmbiguous(int hours) throws Exception {
        history.puts("a", "b");
        upload();
        putShifted(Duration.ofHours(hours), "wrong");
        upload();
        history.puts("c");
        upload();
        history.puts("d", "e");
        upload();

        assertEquals(history.digest(2), commands.digest("--at " + time(2)));
        assertEquals(history.digest(6), commands.digest("--at " + time(6)));
        commands.extract("--at " + time(4)).expect(8, "is ambiguous");
    }

    @Test
    void when_anEntryIsOfATimeThatHasNotCome_then_aCopyOfTheArchivePassesItToo() throws Exception {
        history.puts("a");
        putShifted(Duration.ofDays(36_500), "ahead");
        history.segment();
        commands.extract("--at " + time(4)).expect(8, "is ambiguous", "--revision 2");

        history.puts("b");
        history.segment();
        history.puts("c", "d", "e");
        history.segment();
        assertEquals(history.digest(6), commands.digest("--at " + time(6)));
    }
}

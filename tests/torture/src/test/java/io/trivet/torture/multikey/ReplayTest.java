package io.trivet.torture.multikey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.client.ReadOptions;
import io.trivet.torture.multikey.Call.Action;
import io.trivet.torture.multikey.Call.Append;
import io.trivet.torture.multikey.Call.Delete;
import io.trivet.torture.multikey.Call.Listing;
import io.trivet.torture.multikey.Call.Put;
import io.trivet.torture.multikey.Call.Repeat;
import io.trivet.torture.multikey.Call.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Histories made by hand. Each call is sent after the one before was answered, unless its times are given. */
class ReplayTest {

    private static final String FIRST = "queue/00000000000000000003";

    private final List<Call> calls = new ArrayList<>();

    @Test
    void when_answersAreThoseOfOneCopy_then_theyAreCorrect() {
        transferred();
        call(2, bank(new Item("bank/1", "90", 2), new Item("bank/2", "110", 2), new Item("bank/count", "2", 2)));
        call(2, new Transaction(Map.of("bank/1", 1L), Map.of("bank/1", "0"), false, 0));
        call(3, new Append("queue/", "a"));
        call(3, queue(new Item(FIRST, "a", 3)));
        call(4, new Delete("queue/", 5, 1));
        call(4, new Delete("queue/", 5, 0));
        call(4, queue());
        call(3, new Listing("queue/", ReadOptions.atRevision(3), 1, List.of(new Item(FIRST, "a", 3))));
        call(5, new Put("expiring/1", "b"));
        call(5, everything(new Item("bank/1", "90", 2), new Item("bank/2", "110", 2), new Item("bank/count", "2", 2)));
        assertEquals(List.of(), Replay.check(calls));
    }

    @Test
    void when_aListShowsHalfOfATransfer_then_theSumIsWrong() {
        transferred();
        call(2, bank(new Item("bank/1", "90", 2), new Item("bank/2", "100", 1), new Item("bank/count", "2", 2)));
        assertViolation("the accounts hold 190 in all and should hold 200");
    }

    @Test
    void when_anAppendIsThereTwice_then_nobodyWroteTheSecond() {
        call(3, new Append("queue/", "a"));
        call(4, queue(new Item(FIRST, "a", 3), new Item("queue/00000000000000000004", "a", 4)));
        assertViolation("nobody had written it");
    }

    @Test
    void when_aTransactionIsCountedTwice_then_theNextOneShowsIt() {
        call(1, new Transaction(Map.of(), Map.of("bank/1", "100"), true, 1));
        call(3, new Transaction(Map.of(), Map.of("bank/1", "100"), true, 3));
        assertViolation("transaction number 2 was counted as number 3");
    }

    @Test
    void when_aComparedRecordHadChanged_then_theTransactionMustNotSucceed() {
        transferred();
        call(3, new Transaction(Map.of("bank/1", 1L), Map.of("bank/1", "0"), true, 3));
        assertViolation("succeeded although bank/1 had changed");
    }

    @Test
    void when_nothingHadChanged_then_theTransactionMustSucceed() {
        transferred();
        call(2, new Transaction(Map.of("bank/1", 2L), Map.of("bank/1", "0"), false, 0));
        assertViolation("did not succeed although nothing had changed");
    }

    @Test
    void when_aDeleteFindsTooLittle_then_itIsAViolation() {
        call(3, new Append("queue/", "a"));
        call(3, new Delete("queue/", 5, 0));
        assertViolation("should have found 1 records");
    }

    @Test
    void when_aListIsOlderThanAnAcknowledgedWrite_then_itIsStale() {
        call(3, new Append("queue/", "a"));
        call(2, queue());
        assertViolation("does not reflect what was answered before");
    }

    @Test
    void when_aLocalListIsOlder_then_itMustHaveWhatWasAskedFor() {
        call(3, new Append("queue/", "a"));
        call(2, new Listing("queue/", ReadOptions.staleAtLeast(2), 1, List.of()));
        assertEquals(List.of(), Replay.check(calls));
        call(2, new Listing("queue/", ReadOptions.staleAtLeast(3), 1, List.of()));
        assertViolation("older than revision 3");
    }

    @Test
    void when_aRepeatIsAnsweredAsBefore_then_itIsCorrect() {
        call(3, new Append("queue/", "a"));
        call(4, new Delete("queue/", 5, 1));
        call(3, new Repeat(calls.get(0), new Append("queue/", "a")));
        call(4, new Repeat(calls.get(1), new Delete("queue/", 5, 1)));
        assertEquals(List.of(), Replay.check(calls));
    }

    @Test
    void when_aRepeatIsDoneAgain_then_itsAnswerShowsIt() {
        call(3, new Append("queue/", "a"));
        call(4, new Repeat(calls.get(0), new Append("queue/", "a")));
        assertViolation("a repeated write was not answered as before");
    }

    @Test
    void when_aStreamMixesRevisions_then_oneOfItsEndsIsWrong() {
        call(1, new Transaction(Map.of(), Map.of("bank/1", "100"), true, 1));
        call(3, new Append("queue/", "a"));
        Item account = new Item("bank/1", "100", 1);
        Item counter = new Item("bank/count", "1", 1);
        call(3, everything(account, counter, new Item(FIRST, "a", 3)));
        assertEquals(List.of(), Replay.check(calls));
        call(3, everything(account, counter));
        assertViolation("list of everything: 2 records as a stream");
    }

    private static Listing everything(Item... items) {
        return new Listing("", ReadOptions.LINEARIZABLE, Listing.STREAM, List.of(items));
    }

    @Test
    void when_callsOverlap_then_eitherOrderIsCorrect() {
        calls.add(new Call(1, "node1", new Append("queue/", "a"), 3, 0, 20));
        calls.add(new Call(2, "node1", queue(), 2, 10, 30));
        assertEquals(List.of(), Replay.check(calls));
    }

    private void transferred() {
        call(1, new Transaction(Map.of("bank/1", 0L), Map.of("bank/1", "100", "bank/2", "100"), true, 1));
        call(2, new Transaction(Map.of("bank/1", 1L), Map.of("bank/1", "90", "bank/2", "110"), true, 2));
    }

    private static Listing bank(Item... items) {
        return new Listing("bank/", ReadOptions.LINEARIZABLE, 1, List.of(items));
    }

    private static Listing queue(Item... items) {
        return new Listing("queue/", ReadOptions.LINEARIZABLE, 1, List.of(items));
    }

    private void call(long revision, Action action) {
        int time = 10 * calls.size();
        calls.add(new Call(1, "node1", action, revision, time, time + 5));
    }

    private void assertViolation(String what) {
        List<String> violations = Replay.check(calls);
        assertEquals(1, violations.size(), violations::toString);
        assertTrue(violations.get(0).contains(what), violations::toString);
    }
}

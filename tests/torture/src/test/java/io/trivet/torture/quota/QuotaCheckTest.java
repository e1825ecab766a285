package io.trivet.torture.quota;

import static io.trivet.torture.client.WriteResult.APPLIED;
import static io.trivet.torture.client.WriteResult.NOT_APPLIED;
import static io.trivet.torture.client.WriteResult.UNKNOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.quota.Observation.Change;
import io.trivet.torture.quota.Observation.Item;
import io.trivet.torture.quota.Observation.Listing;
import io.trivet.torture.quota.Observation.Pages;
import io.trivet.torture.quota.Observation.Report;
import io.trivet.torture.quota.Observation.Write;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class QuotaCheckTest {
    private static final String ALL = "limited/";
    private static final String OUTER = "limited/a";
    private static final String INNER = "limited/inner/a";
    private static final String TIME = "2030-01-01T00:00:00Z";

    private static final Change FIRST = new Change(OUTER, "one", "ann");
    private static final Change SECOND = new Change(INNER, "two", "bob");
    private static final Change UNSURE = new Change(OUTER, "", "ann");
    private static final Change REFUSED = new Change(INNER, "refused", "bob");

    private static final List<Observation> WRITES = List.of(
            new Write(FIRST, APPLIED, 10, false),
            new Write(SECOND, APPLIED, 20, false),
            new Write(UNSURE, UNKNOWN, 0, false),
            new Write(REFUSED, NOT_APPLIED, 0, true));

    private static final Listing BOTH = new Listing(20, 20, Map.of(OUTER, "one", INNER, "two"));
    private static final Quota OUTER_USAGE = new Quota(ALL, 2_500, 5, 30, 2);

    @Test
    void when_allResponsesAgree_then_thereIsNoViolation() {
        Report report = new Report(20, List.of(OUTER_USAGE, new Quota("limited/inner/", 1_500, 3, 18, 1)));
        Pages whole = history(1, 30, item(30, UNSURE), item(20, SECOND), item(10, FIRST));

        assertEquals(List.of(), check(BOTH, report, whole, whole, new Pages(INNER, 1, 30, List.of(item(20, SECOND)))));
    }

    @Test
    void when_aHistoryLacksOnlyCompactedOrLaterWrites_then_thereIsNoViolation() {
        assertEquals(List.of(), check(history(11, 19), history(41, 30)));
    }

    @Test
    void when_aListHasTooManyBytes_then_itIsAViolation() {
        Change large = new Change(INNER, "x".repeat(1_501 - INNER.length()), "");

        assertViolation(
                "exceeds Quota[prefix=limited/inner/",
                new Write(large, APPLIED, 40, false),
                new Listing(40, 0, Map.of(INNER, large.value())));
    }

    @Test
    void when_aListHasTooManyKeys_then_itIsAViolation() {
        Listing four = new Listing(40, 0, Map.of(INNER, "two", INNER + 1, "1", INNER + 2, "2", INNER + 3, "3"));

        assertTrue(check(four).getFirst().contains("exceeds Quota[prefix=limited/inner/"));
    }

    @Test
    void when_theUsageIsWrongOrAQuotaIsLost_then_itIsAViolation() {
        assertViolation("has reported", BOTH, new Report(20, List.of(OUTER_USAGE, Quota.ALL.getLast())));
        assertViolation("has reported", BOTH, new Report(20, List.of(OUTER_USAGE)));
    }

    @Test
    void when_aQuotaRefusesADeletion_then_itIsAViolation() {
        assertViolation("has refused the deletion", new Write(UNSURE, NOT_APPLIED, 0, true));
    }

    @Test
    void when_aRefusedWriteIsSeen_then_itIsAViolation() {
        assertViolation("was refused", new Listing(30, 0, Map.of(INNER, "refused")));
        assertViolation("no write explains", history(30, 30, item(30, REFUSED)));
    }

    @Test
    void when_aListAtTheTimeOfAChangeIsOlder_then_itIsAViolation() {
        assertViolation("the later revision", new Listing(10, 20, Map.of(OUTER, "one")));
    }

    @Test
    void when_aHistoryLacksItsOldestOrNewestWrite_then_itIsAViolation() {
        assertViolation("lacks revision 10", history(10, 20, item(20, SECOND)));
        assertViolation("lacks revision 20", history(10, 20, item(10, FIRST)));
    }

    @Test
    void when_aHistoryRepeatsOrSwapsChanges_then_itIsAViolation() {
        assertViolation("twice or out of order", history(20, 20, item(20, SECOND), item(20, SECOND)));
        assertViolation("twice or out of order", history(10, 20, item(10, FIRST), item(20, SECOND)));
    }

    @Test
    void when_aWriteHasTwoRevisions_then_itIsAViolation() {
        assertViolation("no write explains", history(30, 31, item(31, UNSURE), item(30, UNSURE)));
        assertViolation("no write explains", history(30, 30, item(30, FIRST)));
    }

    @Test
    void when_theHistoryOfAKeyHasAnother_then_itIsAViolation() {
        assertViolation("another key", new Pages(OUTER, 20, 20, List.of(item(20, SECOND))));
    }

    @Test
    void when_aChangeHasAnotherValueOrAuthorOrNoTime_then_itIsAViolation() {
        assertViolation("instead of", history(10, 10, item(10, new Change(OUTER, "two", "ann"))));
        assertViolation("instead of", history(10, 10, item(10, new Change(OUTER, "one", "bob"))));
        assertViolation("has no time", history(10, 10, new Item(10, "", FIRST)));
    }

    @Test
    void when_nodesDifferOnATime_then_itIsAViolation() {
        assertViolation(
                "two histories differ",
                history(10, 10, item(10, FIRST)),
                history(10, 10, new Item(10, "2030-01-01T00:00:01Z", FIRST)));
    }

    private static Item item(long revision, Change change) {
        return new Item(revision, TIME, change);
    }

    private static Pages history(long oldest, long newest, Item... items) {
        return new Pages(ALL, oldest, newest, List.of(items));
    }

    private static List<String> check(Observation... more) {
        return new QuotaCheck(Stream.concat(WRITES.stream(), Stream.of(more)).toList()).violations();
    }

    private static void assertViolation(String part, Observation... more) {
        List<String> violations = check(more);
        assertEquals(1, violations.size(), violations::toString);
        assertTrue(violations.getFirst().contains(part), violations::toString);
    }
}

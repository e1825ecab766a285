package io.trivet.torture.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.history.Operation;
import io.trivet.torture.history.Operation.Kind;
import io.trivet.torture.history.Operation.Outcome;
import io.trivet.torture.history.OperationBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Histories made by hand. Each call takes a millisecond, and the cut is at 10,000 ms. */
class ForkTest {

    private static final long CUT = 10_000;
    private static final long NEW = Fork.JUMP + 100;

    private final List<Operation> before = new ArrayList<>();
    private final List<Operation> after = new ArrayList<>();
    private long promised;
    private long millis;

    /** The values are named after their key and their revision. */
    @BeforeEach
    void writeToTheOldCluster() {
        before.add(write("a", 1));
        millis = 8_900;
        before.add(write("b", 2));
        millis = 9_500;
        before.add(write("a", 3));
        before.add(write("c", 4));
        before.add(read("b", 2, 4));
    }

    @Test
    void when_nothingIsLost_then_nothingIsTakenOut() {
        newClusterHas(3, 2, 4);
        assertFork(4, 0);
        assertEquals(Duration.ZERO, fork().loss());
    }

    @Test
    void when_theLastWritesAreLost_then_theyAreTakenOut_withTheReadsThatSawThem() {
        newClusterHas(1, 2, 0);
        after.add(write("c", NEW + 1));
        after.add(read("c", NEW + 1, NEW + 1));
        assertFork(2, 2);
        assertEquals(before.subList(2, 5), fork().lost());
        assertEquals(Duration.ofMillis(499), fork().loss());
    }

    @Test
    void when_aWriteIsLostAndALaterOneIsNot_then_theHoleIsFound() {
        newClusterHas(1, 2, 4);
        assertViolation("misses a later write");
    }

    @Test
    void when_aWriteIsLostThatIsOlderThanASecond_then_itIsFound() {
        newClusterHas(1, 0, 0);
        assertViolation("ended 1099 ms before the cut");
    }

    @Test
    void when_aWriteIsLostThatWasPromised_then_itIsFound() {
        promised = 3;
        newClusterHas(1, 2, 0);
        assertViolation("misses a later write");
    }

    @Test
    void when_aWriteIsLostAfterTheTakeover_then_itIsFound() {
        newClusterHas(1, 2, 0);
        after.add(write("b", NEW + 1));
        after.add(read("b", 2, NEW + 1));
        assertViolation("not linearizable: key b");
    }

    @Test
    void when_aLostWriteComesBack_then_itIsFound() {
        newClusterHas(3, 2, 0);
        after.add(read("c", 4, NEW));
        assertViolation("not linearizable: key c");
    }

    @Test
    void when_theOldClusterWasWrongBeforeTheFork_then_itIsFound() {
        before.add(read("a", 1, 3));
        newClusterHas(3, 2, 4);
        assertViolation("not linearizable: key a");
    }

    @Test
    void when_revisionsGoOnWithoutAJump_then_itIsFound() {
        newClusterHas(3, 2, 4);
        after.add(0, write("d", 5));
        assertViolation("has not jumped");
    }

    @Test
    void when_theLastWritesLeaveNoRecord_then_theForkIsBehindThem() {
        before.add(write("b", 5));
        before.add(answered(call("b", Kind.DELETE).found(true), 6, 6));
        before.add(write("a", 7));
        newClusterHas(3, 0, 4);
        assertFork(6, 1);
    }

    @Test
    void when_aDeletionIsLostAndALaterWriteIsNot_then_theHoleIsFound() {
        before.add(answered(call("b", Kind.DELETE).found(true), 5, 5));
        before.add(write("a", 6));
        newClusterHas(6, 2, 4);
        assertViolation("not linearizable: key b");
    }

    @Test
    void when_theNewClusterHasAWriteOfUnknownOutcome_then_theForkIsBehindIt() {
        before.add(call("a", Kind.WRITE).value("a5").build());
        newClusterHas(5, 2, 4);
        assertFork(5, 0);
    }

    /** Reads the keys with these revisions; 0 for none. */
    private void newClusterHas(long a, long b, long c) {
        millis = 2 * CUT;
        after.addAll(List.of(read("a", a, NEW), read("b", b, NEW), read("c", c, NEW)));
    }

    private Operation write(String key, long revision) {
        return answered(call(key, Kind.WRITE).value(key + revision), revision, revision);
    }

    private Operation read(String key, long revision, long store) {
        OperationBuilder read = call(key, Kind.READ);
        return answered(revision == 0 ? read.showsNothing() : read.shows(key + revision), revision, store);
    }

    private OperationBuilder call(String key, Kind kind) {
        return Operation.asked(0, "", key, kind, nanos(millis++));
    }

    private Operation answered(OperationBuilder call, long revision, long store) {
        return call.revisions(revision, store)
                .ended(Outcome.OK, nanos(millis++))
                .build();
    }

    private static long nanos(long millis) {
        return Duration.ofMillis(millis).toNanos();
    }

    private Fork fork() {
        return Fork.find(before, after, promised, nanos(CUT), Duration.ofSeconds(1));
    }

    private void assertFork(long revision, long lostWrites) {
        Fork fork = fork();
        assertEquals(List.of(), fork.violations());
        assertEquals(revision, fork.revision());
        assertEquals(lostWrites, fork.lostWrites());
    }

    private void assertViolation(String text) {
        List<String> violations = fork().violations();
        assertTrue(violations.stream().anyMatch(violation -> violation.contains(text)), violations::toString);
    }
}

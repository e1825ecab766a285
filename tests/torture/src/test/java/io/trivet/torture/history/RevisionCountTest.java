package io.trivet.torture.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.torture.history.Operation.Kind;
import io.trivet.torture.history.Operation.Outcome;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RevisionCountTest {

    private final History history = new History();

    @ParameterizedTest
    @CsvSource({"7, 1", "8, 0", "9, 0", "10, 1"})
    void when_unknownWritesMayCount_then_revisionLiesBetween(long storeRevision, int problems) {
        add("b", Outcome.OK, 8);
        add("a", Outcome.OK, 7);
        add("c", Outcome.UNKNOWN, 0);
        add("d", Outcome.FAIL, 0);
        assertEquals(problems, RevisionCount.check(history, storeRevision).size());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2}) // the first release has a revision less than the third before the first write
    void when_everyWriteIsAcknowledged_then_oneRevisionMoreIsFound(int first) {
        add("a", Outcome.OK, first);
        add("b", Outcome.OK, first + 1);
        assertEquals(List.of(), RevisionCount.check(history, first + 1));
        assertEquals(1, RevisionCount.check(history, first + 2).size());
    }

    private void add(String value, Outcome outcome, long revision) {
        history.add(Operation.asked(0, "node1", "k", Kind.WRITE, 0)
                .value(value)
                .revisions(revision, revision)
                .ended(outcome, 1)
                .build());
    }
}

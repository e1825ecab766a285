package io.trivet.torture.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.torture.history.Operation;
import io.trivet.torture.history.Operation.Kind;
import io.trivet.torture.history.Operation.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RevisionTimesTest {

    private static Operation answer(long revision, long time) {
        return Operation.asked(1, "node1", "key", Kind.READ, 0)
                .revisions(0, revision)
                .ended(Outcome.OK, time)
                .build();
    }

    /** The answer with revision 20 was slow: the one with 30 came before it. */
    @ParameterizedTest
    @CsvSource({"10, 900, 100", "10, 50, 50", "11, 900, 300", "20, 900, 300", "30, 900, 300", "31, 900, 900"})
    void when_anAnswerHadTheRevisionBeforeTheWatch_then_itsTimeCounts(long revision, long told, long expected) {
        RevisionTimes times =
                new RevisionTimes(List.of(answer(10, 150), answer(10, 100), answer(20, 700), answer(30, 300)));

        Event event = times.backdate(new Event("node1", revision, told, Map.of(), Set.of()));

        assertEquals(expected, event.time());
    }
}

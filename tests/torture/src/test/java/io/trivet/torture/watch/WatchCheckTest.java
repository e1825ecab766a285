package io.trivet.torture.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.torture.history.Operation;
import io.trivet.torture.history.Operation.Kind;
import io.trivet.torture.history.Operation.Outcome;
import io.trivet.torture.history.OperationBuilder;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Revision 2 puts a=1, 3 puts bank/1=5 and other=7, nobody knows 4, which puts a=2, and 5 deletes a. */
class WatchCheckTest {

    private static final List<Operation> OPERATIONS = List.of(
            write(Kind.WRITE, "1").revisions(2, 2).ended(Outcome.OK, 1).build(),
            write(Kind.WRITE, "2").ended(Outcome.UNKNOWN, 2).build(),
            write(Kind.WRITE, "3").ended(Outcome.FAIL, 3).build(),
            write(Kind.DELETE, null)
                    .found(true)
                    .revisions(5, 5)
                    .ended(Outcome.OK, 4)
                    .build());

    private static final Map<Long, Map<String, Optional<String>>> OTHERS =
            Map.of(3L, Map.of("bank/1", Optional.of("5"), "other", Optional.of("7")));

    private static OperationBuilder write(Kind kind, String value) {
        return Operation.asked(1, "node1", "a", kind, 0).value(value);
    }

    /** A revision and what it has put, or deleted. */
    private static Event event(String text) {
        String[] parts = text.split(" ");
        Map<String, Optional<String>> values = new HashMap<>();
        Arrays.stream(parts).skip(1).forEach(part -> {
            String[] pair = part.split("=");
            values.put(pair[0], pair.length == 1 ? Optional.empty() : Optional.of(pair[1]));
        });
        return new Event("node1", Long.parseLong(parts[0]), 0, values, Set.of());
    }

    @Test
    void when_aWatcherMovesToASuccessor_then_onlyRevisionsThatNobodyWroteMayBeMissing() {
        List<Event> events = Stream.of("2 a=1", "3 bank/1=5 other=7", "4 a=2", "1000 ends/1")
                .map(WatchCheckTest::event)
                .toList();
        assertEquals(
                List.of("who watched everything was not told of revision 5: {a=Optional.empty}"),
                WatchCheck.check(
                        List.of(new ReceivedEvents(List.of(), events, Set.of(4L))),
                        OPERATIONS,
                        OTHERS,
                        List.of("ends/")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            nullValues = "-",
            value = {
                "2 a=1, 3 bank/1=5 other=7, 4 a=2, 5 a| -| -",
                "3 bank/1=5| bank/| -",
                "2 a=1, 3 bank/1=5 other=7, 4 a=2, 5 a, 6 ends/1| -| -",
                "2 a=1, 3 bank/1=5 other=7, 5 a| -| not told of revision 4",
                "2 a=1, 3 bank/1=5 other=7, 4 a=2| -| not told of revision 5",
                "2 a=1, 3 bank/1=5, 4 a=2, 5 a| -| but it was",
                "2 a=1, 3 bank/1=5 other=7, 4 a=3, 5 a| -| nobody has written a",
                "2 a=1, 3 bank/1=5 other=7, 4 a=2, 5 a, 6 a=2| -| nobody has written a",
                "2 a=1, 3 bank/1=5 other=7, 4 a=2, 5 a, 5 a| -| told after revision 5",
                "3 bank/1=5 other=7, 2 a=1, 4 a=2, 5 a| -| told after revision 3",
                "3 bank/1=6| bank/| but it was",
                "5 a| bank/| not told of revision 3",
            })
    void when_aWatcherIsNotToldTheTruth_then_itIsFound(String events, String prefix, String violation) {
        List<String> prefixes = prefix == null ? List.of() : List.of(prefix);
        ReceivedEvents told = new ReceivedEvents(
                prefixes,
                Arrays.stream(events.split(", ")).map(WatchCheckTest::event).toList());
        List<String> violations = WatchCheck.check(List.of(told), OPERATIONS, OTHERS, List.of("ends/"));
        assertEquals(violation == null, violations.isEmpty(), violations::toString);
        assertEquals(
                violation == null ? 0 : 1,
                violations.stream()
                        .filter(found -> found.contains(String.valueOf(violation)))
                        .count(),
                violations::toString);
    }
}

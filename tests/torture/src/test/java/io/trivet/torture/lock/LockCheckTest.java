package io.trivet.torture.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.torture.lock.Holding.Guarded;
import io.trivet.torture.watch.Event;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A lock is granted at revision 5, asked for at 0 ms for 1 s, and somebody else has it from revision 9 on. */
class LockCheckTest {

    private static Event event(long revision, long millis, String value) {
        return new Event(
                "node1", revision, Duration.ofMillis(millis).toNanos(), Map.of("lock/0", Optional.of(value)), Set.of());
    }

    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {
                // granted to, lost at, released at, a write at revision, whether it succeeded
                "me, 1100, -, 9, true, -",
                "me, 1100, -, 9, false, -",
                "me, 1100, -, 8, true, -",
                "me, 500, 400, 8, true, -",
                "me, 990, -, 8, true, '10 ms before its time'",
                "me, 500, 600, 8, true, '100 ms before its time'",
                "me, 1100, -, 10, true, succeeded under",
                "me, 1100, -, 8, false, was refused",
                "another, 1100, -, 8, true, never granted",
            })
    void when_aLockHasTwoHolders_then_itIsFound(
            String granted, long lost, Long released, long revision, boolean accepted, String violation) {
        Holding holding = new Holding("lock/0", 5, "me", Duration.ofSeconds(1), 0);
        if (released != null) {
            holding.released(Duration.ofMillis(released).toNanos());
        }
        holding.writes.add(new Guarded(revision, accepted));
        List<String> violations =
                LockCheck.check(List.of(holding), List.of(event(5, 10, granted), event(9, lost, "other")));
        assertEquals(violation == null ? 0 : 1, violations.size(), violations::toString);
        violations.forEach(found -> assertEquals(true, found.contains(violation), found));
    }
}

package io.trivet.torture.expiry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.torture.fault.FaultEvent;
import io.trivet.torture.watch.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A record with a ttl of 1 s, written by a call of 10 ms. All times are in milliseconds from its start. */
class ExpiryCheckTest {

    private static long nanos(long millis) {
        return Duration.ofMillis(millis).toNanos();
    }

    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {
                "expiring/a, 1200, -5000, -",
                "expiring/a, 990, -5000, expiring/a ended 10 ms early",
                "expiring/a, 4500, -5000, expiring/a was still there 3490 ms after its time",
                "expiring/a, 7000, 1500, -",
                "expiring/a, 7000, 7050, expiring/a was still there",
                "expiring/a, 11500, 1500, expiring/a was still there",
                "expiring/a, 4500, -1000, expiring/a was still there",
                "expiring/b, 1200, -5000, 'expiring/b ended, and nobody had said when'",
            })
    void when_aRecordEnds_then_itIsOnTimeOrFound(String key, long ended, long leader, String violation) {
        requireFound(violation, "", key, ended, leader, 0, 0);
    }

    /** Each leader that begins renews them, also long before they are due. */
    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {
                "4900, 500, -",
                "6900, 1500, -",
                "7100, 1500, expiring/a was still there 6090 ms after its time",
                "990, -5000, expiring/a ended 10 ms early",
            })
    void when_aLeaseEnds_then_aLeaderMayHaveRenewedIt(long ended, long leader, String violation) {
        requireFound(violation, "7", "expiring/a", ended, leader, 0, 0);
    }

    /** The store takes a standstill for a time without a leader, also if the term stays the same. */
    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {
                "'', 6900, -9000, 500, 3000, -",
                "7, 6900, -9000, 500, 3000, -",
                "'', 7100, -9000, 500, 3000, expiring/a was still there 6090 ms after its time",
                "'', 4500, -9000, -3000, -1000, expiring/a was still there",
                "'', 9000, -9000, 5000, 8000, expiring/a was still there",
                "'', 15000, 7050, 500, 7000, -",
            })
    void when_nothingChangedForAWhile_then_whatWasDueThenMayStay(
            String lease, long ended, long leader, long from, long to, String violation) {
        requireFound(violation, lease, "expiring/a", ended, leader, from, to);
    }

    @ParameterizedTest
    @CsvSource({"7900, 500, 5000, 0", "8100, 500, 5000, 1", "7900, 4500, 7000, 1"})
    void when_nodesStarve_then_whatWasDueThenEndsSoonAfterwards(long ended, long from, long to, int violations) {
        List<Event> events = otherChanges(ended, 0, 0);
        events.add(new Event("node1", 8, nanos(ended), Map.of("expiring/a", Optional.empty()), Set.of("expiring/a")));
        FaultEvent starved = new FaultEvent("starve", "all", nanos(from), nanos(to), "5 % of a core");
        assertEquals(
                violations,
                ExpiryCheck.check(List.of(lifetime("")), events, List.of(), List.of(starved), nanos(ended))
                        .size());
    }

    /** Each run ends with a change of the leader. */
    @Test
    void when_aRecordNeverEnds_then_aLateElectionDoesNotExcuseIt() {
        List<String> violations = ExpiryCheck.check(
                List.of(lifetime("")), otherChanges(60_000, 0, 0), List.of(nanos(58_000)), List.of(), nanos(60_000));
        assertEquals(
                List.of(
                        "expiring/a was still there 58990 ms after its time: expiring/a with a ttl of 1000 ms, to the end"),
                violations);
    }

    private static Lifetime lifetime(String lease) {
        Lifetime one = new Lifetime(Duration.ofSeconds(1), 0);
        one.lease = lease;
        one.keys.add("expiring/a");
        one.renewed(0, nanos(10));
        return one;
    }

    /** Ten a second, except in a standstill. */
    private static List<Event> otherChanges(long end, long from, long to) {
        List<Event> events = new ArrayList<>();
        for (long time = -5_000; time < end; time += 100) {
            if (time <= from || time >= to) {
                events.add(new Event("node1", 10_000 + time, nanos(time), Map.of(), Set.of()));
            }
        }
        return events;
    }

    private static void requireFound(
            String violation, String lease, String key, long ended, long leader, long from, long to) {
        List<Event> events = otherChanges(ended, from, to);
        events.add(new Event("node1", 8, nanos(ended + 20), Map.of(key, Optional.empty()), Set.of(key)));
        events.add(new Event("node2", 8, nanos(ended), Map.of(key, Optional.empty()), Set.of(key)));
        List<String> violations =
                ExpiryCheck.check(List.of(lifetime(lease)), events, List.of(nanos(leader)), List.of(), nanos(2000));
        assertEquals(violation == null ? 0 : 1, violations.size(), violations::toString);
        violations.forEach(found -> assertEquals(violation, found.substring(0, violation.length())));
    }
}

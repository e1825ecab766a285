package io.trivet.bench.load.generator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.commons.math3.stat.StatUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class ScheduleTest {

    @Test
    void when_loopIsClosed_then_callIsDueAtOnce() {
        assertEquals(17, Schedule.closedLoop().due(3, 9, 17));
    }

    @Test
    void when_rateIsFixed_then_callsOfAllClientsAreEvenlySpread() {
        Schedule schedule = Schedule.fixedRate(1_000, 4);
        List<Long> due = new ArrayList<>();
        for (int call = 0; call < 3; call++) {
            for (int client = 0; client < 4; client++) {
                due.add(schedule.due(client, call, 999));
            }
        }
        for (int i = 0; i < due.size(); i++) {
            assertEquals(i * 1_000_000L, due.get(i));
        }
    }

    @Test
    void when_callsArriveAtRandom_then_theirGapsAreExponential_howeverLateTheClientsAre() {
        Schedule schedule = Schedule.random(1_000, new SplittableRandom(1));
        long[] due = IntStream.range(0, 10_000)
                .mapToLong(call -> schedule.due(call % 7, call / 7, Long.MAX_VALUE))
                .toArray();
        double[] gaps = IntStream.range(1, due.length)
                .mapToDouble(call -> (due[call] - due[call - 1]) / 1e6)
                .toArray();
        assertEquals(1, StatUtils.mean(gaps), 0.05);
        assertEquals(Math.log(2), StatUtils.percentile(gaps, 50), 0.05);
        assertEquals(Math.log(100), StatUtils.percentile(gaps, 99), 0.5);
    }
}

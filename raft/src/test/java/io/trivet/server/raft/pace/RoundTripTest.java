package io.trivet.server.raft.pace;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.concurrent.ManualScheduler;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RoundTripTest {
    private final ManualScheduler clock = new ManualScheduler();
    private final RoundTrip roundTrip = new RoundTrip(clock);

    private void recordEachSecond(int seconds, long nanos) {
        for (int second = 0; second < seconds; second++) {
            clock.advance(Duration.ofSeconds(1));
            roundTrip.record(nanos);
        }
    }

    @Test
    void when_roundsMeetQueuesForAWhile_then_theShortestCounts() {
        recordEachSecond(14, 100);
        recordEachSecond(15, 900);
        assertEquals(100, roundTrip.nanos());
    }

    @Test
    void when_theRouteChanges_then_aShorterOneCountsAtOnce_andALongerOneWithinHalfAMinute() {
        recordEachSecond(1, 100);
        recordEachSecond(30, 900);
        assertEquals(900, roundTrip.nanos());
        roundTrip.record(200);
        assertEquals(200, roundTrip.nanos());
    }

    @Test
    void when_anotherNodeLeads_then_onlyLaterRoundsCount() {
        recordEachSecond(1, 100);
        roundTrip.reset();
        assertEquals(0, roundTrip.nanos());
        roundTrip.record(900);
        assertEquals(900, roundTrip.nanos());
    }
}

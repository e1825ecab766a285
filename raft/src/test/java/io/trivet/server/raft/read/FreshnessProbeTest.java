package io.trivet.server.raft.read;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.pace.RoundTrip;
import io.trivet.server.raft.read.ReadBarrier.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Without a client, only this probe has a node serve after its start, and after it was cut off. */
class FreshnessProbeTest {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration RETRY = FreshnessProbe.RETRY_INTERVAL;

    private final ManualScheduler clock = new ManualScheduler();
    private final List<Consumer<Result>> rounds = new ArrayList<>();
    private final ReadBarrier barrier = new ReadBarrier(
            clock, clock.timer("test"), new RoundTrip(clock), rounds::add, () -> FailureException.late("late"));

    @BeforeEach
    void start() {
        clock.timer("test").repeat(RETRY, new FreshnessProbe(barrier, INTERVAL)::check);
    }

    @Test
    void when_noReadWasConfirmedYet_then_itAsksForOneAtATime_untilOneIs() {
        clock.advance(RETRY.multipliedBy(2));
        assertEquals(1, rounds.size());
        rounds.get(0).accept(Result.NO_LEADER);
        assertEquals(1, rounds.size(), "no second probe has waited");
        clock.advance(RETRY);
        rounds.get(1).accept(Result.CONFIRMED);
        clock.advance(INTERVAL);
        assertEquals(2, rounds.size());
    }

    @Test
    void when_theLastReadIsOld_then_itAsksAgainAndAgain() {
        clock.advance(RETRY);
        rounds.get(0).accept(Result.CONFIRMED);
        clock.advance(INTERVAL);
        for (int failed = 1; failed < 100; failed++) {
            clock.advance(RETRY);
            rounds.get(failed).accept(Result.NO_LEADER);
        }
        assertEquals(100, rounds.size());
    }
}

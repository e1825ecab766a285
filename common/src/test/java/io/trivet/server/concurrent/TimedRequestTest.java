package io.trivet.server.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.concurrent.TimedRequest.Wait;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class TimedRequestTest {
    @Test
    void when_requestEnds_then_itsWaitsAreAsLongAsIt() {
        ManualScheduler scheduler = new ManualScheduler();
        TimedRequest request = new TimedRequest(scheduler, Runnable::run, scheduler.nanoTime());
        request.beginPhase(Wait.CLIENT);
        scheduler.advance(Duration.ofNanos(10));
        request.beginPhase(Wait.STORE);
        CompletableFuture<Void> synced = new CompletableFuture<>();
        TimedRequest.timed(request, Wait.DISK, () -> synced);
        scheduler.advance(Duration.ofNanos(20));
        synced.complete(null);
        scheduler.advance(Duration.ofNanos(5));
        request.beginPhase(Wait.CLIENT);
        request.end(40);
        assertEquals(Map.of(Wait.CLIENT, 15L, Wait.DISK, 20L, Wait.STORE, 5L), request.waits());
    }

    /** As an answer of the leader may be, before the thread that has sent the request goes on. */
    @Test
    void when_anOperationEndsBeforeItsFutureIsThere_then_itsTimeCounts() {
        ManualScheduler scheduler = new ManualScheduler();
        TimedRequest request = new TimedRequest(scheduler, Runnable::run, scheduler.nanoTime());
        TimedRequest.timed(request, Wait.LEADER, () -> {
            scheduler.advance(Duration.ofNanos(20));
            return CompletableFuture.completedFuture(null);
        });
        assertEquals(Map.of(Wait.LEADER, 20L), request.waits());
    }
}

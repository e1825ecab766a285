package io.trivet.client;

import static io.trivet.client.FakeNode.answer;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trivet.testing.Poll;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The accessors that return a future of a far-off event. */
class SharedFuturesTest {
    private static final Duration LONG = Duration.ofHours(1);

    enum Accessor {
        LOCK_LOST,
        LEASE_LOST,
        WATCH_ENDED
    }

    private final ManualClock clock = new ManualClock();
    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
    private FakeNode node;
    private TrivetClient client;
    private Runnable causeEvent = () -> clock.advance(LONG);

    private Supplier<CompletableFuture<Void>> open(Accessor accessor) throws IOException {
        String response = switch (accessor) {
            case LOCK_LOST -> answer(200, "{\"token\":1}");
            case LEASE_LOST -> answer(201, "{\"id\":\"1\"}");
            case WATCH_ENDED -> FakeNode.lines();
        };
        node = new FakeNode(response, FakeNode.SILENCE);
        client = Clients.of(clock, LONG, node.uri());
        return switch (accessor) {
            case LOCK_LOST -> client.lock("a", o -> o.ttl(LONG))::lost;
            case LEASE_LOST -> client.lease(LONG)::lost;
            case WATCH_ENDED -> {
                Watch watch = client.watch(Range.all(), event -> {});
                causeEvent = watch::close;
                yield watch::ended;
            }
        };
    }

    @AfterEach
    void close() {
        unblocked.complete(null);
        client.close();
        node.close();
    }

    @ParameterizedTest
    @EnumSource
    void when_aProgramPolls_then_nothingIsKept(Accessor accessor) throws Exception {
        Supplier<CompletableFuture<Void>> event = open(accessor);
        CompletableFuture<Void> first = event.get();
        event.get().cancel(false);
        CompletableFuture<Void> timed = event.get().orTimeout(1, TimeUnit.MILLISECONDS);
        assertInstanceOf(
                TimeoutException.class,
                assertThrows(ExecutionException.class, timed::get).getCause());
        event.get().completeOnTimeout(null, 1, TimeUnit.MILLISECONDS).get();
        assertThrows(TimeoutException.class, () -> event.get().get(1, TimeUnit.MILLISECONDS));

        assertSame(first, event.get());
        assertFalse(first.isDone());
        Poll.until(() -> first.getNumberOfDependents() == 0);
    }

    @ParameterizedTest
    @EnumSource
    void when_otherCallersGiveUpOrBlock_then_aCallerStillLearnsOfTheEvent(Accessor accessor) throws Exception {
        Supplier<CompletableFuture<Void>> event = open(accessor);
        event.get().thenRun(unblocked::join);
        List<CompletableFuture<Void>> others =
                List.of(event.get().thenRun(() -> {}), event.get().orTimeout(1, TimeUnit.HOURS));
        event.get().thenRun(unblocked::join);
        event.get().cancel(false);
        event.get().complete(null);
        event.get().completeExceptionally(new IllegalStateException("a caller gives up"));
        assertEquals(0, others.stream().filter(CompletableFuture::isDone).count());

        causeEvent.run();

        for (CompletableFuture<Void> other : others) {
            other.get();
        }
    }
}

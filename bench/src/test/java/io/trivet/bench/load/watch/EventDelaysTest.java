package io.trivet.bench.load.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.trivet.bench.load.generator.Keyspace;
import io.trivet.bench.load.generator.Ledger;
import io.trivet.bench.load.generator.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("gate")
class EventDelaysTest {
    private static final long BEGUN_AT = 10;

    private final EventLoop loop = new DefaultEventLoop();
    private final Ledger ledger = new Ledger(new Keyspace(1, 8));
    private final List<WatchListener> watches = new ArrayList<>();
    private WatchListener watch;
    private EventDelays delays;

    @BeforeEach
    void beginWatch() {
        begin(1);
    }

    private void begin(int watchers) {
        watches.clear();
        delays = new EventDelays(loop, watchers, ledger, (number, listener) -> {
            watch = listener;
            watches.add(listener);
            listener.begun(BEGUN_AT);
            return () -> {};
        });
    }

    @AfterEach
    void stop() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void when_anEventComesBeforeOrAfterItsResponse_then_itIsTimedFromBoth(boolean before) {
        long start = System.nanoTime();
        Work sets = delays.timing(() -> null, 1);
        long sent = System.nanoTime();
        if (!before) {
            sets.acknowledged(BEGUN_AT + 1, sent);
        }
        long least = System.nanoTime() - sent;
        watch.changed(BEGUN_AT + 1);
        long most = System.nanoTime() - start;
        if (before) {
            sets.acknowledged(BEGUN_AT + 1, sent);
        }
        delays.awaitEvents();

        EventDelays.Delays drained = delays.drainDelays();
        assertEquals(before, drained.afterResponse().getMaxValue() == 0);
        Histogram timed = drained.afterRequest();
        assertEquals(1, timed.getTotalCount());
        assertTrue(timed.getMaxValue() >= least && timed.getMinValue() <= most);
        assertEquals(0, delays.drainDelays().afterRequest().getTotalCount());
        assertEquals(List.of(), ledger.violations());
    }

    @Test
    void when_anEventIsMissedOrRepeated_then_itIsAViolation() {
        watch.changed(12);
        watch.changed(12);
        assertEquals(
                List.of("a watcher received revision 12 after 10", "a watcher received revision 12 after 12"),
                ledger.violations());
    }

    @Test
    void when_theWatchEnds_then_waitingFails() {
        watch.closed("it was lost");
        assertEquals(
                "it was lost",
                assertThrows(IllegalStateException.class, delays::awaitEvents).getMessage());
    }

    @Test
    void when_watchersAreBehind_then_setsWaitForThem_andEachEventIsTimed() {
        begin(2);
        Work sets = delays.timing(() -> null, 1);
        List<Integer> sent = new ArrayList<>();
        sets.admit(() -> sent.add(1));
        sets.admit(() -> sent.add(2));
        sets.acknowledged(BEGUN_AT + 1, 0);
        watches.get(0).changed(BEGUN_AT + 1);
        assertEquals(List.of(1), sent);
        watches.get(1).changed(BEGUN_AT + 1);
        assertEquals(List.of(1, 2), sent);
        delays.awaitEvents();
        assertEquals(2, delays.drainDelays().afterResponse().getTotalCount());
    }
}

package io.trivet.bench.load.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.trivet.bench.load.etcd.EtcdGrpc;
import io.trivet.bench.load.generator.AnswerListener;
import io.trivet.bench.load.generator.Connection;
import io.trivet.bench.load.generator.Keyspace;
import io.trivet.bench.load.generator.Ledger;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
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
    private final Queue<AnswerListener> sets = new ArrayDeque<>();
    private WatchListener watch;
    private EventDelays delays;

    @BeforeEach
    void beginWatch() {
        delays = new EventDelays(
                loop,
                listener -> {
                    watch = listener;
                    listener.begun(BEGUN_AT);
                    return () -> {};
                },
                ledger);
    }

    @AfterEach
    void stop() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void when_anEventComesBeforeOrAfterItsResponse_then_itIsTimedFromBoth(boolean before) {
        long start = System.nanoTime();
        send();
        long sent = System.nanoTime();
        if (!before) {
            sets.remove().written(BEGUN_AT + 1);
        }
        long least = System.nanoTime() - sent;
        watch.changed(BEGUN_AT + 1);
        long most = System.nanoTime() - start;
        if (before) {
            sets.remove().written(BEGUN_AT + 1);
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
        watch.ended("it was lost");
        assertEquals(
                "it was lost",
                assertThrows(IllegalStateException.class, delays::awaitEvents).getMessage());
    }

    private void send() {
        Connection recording = new EtcdGrpc(null, true, () -> {}) {
            @Override
            public void set(byte[] key, byte[] value, AnswerListener listener) {
                sets.add(listener);
            }
        };
        delays.timing((same, client) -> recording).connect(loop, 0).set(new byte[1], new byte[1], new SetListener() {
            @Override
            public void written(long revision) {}

            @Override
            public void failed(String code) {
                throw new AssertionError(code);
            }
        });
    }
}

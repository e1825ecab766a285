package io.trivet.bench.load.generator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("gate")
class GeneratorTest {

    /** For a rate, which makes its calls in this time. */
    private static final Duration LENGTH = Duration.ofMillis(500);

    /** For as many calls as there are, however long a busy machine takes. */
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private static final int CALLS = 500;

    @AutoClose("shutdownGracefully")
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());

    private final Keyspace keyspace = new Keyspace(50, 64);
    private final Ledger ledger = new Ledger(keyspace);

    private LoadResult run(FakeSystem system, int clients, Mix mix) {
        return run(system, clients, calls(mix), Schedule.closedLoop(), MINUTE);
    }

    private LoadResult run(FakeSystem system, int clients, Work work, Schedule schedule, Duration length) {
        try (Generator generator = new Generator(loops.next(), system, clients, ledger, true)) {
            generator.fill(keyspace.atOnce(), second -> {});
            return generator.run(work, schedule, length, second -> {});
        }
    }

    private Work calls(Mix mix) {
        Work endless = Work.random(mix, keyspace.keys(), 1);
        int[] made = {0};
        return () -> made[0]++ < CALLS ? endless.next() : null;
    }

    @ParameterizedTest
    @EnumSource(Mix.class)
    void when_systemIsRight_then_everyKindOfLoadIsCounted(Mix mix) {
        LoadResult result = run(new FakeSystem(UnaryOperator.identity()), 4, mix);
        assertEquals(List.of(), ledger.violations());
        assertEquals(CALLS, result.responses());
        assertEquals(
                switch (mix) {
                    case SET -> Set.of(Kind.SET);
                    case GET -> Set.of(Kind.GET);
                    case MIXED -> Set.of(Kind.GET, Kind.SET);
                    case CAS -> Set.of(Kind.CAS);
                    case LIST -> Set.of(Kind.LIST);
                    case TXN -> Set.of(Kind.TXN);
                },
                result.latencies().keySet());
        assertTrue(result.millis(0) >= 0.2, "faster than the system answers: " + result.millis(0));
        assertEquals(0, result.unsent());
    }

    @Test
    void when_systemShowsAnotherValue_then_itIsFound() {
        FakeSystem lies = new FakeSystem(value -> keyspace.value(49, 1));
        run(lies, 4, Mix.GET);
        assertTrue(ledger.violations().get(0).endsWith("bytes that were never written to it"));
    }

    @Test
    void when_systemShowsOldValues_then_itIsFound() {
        FakeSystem lies = new FakeSystem(value -> keyspace.value((int) number(value), 1));
        run(lies, 4, Mix.MIXED);
        assertTrue(ledger.violations().get(0).contains("shows its version 1 after "), ledger.violations()::toString);
    }

    @Test
    void when_aListShowsAnotherValue_then_itIsFound() {
        FakeSystem lies = new FakeSystem(value -> keyspace.value(49, 1));
        run(lies, 4, Mix.LIST);
        assertTrue(ledger.violations().get(0).endsWith("bytes that were never written to it"));
    }

    @Test
    void when_aLeaseIsLost_then_itIsFound() {
        Work renewals = Work.inOrder(Kind.RENEW, 1, keyspace.keys()).limit(2);
        run(new FakeSystem(UnaryOperator.identity()), 1, renewals, Schedule.closedLoop(), MINUTE);
        assertEquals(List.of("lease 2 is missing"), ledger.violations());
    }

    private static long number(byte[] value) {
        return ((value[0] & 0xffL) << 24) | ((value[1] & 0xff) << 16) | ((value[2] & 0xff) << 8) | (value[3] & 0xff);
    }

    @Test
    void when_systemStallsAtFixedRate_then_everyCallThatItHeldUpCounts() {
        FakeSystem stalls = new FakeSystem(UnaryOperator.identity()).stalling(100, Duration.ofMillis(250));
        Work endless = Work.random(Mix.GET, keyspace.keys(), 1);
        LoadResult result = run(stalls, 1, endless, Schedule.fixedRate(400, 1), LENGTH);
        assertEquals(200, result.latency().getTotalCount());
        assertTrue(result.millis(75) > 50, "a stall of half the time is gone: p75 " + result.millis(75) + " ms");
    }

    @Test
    void when_systemStallsInClosedLoop_then_itIsTheLongestLatency() {
        FakeSystem stalls = new FakeSystem(UnaryOperator.identity()).stalling(100, Duration.ofMillis(250));
        LoadResult result = run(stalls, 1, Mix.GET);
        assertTrue(result.millis(100) >= 250, "longest " + result.millis(100) + " ms");
    }

    @Test
    void when_rateIsTooHigh_then_callsThatCouldNotBeSentCount() {
        Work endless = Work.random(Mix.GET, keyspace.keys(), 1);
        LoadResult result =
                run(new FakeSystem(UnaryOperator.identity()), 1, endless, Schedule.fixedRate(1_000_000, 1), LENGTH);
        assertTrue(result.unsent() > 400_000, "unsent " + result.unsent());
        assertEquals(500_000, result.latency().getTotalCount());
        assertTrue(result.millis(50) > 100, "p50 " + result.millis(50) + " ms");
    }

    @Test
    void when_callsFail_then_theyAreCountedByCode() {
        FakeSystem system = new FakeSystem(UnaryOperator.identity());
        try (Generator generator = new Generator(loops.next(), system, 2, ledger, true)) {
            generator.fill(keyspace.atOnce(), second -> {});
            system.failing("overloaded");
            LoadResult result = generator.run(calls(Mix.GET), Schedule.closedLoop(), MINUTE, second -> {});
            assertEquals(Set.of("overloaded"), result.errors().keySet());
            assertEquals(0, result.responses());
            assertThrows(IllegalStateException.class, () -> generator.sample(5, 1));
        }
    }

    @Test
    void when_clientsTakeTurns_then_latenciesAddUpUntilTheyAreDrained() {
        try (Generator generator =
                new Generator(loops.next(), new FakeSystem(UnaryOperator.identity()), 3, ledger, true)) {
            Work sets = Work.random(Mix.SET, keyspace.keys(), 1);
            generator.turn(sets.limit(4), Schedule.closedLoop(), 2);
            generator.turn(sets.limit(1), Schedule.closedLoop(), 1);
            assertEquals(5, generator.drainLatencies().get(Kind.SET).getTotalCount());
            assertEquals(Map.of(), generator.drainLatencies());
        }
    }
}

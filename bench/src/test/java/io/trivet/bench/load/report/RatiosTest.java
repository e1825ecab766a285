package io.trivet.bench.load.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.bench.load.driver.Rounds;
import io.trivet.bench.load.measure.Spread;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class RatiosTest {

    private final Rounds<Figures> comparison = new Rounds<>();

    private static Figures figures(double throughput, double p99) {
        return new Figures(throughput, 1, p99, 0, 20, 300, 250, 260, new Figures.Compilers(1, 3, 0.01, true));
    }

    @Test
    void when_roundsDiffer_then_ratiosAreOfTheSameRound() {
        comparison.add(Map.of("trivet, HTTP", figures(3_000, 10), "etcd, gRPC", figures(1_000, 20)));
        comparison.add(Map.of("trivet, HTTP", figures(300, 100), "etcd, gRPC", figures(150, 200)));
        comparison.add(Map.of("trivet, HTTP", figures(4_000, 10), "etcd, gRPC", figures(1_000, 40)));
        assertEquals(
                Optional.of(new Spread(3, 2, 4)), Table.best(comparison).ratio("trivet", "peer", Figures::throughput));
        assertEquals(
                Optional.of(new Spread(0.5, 0.25, 0.5)), Table.best(comparison).ratio("trivet", "peer", Figures::p99));
        assertEquals(new Spread(1_000, 150, 1_000), comparison.spread("etcd, gRPC", Figures::throughput));
        assertEquals(Optional.empty(), Table.best(comparison).ratio("trivet", "constant", Figures::throughput));
    }

    @Test
    void when_peersAreSeveral_then_theOneWithTheMostThroughputCounts() {
        comparison.add(Map.of(
                "trivet, HTTP", figures(600, 10),
                "constant, HTTP", figures(1_000, 1),
                "etcd, gRPC", figures(100, 5),
                "etcd, JSON", figures(300, 40),
                "zookeeper, native", figures(200, 3)));
        assertEquals(
                Optional.of(new Spread(2, 2, 2)), Table.best(comparison).ratio("trivet", "peer", Figures::throughput));
        assertEquals(
                Optional.of(new Spread(0.25, 0.25, 0.25)),
                Table.best(comparison).ratio("trivet", "peer", Figures::p99));
        assertEquals(
                Optional.of(new Spread(0.6, 0.6, 0.6)),
                Table.best(comparison).ratio("trivet", "constant", Figures::throughput));
    }

    @Test
    void when_nobodyElseTakesPart_then_thereAreNoRatios() {
        comparison.add(Map.of("trivet, HTTP", figures(600, 10)));
        assertEquals(Optional.empty(), Table.best(comparison).ratio("trivet", "peer", Figures::throughput));
        assertEquals(Optional.empty(), Table.best(comparison).ratio("trivet", "constant", Figures::throughput));
    }

    @Test
    void when_figuresAreEven_then_medianIsBetween() {
        assertEquals(new Spread(2.5, 1, 4), Spread.of(List.of(4.0, 1.0, 3.0, 2.0), figure -> figure));
        assertEquals(
                "2.50 (1.00 to 4.00)",
                Spread.of(List.of(4.0, 1.0, 3.0, 2.0), figure -> figure).toString("%.2f"));
    }
}

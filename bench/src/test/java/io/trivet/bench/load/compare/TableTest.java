package io.trivet.bench.load.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.bench.load.compare.Comparison.Compilers;
import io.trivet.bench.load.compare.Comparison.Figures;
import io.trivet.bench.load.measure.Spread;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class TableTest {
    private static final Compilers WARM = new Compilers(0, 0, 0.01, true);

    @Test
    void when_aSystemStillCompiles_then_theTableSaysSo() {
        Comparison comparison = new Comparison();
        for (Compilers ours : List.of(new Compilers(0, 0, 0.31, false), WARM)) {
            comparison.add(Map.of(
                    "trivet, gRPC", new Figures(4, 1, 1, 0, 1, 1, 1, 1, ours),
                    "etcd, gRPC", new Figures(2, 1, 1, 0, 1, 1, 1, 1, WARM)));
        }
        String table = Table.of(Map.of(new Contest("set", 3), comparison), new Spread(1, 1, 1));
        assertEquals(
                List.of(
                        "  NOT WARM in 1 of 2 rounds: trivet, gRPC; compilers took 16.0 (1.0 to 31.0) % of the CPU time"),
                table.lines().filter(line -> line.contains("WARM")).toList());
    }

    @Test
    void when_theGeneratorIsBusy_then_theTableSaysThatItIsTheLimit() {
        Comparison comparison = new Comparison();
        comparison.add(Map.of(
                "trivet, gRPC", new Figures(4, 1, 1, 0, 200_000, 1, 1, 1, WARM),
                "etcd, gRPC", new Figures(2, 1, 1, 0, 200_000, 1, 1, 1, WARM)));
        String table = Table.of(Map.of(new Contest("k8s-list", 3), comparison), new Spread(1, 1, 1));
        assertEquals(
                List.of(
                        "  the generator limits the figures of trivet, gRPC: it has one thread, and took 80 % of a processor"),
                table.lines().filter(line -> line.contains("generator")).toList());
    }
}

package io.trivet.bench.load.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.bench.load.compare.Comparison.Figures;
import io.trivet.bench.load.measure.Spread;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class TableTest {
    @Test
    void when_theGeneratorIsBusy_then_theTableSaysThatItIsTheLimit() {
        Comparison comparison = new Comparison();
        comparison.add(Map.of(
                "trivet, gRPC", new Figures(4, 1, 1, 0, 200_000, 1, 1),
                "etcd, gRPC", new Figures(2, 1, 1, 0, 200_000, 1, 1)));
        String table = Table.of(Map.of(new Contest("k8s-list", 3), comparison), new Spread(1, 1, 1));
        assertEquals(
                List.of(
                        "  the generator limits the figures of trivet, gRPC: it has one thread, and took 80 % of a processor"),
                table.lines().filter(line -> line.contains("generator")).toList());
    }
}

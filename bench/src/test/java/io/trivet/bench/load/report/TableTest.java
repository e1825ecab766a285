package io.trivet.bench.load.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.bench.load.driver.Rounds;
import io.trivet.bench.load.report.Figures.Compilers;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class TableTest {
    private static final Compilers WARM = new Compilers(0, 0, 0.01, true);

    @Test
    void when_aSystemStillCompiles_then_theTableSaysSo() {
        Rounds<Figures> comparison = new Rounds<>();
        for (Compilers ours : List.of(new Compilers(0, 0, 0.31, false), WARM)) {
            comparison.add(Map.of(
                    "trivet, gRPC", new Figures(4, 1, 1, 0, 1, 1, 1, 1, ours),
                    "etcd, gRPC", new Figures(2, 1, 1, 0, 1, 1, 1, 1, WARM)));
        }
        String table = Table.of("set", comparison);
        assertEquals(
                List.of(
                        "  NOT WARM in 1 of 2 rounds: trivet, gRPC; compilers took 16.0 (1.0 to 31.0) % of the CPU time"),
                table.lines().filter(line -> line.contains("WARM")).toList());
    }

    @Test
    void when_theGeneratorIsBusy_then_theTableSaysThatItIsTheLimit() {
        Rounds<Figures> comparison = new Rounds<>();
        comparison.add(Map.of(
                "trivet, gRPC", new Figures(4, 1, 1, 0, 200_000, 1, 1, 1, WARM),
                "etcd, gRPC", new Figures(2, 1, 1, 0, 200_000, 1, 1, 1, WARM)));
        String table = Table.of("k8s-list", comparison);
        assertEquals(
                List.of(
                        "  the generator limits the figures of trivet, gRPC: it has one thread, and took 80 % of a processor"),
                table.lines().filter(line -> line.contains("generator")).toList());
    }

    @Test
    void when_oneFigureIsPrinted_then_itsRatioIsOfTheSameRound() {
        Rounds<Double> seconds = new Rounds<>();
        seconds.add(new TreeMap<>(Map.of("a", 2.0, "b", 1.0)));
        seconds.add(new TreeMap<>(Map.of("a", 40.0, "b", 10.0)));
        String line = Table.line("save", seconds, time -> time, "%.0f") + Table.ratio(seconds, "a", "b", time -> time);
        assertEquals("save a 21 (2 to 40) b 6 (1 to 10) a / b 3.00 (2.00 to 4.00)", line.replaceAll(" +", " "));
        assertEquals("", Table.ratio(seconds, "a", "absent", time -> time));
    }
}

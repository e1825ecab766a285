package io.trivet.bench.load.large;

import io.trivet.bench.load.large.LargeStore.Figures;
import io.trivet.bench.load.measure.Cost;
import io.trivet.bench.load.measure.Spread;
import io.trivet.bench.load.measure.Usage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** The figures of one phase, as lines of text. Rates and ratios are the median of the turns, with the least and the most. Stateless. */
final class LargeTable {
    private LargeTable() {}

    static String head() {
        return line(
                "",
                "",
                "calls a second",
                "p50, ms",
                "p99, ms",
                "failed",
                "written / sent",
                "MiB node",
                "MiB peak",
                "JIT s nodes, client",
                "JIT %",
                "");
    }

    /** @param turns of each system, ours first */
    static String of(Phase phase, Map<String, List<Figures>> turns) {
        StringBuilder text = new StringBuilder();
        turns.forEach((system, figures) -> text.append(of(phase, system, figures)));
        List<String> systems = List.copyOf(turns.keySet());
        List<List<Figures>> all = List.copyOf(turns.values());
        for (int peer = 1; peer < all.size(); peer++) {
            List<Double> ratios = new ArrayList<>();
            for (int turn = 0; turn < all.get(0).size(); turn++) {
                ratios.add(rate(all.get(0).get(turn)) / rate(all.get(peer).get(turn)));
            }
            String name = systems.get(0) + " / " + systems.get(peer);
            text.append(
                    line(phase.label(), name, Spread.of(ratios).toString("%.2f"), "", "", "", "", "", "", "", "", ""));
        }
        return text.toString();
    }

    private static String of(Phase phase, String system, List<Figures> turns) {
        Histogram micros = turns.get(0).calls().micros().copy();
        turns.stream().skip(1).forEach(turn -> micros.add(turn.calls().micros()));
        Spread rates = Spread.of(turns.stream().map(LargeTable::rate).toList());
        long sent = turns.stream().mapToLong(Figures::sentBytes).sum();
        long written = turns.stream().mapToLong(Figures::diskBytes).sum();
        Usage usage = Usage.sum(turns.stream().map(Figures::usage).toList());
        Cost nodes = usage.servers();
        boolean seen = usage.seesServers();
        return line(
                phase.label(),
                system,
                rates.toString(rates.median() < 100 ? "%.1f" : "%,.0f"),
                number("%.1f", micros.getValueAtPercentile(50) / 1e3),
                number("%.1f", micros.getValueAtPercentile(99) / 1e3),
                turns.stream().mapToLong(turn -> turn.calls().failed()).sum(),
                sent == 0 || written == 0 ? "-" : number("%.2f", (double) written / sent),
                seen ? nodes.residentMib() : "-",
                seen ? nodes.peakMib() : "-",
                (seen ? number("%.2f", nodes.compilerSeconds()) : "-")
                        + number(", %.2f", usage.generator().compilerSeconds()),
                number("%.1f", 100 * usage.compilerShare()),
                usage.isWarm() ? "" : "NOT WARM");
    }

    private static double rate(Figures turn) {
        return turn.calls().callsASecond();
    }

    private static String number(String format, double number) {
        return String.format(Locale.ROOT, format, number);
    }

    private static String line(Object... cells) {
        return String.format(Locale.ROOT, "%-14s %-14s %26s %9s %9s %7s %16s %9s %9s %20s %6s %s", cells)
                        .stripTrailing()
                + System.lineSeparator();
    }
}

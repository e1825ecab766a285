package io.trivet.bench.load.compare;

import io.trivet.bench.load.compare.Comparison.Figures;
import io.trivet.bench.load.measure.Spread;
import java.util.Formatter;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * The results of a comparison as text. Every figure is the median of the rounds, followed by the minimum and the
 * maximum in parentheses.
 */
final class Table {

    private static final String COUNT = "%,.0f";
    private static final String RATIO = "%.2f";

    /** In processors. From here on, answers often wait for the generator. */
    private static final double BUSY_GENERATOR = 0.5;

    private final Formatter text = new Formatter(Locale.ROOT);

    private Table() {}

    static String of(Map<Contest, Comparison> results, Spread syncRate) {
        Table table = new Table();
        results.forEach(table::figures);
        table.ratios(results);
        table.text.format("%nthe disk syncs %s times a second, 4 KiB each%n", syncRate.toString(COUNT));
        return table.text.toString();
    }

    private void figures(Contest contest, Comparison comparison) {
        text.format(
                "%n%-26s %26s %9s %9s %8s %9s %9s %9s %9s %9s %9s%n",
                contest,
                "answers a second",
                "p50, ms",
                "p99, ms",
                "failed",
                "us client",
                "of it JIT",
                "us server",
                "of it JIT",
                "MiB node",
                "MiB peak");
        comparison
                .spreads(Figures::throughput)
                .forEach((name, throughput) -> text.format(
                        "%-26s %26s %9.2f %9.2f %8.0f %9.0f %9.0f %9.0f %9.0f %9.0f %9.0f%n",
                        name,
                        throughput.toString(COUNT),
                        median(comparison, name, Figures::p50),
                        median(comparison, name, Figures::p99),
                        median(comparison, name, Figures::failed),
                        median(comparison, name, Figures::generatorMicros),
                        median(comparison, name, figures -> figures.compilers().generatorMicros()),
                        median(comparison, name, Figures::serverMicros),
                        median(comparison, name, figures -> figures.compilers().serverMicros()),
                        median(comparison, name, Figures::residentMib),
                        spread(comparison, name, Figures::peakMib).most()));
        warnOfCompilers(comparison);
        comparison.spreads(Figures::generatorProcessors).forEach((name, processors) -> {
            if (processors.median() >= BUSY_GENERATOR) {
                text.format(
                        "  the generator limits the figures of %s: it has one thread, and took %.0f %% of a processor%n",
                        name, 100 * processors.median());
            }
        });
    }

    private void warnOfCompilers(Comparison comparison) {
        comparison.spreads(figures -> 100 * figures.compilers().share()).forEach((name, percent) -> {
            long cold = comparison.rounds().stream()
                    .map(round -> round.get(name))
                    .filter(figures -> figures != null && !figures.compilers().warm())
                    .count();
            if (cold > 0) {
                text.format(
                        "  NOT WARM in %d of %d rounds: %s; compilers took %s %% of the CPU time%n",
                        cold, comparison.rounds().size(), name, percent.toString("%.1f"));
            }
        });
    }

    /** Ratios of figures from the same round. */
    private void ratios(Map<Contest, Comparison> results) {
        text.format(
                "%n%-26s %26s %26s %26s%n",
                "trivet against", "best peer's throughput", "that peer's p99", "constant's throughput");
        results.forEach((contest, comparison) -> text.format(
                "%-26s %26s %26s %26s%n",
                contest,
                ratio(comparison.ratioToBestPeer(Figures::throughput)),
                ratio(comparison.ratioToBestPeer(Figures::p99)),
                ratio(comparison.shareOfConstant())));
    }

    private static String ratio(Optional<Spread> ratio) {
        return ratio.map(spread -> spread.toString(RATIO)).orElse("-");
    }

    private static double median(Comparison comparison, String name, ToDoubleFunction<Figures> figure) {
        return spread(comparison, name, figure).median();
    }

    private static Spread spread(Comparison comparison, String name, ToDoubleFunction<Figures> figure) {
        return comparison.spreads(figure).getOrDefault(name, new Spread(0, 0, 0));
    }
}

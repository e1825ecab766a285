package io.trivet.bench.load.report;

import io.trivet.bench.load.driver.Rounds;
import io.trivet.bench.load.measure.Spread;
import java.util.Comparator;
import java.util.Formatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;

/**
 * The results of a comparison as text. Every figure is the median of the rounds, followed by the minimum and the
 * maximum in parentheses.
 */
public final class Table {

    private static final String RATIO = "%.2f";

    /** The number of processors from which the generator is a bottleneck: responses often wait for it. */
    private static final double BUSY_GENERATOR = 0.5;

    private Table() {}

    /** Formats one figure of every system on a line. */
    public static <R> String line(String title, Rounds<R> rounds, ToDoubleFunction<R> figure, String number) {
        Formatter text = new Formatter(Locale.ROOT).format("%-36s", title);
        rounds.systems()
                .forEach(name ->
                        text.format("  %s %s", name, rounds.spread(name, figure).toString(number)));
        return text.toString();
    }

    /** Formats the ratio of a figure, to follow a {@link #line}. Empty if there is only one system. */
    public static <R> String ratio(Rounds<R> rounds, String system, String other, ToDoubleFunction<R> figure) {
        return rounds.ratio(system, other, figure)
                .map(ratio -> "  " + system + " / " + other + " " + ratio.toString(RATIO))
                .orElse("");
    }

    /** Formats the figures of each system in one contest. */
    public static String of(Object contest, Rounds<Figures> rounds) {
        Formatter text = new Formatter(Locale.ROOT);
        text.format(
                "%n%-26s %26s %9s %9s %8s %9s %9s %9s %9s %9s %9s%n",
                contest,
                "responses a second",
                "p50, ms",
                "p99, ms",
                "failed",
                "us client",
                "of it JIT",
                "us server",
                "of it JIT",
                "MiB node",
                "MiB peak");
        rounds.systems().forEach(name -> row(text, name, rounds.of(name)));
        rounds.systems().forEach(name -> warn(text, name, rounds.of(name)));
        return text.toString();
    }

    private static void row(Formatter text, String name, List<Figures> turns) {
        Spread rate = Spread.of(turns, Figures::throughput);
        text.format(
                "%-26s %26s %9.2f %9.2f %8.0f %9.0f %9.0f %9.0f %9.0f %9.0f %9.0f%n",
                name,
                rate.toString(rate.median() < 100 ? "%.1f" : "%,.0f"),
                Spread.of(turns, Figures::p50).median(),
                Spread.of(turns, Figures::p99).median(),
                Spread.of(turns, Figures::failed).median(),
                Spread.of(turns, Figures::generatorMicros).median(),
                Spread.of(turns, turn -> turn.compilers().generatorMicros()).median(),
                Spread.of(turns, Figures::serverMicros).median(),
                Spread.of(turns, turn -> turn.compilers().serverMicros()).median(),
                Spread.of(turns, Figures::residentMib).median(),
                Spread.of(turns, Figures::peakMib).max());
    }

    private static void warn(Formatter text, String name, List<Figures> turns) {
        long cold = turns.stream().filter(turn -> !turn.compilers().warm()).count();
        if (cold > 0) {
            Spread percent = Spread.of(turns, turn -> 100 * turn.compilers().share());
            text.format(
                    "  NOT WARM in %d of %d rounds: %s; compilers took %s %% of the CPU time%n",
                    cold, turns.size(), name, percent.toString("%.1f"));
        }
        Spread processors = Spread.of(turns, turn -> turn.throughput() * turn.generatorMicros() / 1e6);
        if (processors.median() >= BUSY_GENERATOR) {
            text.format(
                    "  the generator limits the figures of %s: it has one thread, and took %.0f %% of a processor%n",
                    name, 100 * processors.median());
        }
    }

    /** Formats Trivet's ratios to the other systems, for each contest. */
    public static String ratios(Map<?, Rounds<Figures>> results) {
        Formatter text = new Formatter(Locale.ROOT);
        text.format(
                "%n%-26s %26s %26s %26s%n",
                "trivet against", "best peer's throughput", "that peer's p99", "constant's throughput");
        results.forEach((contest, rounds) -> text.format(
                "%-26s %26s %26s %26s%n",
                contest,
                ratio(best(rounds).ratio("trivet", "peer", Figures::throughput)),
                ratio(best(rounds).ratio("trivet", "peer", Figures::p99)),
                ratio(best(rounds).ratio("trivet", "constant", Figures::throughput))));
        return text.toString();
    }

    /**
     * Keeps from each round the turns with the most throughput: one of "trivet", one of any "peer", and one of the "constant" server, which
     * shows a limit and does not compete. Turns have names such as {@code etcd, gRPC}.
     */
    static Rounds<Figures> best(Rounds<Figures> rounds) {
        UnaryOperator<String> role =
                name -> name.startsWith("trivet") ? "trivet" : name.startsWith("constant") ? "constant" : "peer";
        return rounds.group(role, turn -> turn, BinaryOperator.maxBy(Comparator.comparingDouble(Figures::throughput)));
    }

    private static String ratio(Optional<Spread> ratio) {
        return ratio.map(spread -> spread.toString(RATIO)).orElse("-");
    }
}

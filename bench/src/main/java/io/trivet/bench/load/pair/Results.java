package io.trivet.bench.load.pair;

import io.trivet.bench.load.measure.Spread;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The figures of all rounds, and the report on them. Build 0 is compared with each of the others. */
final class Results {
    /** A smaller change is no finding, however certain it is. */
    private static final double RESOLUTION = 0.03;

    /** A larger loss stops a release. */
    private static final double TOLERATED = 0.10;

    private final List<String> builds;

    /** The figures by line, round and build. */
    private final Map<Line, List<List<Map<Figure, Double>>>> lines = new LinkedHashMap<>();

    private enum Finding {
        WORSE,
        UNCLEAR,
        BETTER
    }

    Results(List<String> builds) {
        this.builds = builds;
    }

    /** Adds a round of a line, with the figures of each build. */
    void add(Line line, List<Map<Figure, Double>> figures) {
        lines.computeIfAbsent(line, first -> new ArrayList<>()).add(figures);
    }

    /** Returns the fields of {@code result.json}. */
    Map<String, Object> json(String settings) {
        return new TreeMap<>(Map.of("builds", builds, "settings", settings, "lines", lines));
    }

    /** A table and the findings for each other build. Needs two rounds. */
    String text() {
        StringBuilder text = new StringBuilder();
        for (int other = 1; other < builds.size(); other++) {
            text.append("\nPer operation: ").append(builds.get(0));
            text.append("\nChange from:   ")
                    .append(builds.get(other))
                    .append(", with its error at 95 % confidence\n\n");
            text.append(table(Figure.PER_OPERATION, other)).append(table(Set.of(Figure.EVENT_LAG_MILLIS), other));
            text.append(leftOut(Figure.COMPILER_SECONDS, other)).append(leftOut(Figure.PERIODIC_SECONDS, other));
            text.append('\n').append(findings(other)).append(blindSpots(other));
        }
        return text.toString();
    }

    /** Formats the lines that have these figures. Empty if there is none. */
    private String table(Set<Figure> columns, int other) {
        List<Line> rows = lines.keySet().stream()
                .filter(line -> line.figures().containsAll(columns))
                .toList();
        if (rows.isEmpty()) {
            return "";
        }
        StringBuilder table = new StringBuilder(row("", columns, Figure::title));
        rows.forEach(line ->
                table.append(row(line.toString(), columns, figure -> cell(figure, difference(line, figure, other)))));
        return table + row("typical error", columns, figure -> medianError(rows, figure, other)) + "\n";
    }

    private static String row(String title, Set<Figure> columns, Function<Figure, String> cell) {
        return columns.stream()
                .map(figure -> String.format(Locale.ROOT, " %25s", cell.apply(figure)))
                .collect(Collectors.joining("", String.format(Locale.ROOT, "%-33s", title), "\n"));
    }

    private static String cell(Figure figure, Difference difference) {
        return String.format(
                Locale.ROOT,
                "%s %+6.1f %% %s",
                figure.format(difference.ours()),
                100 * difference.change(),
                error(difference.error()));
    }

    private String medianError(List<Line> rows, Figure figure, int other) {
        return error(
                Spread.of(rows, line -> difference(line, figure, other).error()).median());
    }

    private static String error(double error) {
        return String.format(Locale.ROOT, error < 0.99 ? "+-%4.1f" : "+-%4.0f", 100 * error);
    }

    private String leftOut(Figure figure, int other) {
        return "Further CPU time in all rounds, of " + figure.title() + ": " + total(figure, 0) + " against "
                + total(figure, other) + "\n";
    }

    private String total(Figure figure, int build) {
        return figure.format(lines.keySet().stream()
                .flatMapToDouble(line -> Arrays.stream(values(line, figure, build)))
                .sum());
    }

    private String findings(int other) {
        Map<Finding, String> found = new EnumMap<>(Finding.class);
        for (Line line : lines.keySet()) {
            for (Figure figure : line.figures()) {
                Difference difference = difference(line, figure, other);
                judge(figure, difference)
                        .ifPresent(finding ->
                                found.merge(finding, describe(finding, line, figure, difference), String::concat));
            }
        }
        boolean differs = found.containsKey(Finding.WORSE) || found.containsKey(Finding.BETTER);
        return (differs ? "" : "No significant difference.\n")
                + String.join("", found.values())
                + (found.containsKey(Finding.UNCLEAR)
                        ? "Chance may explain an unclear figure. Repeat its line alone, with more --rounds or a larger --scale.\n"
                        : "");
    }

    /** Counts the lines without a finding whose error could hide a loss. */
    private String blindSpots(int other) {
        StringJoiner counts = new StringJoiner(", ", "Further lines whose error could hide a loss of 10 %: ", ".\n");
        for (Figure figure : Figure.PER_OPERATION) {
            long hidden = lines.keySet().stream()
                    .map(line -> difference(line, figure, other))
                    .filter(difference ->
                            judge(figure, difference).isEmpty() && difference.change() + difference.error() > TOLERATED)
                    .count();
            counts.add(hidden + " in " + figure.title());
        }
        return counts.toString();
    }

    private Optional<Finding> judge(Figure figure, Difference difference) {
        int figures =
                lines.keySet().stream().mapToInt(line -> line.figures().size()).sum();
        double change = difference.change();
        if (Math.abs(change) >= RESOLUTION && difference.isSignificantAmong(figures)) {
            return Optional.of(change > 0 ? Finding.WORSE : Finding.BETTER);
        }
        // Chance alone often moves these two by a tenth.
        boolean isNoisy = figure == Figure.P99_MILLIS || figure == Figure.EVENT_LAG_MILLIS;
        boolean isSuspect = !isNoisy || difference.isSignificantAmong(1);
        return change > TOLERATED && isSuspect ? Optional.of(Finding.UNCLEAR) : Optional.empty();
    }

    private static String describe(Finding finding, Line line, Figure figure, Difference difference) {
        return String.format(
                Locale.ROOT,
                "%-7s %s: %s %+.1f %% (%+.0f to %+.0f), %s against %s\n",
                finding,
                line,
                figure.title(),
                100 * difference.change(),
                100 * difference.minChange(),
                100 * (difference.change() + difference.error()),
                figure.format(difference.ours()),
                figure.format(difference.theirs()));
    }

    private Difference difference(Line line, Figure figure, int other) {
        return Difference.of(values(line, figure, 0), values(line, figure, other));
    }

    private double[] values(Line line, Figure figure, int build) {
        return Objects.requireNonNull(lines.get(line)).stream()
                .mapToDouble(round -> Objects.requireNonNull(round.get(build).get(figure)))
                .toArray();
    }
}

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
import java.util.SequencedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.commons.math3.stat.StatUtils;

/** The figures of all rounds, and the report on them. Build 0 is compared with each of the others. */
final class Results {
    /** A smaller change is no finding, however certain it is. */
    private static final double RESOLUTION = 0.03;

    /** A larger loss stops a release. */
    private static final double TOLERATED = 0.10;

    private final List<String> builds;

    /** The figures by line, round and build. */
    private final SequencedMap<Line, List<List<Map<Figure, Double>>>> lines = new LinkedHashMap<>();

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

    /** The figures of all builds side by side. From two rounds on, also a table and the findings for each other build. */
    String text() {
        StringBuilder text = new StringBuilder(sideBySide());
        boolean hasErrors = lines.values().stream().allMatch(rounds -> rounds.size() > 1);
        for (int other = 1; hasErrors && other < builds.size(); other++) {
            text.append("\nPer operation: ").append(builds.get(0));
            text.append("\nChange from:   ")
                    .append(builds.get(other))
                    .append(", with its error at 95 % confidence\n\n");
            text.append(table(perOperation(), other)).append(table(List.of(Figure.EVENT_LAG_MILLIS), other));
            text.append(leftOut(Figure.COMPILER_SECONDS, other)).append(leftOut(Figure.PERIODIC_SECONDS, other));
            text.append('\n').append(findings(other)).append(blindSpots(other));
        }
        return text.toString();
    }

    private String sideBySide() {
        List<Integer> columns = IntStream.range(0, builds.size()).boxed().toList();
        StringBuilder table = new StringBuilder("\nMedian and p99 in ms, and CPU time per operation in us:\n");
        columns.forEach(build -> table.append("  " + (build + 1) + ": " + builds.get(build) + "\n"));
        table.append(row("", columns, build -> Integer.toString(build + 1)));
        lines.keySet().forEach(line -> table.append(row(line.toString(), columns, build -> cell(line, build))));
        return table.toString();
    }

    private String cell(Line line, int build) {
        return String.format(
                Locale.ROOT,
                "%7.2f %7.2f %6.0f",
                StatUtils.geometricMean(values(line, Figure.MEDIAN_MILLIS, build)),
                StatUtils.geometricMean(values(line, Figure.P99_MILLIS, build)),
                StatUtils.geometricMean(values(line, Figure.CPU_MICROS, build)));
    }

    /** Returns the figures of a line that were measured, and are judged. */
    private List<Figure> judged(Line line) {
        Map<Figure, Double> measured =
                Objects.requireNonNull(lines.get(line)).getFirst().getFirst();
        return Figure.JUDGED.stream().filter(measured::containsKey).toList();
    }

    /** Returns the judged figures that the lines of all workloads have. */
    private List<Figure> perOperation() {
        return judged(lines.firstEntry().getKey()).stream()
                .filter(figure -> figure != Figure.EVENT_LAG_MILLIS)
                .toList();
    }

    /** Formats the lines that have these figures. Empty if there is none. */
    private String table(List<Figure> columns, int other) {
        List<Line> rows = lines.keySet().stream()
                .filter(line -> judged(line).containsAll(columns))
                .toList();
        if (rows.isEmpty()) {
            return "";
        }
        StringBuilder table = new StringBuilder(row("", columns, Figure::title));
        rows.forEach(line ->
                table.append(row(line.toString(), columns, figure -> cell(figure, difference(line, figure, other)))));
        return table + row("typical error", columns, figure -> medianError(rows, figure, other)) + "\n";
    }

    private <C> String row(String title, List<C> columns, Function<C, String> cell) {
        int longest = lines.keySet().stream()
                .mapToInt(line -> line.toString().length())
                .max()
                .orElse(0);
        return columns.stream()
                .map(column -> String.format(Locale.ROOT, " %25s", cell.apply(column)))
                .collect(Collectors.joining("", title + " ".repeat(Math.max(0, longest - title.length())), "\n"));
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
            for (Figure figure : judged(line)) {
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
        for (Figure figure : perOperation()) {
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
                lines.keySet().stream().mapToInt(line -> judged(line).size()).sum();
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

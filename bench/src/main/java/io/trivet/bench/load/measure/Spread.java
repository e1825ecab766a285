package io.trivet.bench.load.measure;

import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** The distribution of a figure over several rounds. */
public record Spread(double median, double min, double max) {

    /** Returns the distribution of a figure over at least one result. */
    public static <R> Spread of(List<R> results, ToDoubleFunction<R> figure) {
        double[] sorted = results.stream().mapToDouble(figure).sorted().toArray();
        int middle = sorted.length / 2;
        double median = sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
        return new Spread(median, sorted[0], sorted[sorted.length - 1]);
    }

    /** Formats it like {@code 3.10 (2.90 to 3.31)}, with the same format for each number. */
    public String toString(String number) {
        return String.format(Locale.ROOT, number + " (" + number + " to " + number + ")", median, min, max);
    }
}

package io.trivet.server.metrics;

import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Chooses meters by their name and labels, as a selector of PromQL does. Two selectors with the same text choose the same. */
public final class Selector {
    private final String name;
    private final String matchers;
    private final Predicate<UnaryOperator<String>> labels;

    private Selector(String name, String matchers, Predicate<UnaryOperator<String>> labels) {
        this.name = name;
        this.matchers = matchers;
        this.labels = labels;
    }

    /** @param name with dots, as in {@link Metrics} */
    public static Selector of(String name) {
        return new Selector(name, "", any -> true);
    }

    /** Narrows the selector to the meters whose label matches a regular expression. */
    public Selector where(String label, String regex) {
        boolean isWord = regex.matches("\\w+");
        return with(label, isWord ? "=" : "=~", regex, Pattern.compile(regex).asMatchPredicate());
    }

    /** Narrows the selector to the meters whose label does not match a regular expression. */
    public Selector whereNot(String label, String regex) {
        return with(
                label, "!~", regex, Pattern.compile(regex).asMatchPredicate().negate());
    }

    private Selector with(String label, String operator, String regex, Predicate<String> value) {
        String matcher = label + operator + '"' + regex + '"';
        return new Selector(
                name,
                matchers.isEmpty() ? matcher : matchers + "," + matcher,
                labels.and(of -> value.test(of.apply(label))));
    }

    /** Adds the meters that another selector of the same name chooses. PromQL has no syntax for that. */
    public Selector or(Selector other) {
        return new Selector(name, matchers + " or " + other.matchers, labels.or(other.labels));
    }

    String name() {
        return name;
    }

    /** @param ofMeter gives the value of a label; empty if the meter lacks it */
    boolean matches(UnaryOperator<String> ofMeter) {
        return labels.test(ofMeter);
    }

    /** @param suffix what Prometheus adds to the name, such as {@code _total} */
    public String promql(String suffix) {
        return name.replace('.', '_') + suffix + (matchers.isEmpty() ? "" : "{" + matchers + "}");
    }

    @Override
    public String toString() {
        return promql("");
    }
}

package io.trivet.bench.load.driver;

import com.fasterxml.jackson.annotation.JsonValue;
import io.trivet.bench.load.measure.Spread;
import io.trivet.bench.load.measure.Usage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;

/**
 * The result of each system's turn in each round. Ratios are taken within a round, and then summarized: if the machine is slow for
 * some time, it is slow for both systems.
 */
public final class Rounds<R> {

    private final List<Map<String, R>> rounds = new ArrayList<>();

    /** Adds a round, with the results by system. Every round has the same systems. */
    public void add(Map<String, R> round) {
        rounds.add(round);
    }

    @JsonValue
    public List<Map<String, R>> all() {
        return List.copyOf(rounds);
    }

    public List<String> systems() {
        return List.copyOf(rounds.get(0).keySet());
    }

    /** Returns the turns of one system. */
    public List<R> of(String system) {
        return rounds.stream()
                .map(round -> Objects.requireNonNull(round.get(system)))
                .toList();
    }

    public Spread spread(String system, ToDoubleFunction<R> figure) {
        return Spread.of(of(system), figure);
    }

    /** Converts every turn. */
    public <S> Rounds<S> map(Function<R, S> convert) {
        return group(system -> system, convert, (first, second) -> first);
    }

    /** Renames the systems, and converts every turn. Turns that get the same name in a round are merged. */
    public <S> Rounds<S> group(UnaryOperator<String> rename, Function<R, S> convert, BinaryOperator<S> merge) {
        Rounds<S> grouped = new Rounds<>();
        for (Map<String, R> round : rounds) {
            Map<String, S> turns = new LinkedHashMap<>();
            round.forEach((system, turn) -> turns.merge(rename.apply(system), convert.apply(turn), merge));
            grouped.add(turns);
        }
        return grouped;
    }

    /** Divides a figure of one system by that of another. Empty if the other took no part. */
    public Optional<Spread> ratio(String system, String other, ToDoubleFunction<R> figure) {
        if (!systems().contains(other)) {
            return Optional.empty();
        }
        return Optional.of(Spread.of(
                rounds, round -> figure.applyAsDouble(round.get(system)) / figure.applyAsDouble(round.get(other))));
    }

    /** Adds up what the turns of one system have used. */
    public Usage usage(String system, Function<R, Usage> usage) {
        return Usage.sum(of(system).stream().map(usage).toList());
    }
}

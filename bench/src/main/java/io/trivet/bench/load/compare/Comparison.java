package io.trivet.bench.load.compare;

import io.trivet.bench.load.measure.Cost;
import io.trivet.bench.load.measure.Measured;
import io.trivet.bench.load.measure.Spread;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/**
 * The results of one contest, for each system and interface in each round. Ratios are calculated within a round, and
 * then summarized over all rounds. If the machine is slow for some time, it is slow for both systems.
 */
final class Comparison {

    /** The system that is compared with the others. */
    private static final String OURS = "trivet";

    /** The server that shows a limit, and does not compete. */
    private static final String LIMIT = "constant";

    private final List<Map<String, Figures>> rounds = new ArrayList<>();

    /**
     * The figures of one measurement.
     *
     * @param throughput answers per second
     * @param p50 median latency in milliseconds
     * @param p99 99th percentile of the latency in milliseconds
     * @param failed calls that failed
     * @param generatorMicros CPU time of the generator per answer, in microseconds
     * @param serverMicros CPU time of all servers together per answer, in microseconds
     * @param residentMib resident memory of the largest server
     * @param peakMib the most resident memory that a server has had since its start
     * @param compilers what the JIT compilers did meanwhile
     */
    record Figures(
            double throughput,
            double p50,
            double p99,
            long failed,
            double generatorMicros,
            double serverMicros,
            long residentMib,
            long peakMib,
            Compilers compilers) {

        static Figures of(Measured measured) {
            double answered = Math.max(1, measured.load().answered());
            Cost servers = measured.usage().servers();
            Cost generator = measured.usage().generator();
            return new Figures(
                    measured.load().throughput(),
                    measured.load().millis(50),
                    measured.load().millis(99),
                    measured.load().errors().values().stream()
                            .mapToLong(Long::longValue)
                            .sum(),
                    generator.cpuSeconds() * 1e6 / answered,
                    servers.cpuSeconds() * 1e6 / answered,
                    servers.residentMib(),
                    servers.peakMib(),
                    new Compilers(
                            generator.compilerSeconds() * 1e6 / answered,
                            servers.compilerSeconds() * 1e6 / answered,
                            measured.usage().compilerShare(),
                            measured.usage().isWarm()));
        }

        /** How many processors the generator kept busy. */
        double generatorProcessors() {
            return throughput * generatorMicros / 1e6;
        }
    }

    /**
     * The part of a measurement's CPU time that the JIT compilers took.
     *
     * @param generatorMicros in the generator per answer, in microseconds
     * @param serverMicros in all servers together
     * @param share of the CPU time of the generator and the servers, from 0 to 1
     * @param warm whether they had finished
     */
    record Compilers(double generatorMicros, double serverMicros, double share, boolean warm) {}

    /** Adds a round: figures by system and interface, such as {@code etcd, gRPC}. */
    void add(Map<String, Figures> round) {
        rounds.add(Map.copyOf(round));
    }

    /** The rounds in the order in which they were added. */
    List<Map<String, Figures>> rounds() {
        return List.copyOf(rounds);
    }

    /** One figure of each system and interface over all rounds. */
    Map<String, Spread> spreads(ToDoubleFunction<Figures> figure) {
        Map<String, List<Double>> values = new TreeMap<>();
        for (Map<String, Figures> round : rounds) {
            round.forEach((name, figures) ->
                    values.computeIfAbsent(name, any -> new ArrayList<>()).add(figure.applyAsDouble(figures)));
        }
        Map<String, Spread> spreads = new LinkedHashMap<>();
        values.forEach((name, all) -> spreads.put(name, Spread.of(all)));
        return spreads;
    }

    /**
     * A figure of our system, divided by that of the peer and interface with the most throughput in the same round;
     * empty when no peer took part.
     */
    Optional<Spread> ratioToBestPeer(ToDoubleFunction<Figures> figure) {
        return ratio(figure, name -> !isOf(OURS, name) && !isOf(LIMIT, name));
    }

    /** The throughput of our system as a share of the constant server's; empty when that took no part. */
    Optional<Spread> shareOfConstant() {
        return ratio(Figures::throughput, name -> isOf(LIMIT, name));
    }

    private Optional<Spread> ratio(ToDoubleFunction<Figures> figure, Predicate<String> others) {
        if (!rounds.stream().allMatch(round -> round.keySet().stream().anyMatch(others))) {
            return Optional.empty();
        }
        List<Double> ratios = new ArrayList<>();
        for (Map<String, Figures> round : rounds) {
            double ours = figure.applyAsDouble(best(round, name -> isOf(OURS, name)));
            ratios.add(ours / figure.applyAsDouble(best(round, others)));
        }
        return Optional.of(Spread.of(ratios));
    }

    private static Figures best(Map<String, Figures> round, Predicate<String> among) {
        return round.entrySet().stream()
                .filter(entry -> among.test(entry.getKey()))
                .map(Map.Entry::getValue)
                .max(Comparator.comparingDouble(Figures::throughput))
                .orElseThrow();
    }

    private static boolean isOf(String system, String name) {
        return name.startsWith(system + ",");
    }
}

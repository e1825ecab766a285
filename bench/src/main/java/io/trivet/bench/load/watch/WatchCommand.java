package io.trivet.bench.load.watch;

import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.load.generator.Keyspace;
import io.trivet.bench.load.measure.Measurement;
import io.trivet.bench.load.measure.Meter;
import io.trivet.bench.load.measure.Settling;
import io.trivet.bench.load.measure.Spread;
import io.trivet.bench.load.measure.Usage;
import io.trivet.bench.load.system.EtcdTarget;
import io.trivet.bench.load.system.TrivetCluster;
import io.trivet.bench.load.watch.WatchRun.Result;
import io.trivet.bench.load.watch.WatchRun.WrongEventException;
import io.trivet.torture.cluster.Signal;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench watch}. The systems take turns; one that has no turn is frozen, so that it costs nothing. */
@Command(
        name = "watch",
        description =
                "Measures how many events per second watchers of all keys receive, and how soon after a set's response.")
public final class WatchCommand extends Measurement {

    private static final int KEYS = 10_000;
    private static final int SETTLING_WATCHERS = 10;

    @Option(names = "--with", paramLabel = "etcd", description = "measures three members of etcd too")
    private @Nullable String peer;

    @Option(names = "--watchers", paramLabel = "1..9000", split = ",", description = "how many watchers")
    private List<Integer> watchers = List.of(1, 100, 1_000);

    @Option(names = "--rate", paramLabel = "1..100000", description = "sets per second while latency is measured")
    private int rate = 1_000;

    @Option(names = "--value-size", paramLabel = Keyspace.SHORTEST_VALUE + "..65536", description = "bytes of a value")
    private int valueBytes = 256;

    @Option(names = "--settle", paramLabel = "0..3600", description = Settling.HELP)
    private Duration settle = Duration.ofMinutes(3);

    @Option(names = "--rounds", paramLabel = "1..1000", description = "how many turns each system gets")
    private int rounds = 5;

    @Option(names = "--seconds", paramLabel = "1..3600", description = "how long each turn is measured")
    private Duration length = Duration.ofSeconds(10);

    @Option(names = "--warm-up", paramLabel = "0..3600", description = "seconds of warm-up with the same load")
    private Duration warmUp = Duration.ofSeconds(3);

    /** What was measured of a system with some watchers, one result a round. */
    private record Figures(List<Result> fullSpeed, List<Result> fixedRate, List<Usage> usage) {
        Figures() {
            this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        }
    }

    @Override
    protected boolean measure() throws IOException {
        if (peer != null) {
            EtcdCluster.requireInstalled();
        }
        Files.createDirectories(report());
        out.println(describe());
        List<Watchable> systems = new ArrayList<>();
        try {
            systems.add(new TrivetWatches(TrivetCluster.start(report(), false)));
            settle(systems.get(0));
            if (peer != null) {
                systems.add(new EtcdWatches(EtcdTarget.start(report())));
                settle(systems.get(1));
            }
            watchers.forEach(watchers -> compare(systems, watchers));
            out.println("every watcher heard of every change, once and in order");
            return true;
        } catch (WrongEventException e) {
            out.println("WRONG: " + e.getMessage());
            return false;
        } finally {
            systems.forEach(system -> system.target().close());
        }
    }

    private void settle(Watchable system) {
        system.target().awaitReady();
        new Settling(system.target().name(), settle, out).under(system.target(), time -> {
            double events = measure(system, SETTLING_WATCHERS, time, 0).eventsPerSecond() * time.toSeconds();
            return Math.round(events / SETTLING_WATCHERS);
        });
        system.target().send(Signal.STOP);
    }

    private void compare(List<Watchable> systems, int watchers) {
        List<Figures> figures = systems.stream().map(system -> new Figures()).toList();
        for (int round = 0; round < rounds; round++) {
            for (int i = 0; i < systems.size(); i++) {
                measure(systems.get(i), watchers, figures.get(i));
            }
        }
        for (int i = 0; i < systems.size(); i++) {
            print(systems.get(i), watchers, figures.get(i));
        }
        if (systems.size() > 1) {
            List<Double> ratios = new ArrayList<>();
            for (int round = 0; round < rounds; round++) {
                ratios.add(figures.get(0).fullSpeed().get(round).eventsPerSecond()
                        / figures.get(1).fullSpeed().get(round).eventsPerSecond());
            }
            out.println("        Trivet's events against etcd's: "
                    + Spread.of(ratios).toString("%.2f"));
        }
    }

    private void measure(Watchable system, int watchers, Figures figures) {
        system.target().send(Signal.CONT);
        system.target().awaitReady();
        if (!warmUp.isZero()) {
            measure(system, watchers, warmUp, 0);
        }
        try (Meter meter = new Meter(system.target())) {
            Result fullSpeed = measure(system, watchers, length, 0);
            figures.fullSpeed().add(fullSpeed);
            if (fullSpeed.eventsPerSecond() > (double) rate * watchers) {
                figures.fixedRate().add(measure(system, watchers, length, rate));
            }
            figures.usage().add(meter.read());
        }
        system.target().send(Signal.STOP);
    }

    private Result measure(Watchable system, int watchers, Duration length, int rate) {
        try (WatchRun run = new WatchRun(system, watchers, new Keyspace(KEYS, valueBytes))) {
            return run.measure(length, rate);
        }
    }

    private void print(Watchable system, int watchers, Figures figures) {
        String delay = figures.fixedRate().size() < rounds
                ? "too slow"
                : spread("%.2f", figures.fixedRate(), Result::p50) + " ms, p99 "
                        + spread("%.2f", figures.fixedRate(), Result::p99) + " ms";
        out.printf(
                Locale.ROOT,
                "%-7s %,d watchers: %s events a second; from answer to event at %,d sets a second: %s%n",
                system.target().name(),
                watchers,
                spread("%,.0f", figures.fullSpeed(), Result::eventsPerSecond),
                rate,
                delay);
        Usage usage = Usage.sum(figures.usage());
        out.printf(
                Locale.ROOT,
                "        peak memory of a node %d MiB; %s%n",
                usage.servers().peakMib(),
                usage.verdict());
    }

    private static String spread(String number, List<Result> results, ToDoubleFunction<Result> figure) {
        return Spread.of(results.stream().map(figure::applyAsDouble).toList()).toString(number);
    }

    /** Describes the measurement in one line. */
    String describe() {
        return String.format(
                Locale.ROOT,
                "trivet%s: %s watchers, values of %,d bytes, rounds: %d of %d s and %d s before, and up to %d s before the first",
                peer != null ? ", etcd" : "",
                watchers.stream().map(String::valueOf).collect(Collectors.joining(", ")),
                valueBytes,
                rounds,
                length.toSeconds(),
                warmUp.toSeconds(),
                settle.toSeconds());
    }
}

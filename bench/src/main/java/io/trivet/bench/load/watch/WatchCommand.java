package io.trivet.bench.load.watch;

import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.load.measure.Spread;
import io.trivet.bench.load.watch.WatchRun.Result;
import io.trivet.bench.load.watch.WatchRun.WrongEventException;
import io.trivet.torture.cluster.Signal;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** {@code bin/bench watch}. The systems take turns; one that has no turn is frozen, so that it costs nothing. */
public final class WatchCommand {

    private static final int SETTLING_WATCHERS = 10;

    private final WatchOptions options;
    private final PrintStream out;

    public WatchCommand(WatchOptions options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    /** What was measured of a system with some watchers, one result a round. */
    private record Figures(List<Result> fullSpeed, List<Result> fixedRate) {
        Figures() {
            this(new ArrayList<>(), new ArrayList<>());
        }
    }

    /**
     * Runs the command.
     *
     * @return whether every watcher heard of every change, once and in order
     * @throws IllegalStateException when the measurement is not possible
     */
    public boolean run() throws IOException {
        if (options.withEtcd()) {
            EtcdCluster.requireInstalled();
        }
        Files.createDirectories(options.report());
        out.println(options.describe());
        List<Watchable> systems = new ArrayList<>();
        try {
            systems.add(new TrivetWatches(options.report()));
            settle(systems.get(0));
            if (options.withEtcd()) {
                systems.add(new EtcdWatches(options.report()));
                settle(systems.get(1));
            }
            options.watchers().forEach(watchers -> compare(systems, watchers));
            out.println("every watcher heard of every change, once and in order");
            return true;
        } catch (WrongEventException e) {
            out.println("WRONG: " + e.getMessage());
            return false;
        } finally {
            systems.forEach(Watchable::close);
        }
    }

    private void settle(Watchable system) {
        warmUp(system, SETTLING_WATCHERS, options.settle());
        send(system, Signal.STOP);
    }

    private void warmUp(Watchable system, int watchers, Duration length) {
        if (!length.isZero()) {
            measure(system, watchers, length, 0);
        }
    }

    private void compare(List<Watchable> systems, int watchers) {
        List<Figures> figures = systems.stream().map(system -> new Figures()).toList();
        for (int round = 0; round < options.rounds(); round++) {
            for (int i = 0; i < systems.size(); i++) {
                measure(systems.get(i), watchers, figures.get(i));
            }
        }
        for (int i = 0; i < systems.size(); i++) {
            print(systems.get(i).target().name(), watchers, figures.get(i));
        }
        if (systems.size() > 1) {
            List<Double> ratios = new ArrayList<>();
            for (int round = 0; round < options.rounds(); round++) {
                ratios.add(figures.get(0).fullSpeed().get(round).eventsPerSecond()
                        / figures.get(1).fullSpeed().get(round).eventsPerSecond());
            }
            out.println("        Trivet's events against etcd's: "
                    + Spread.of(ratios).toString("%.2f"));
        }
    }

    private void measure(Watchable system, int watchers, Figures figures) {
        send(system, Signal.CONT);
        system.target().awaitReady();
        warmUp(system, watchers, options.warmUp());
        Result fullSpeed = measure(system, watchers, options.length(), 0);
        figures.fullSpeed().add(fullSpeed);
        if (fullSpeed.eventsPerSecond() > (double) options.rate() * watchers) {
            figures.fixedRate().add(measure(system, watchers, options.length(), options.rate()));
        }
        send(system, Signal.STOP);
    }

    private Result measure(Watchable system, int watchers, Duration length, int rate) {
        try (WatchRun run = new WatchRun(system, watchers, options.keyspace())) {
            return run.measure(length, rate);
        }
    }

    private void print(String system, int watchers, Figures figures) {
        String delay = figures.fixedRate().size() < options.rounds()
                ? "too slow"
                : spread("%.2f", figures.fixedRate(), Result::p50) + " ms, p99 "
                        + spread("%.2f", figures.fixedRate(), Result::p99) + " ms";
        out.printf(
                Locale.ROOT,
                "%-7s %,d watchers: %s events a second; from answer to event at %,d sets a second: %s%n",
                system,
                watchers,
                spread("%,.0f", figures.fullSpeed(), Result::eventsPerSecond),
                options.rate(),
                delay);
    }

    private static String spread(String number, List<Result> results, ToDoubleFunction<Result> figure) {
        return Spread.of(results.stream().map(figure::applyAsDouble).toList()).toString(number);
    }

    private static void send(Watchable system, Signal signal) {
        system.target().processes().values().forEach(signal::send);
    }
}

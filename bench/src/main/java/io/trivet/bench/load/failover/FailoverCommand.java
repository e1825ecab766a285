package io.trivet.bench.load.failover;

import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.load.measure.Spread;
import io.trivet.torture.cluster.CpuShare;
import io.trivet.torture.cluster.Own;
import io.trivet.torture.cluster.Poll;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * {@code bin/bench failover}. Each failure strikes the leader of each system in turn; or each system's members get a part of a core, in
 * turn.
 */
public final class FailoverCommand {

    /** Clients write for so long before a failure. */
    private static final Duration BEFORE = Duration.ofSeconds(1);

    /** Longer than an election usually takes, so that a second one counts too. */
    private static final Duration AFTER = Duration.ofSeconds(5);

    private static final String LINE = "%-15s";
    private static final String COLUMN = "%28s";

    private final FailoverOptions options;
    private final PrintStream out;

    public FailoverCommand(FailoverOptions options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    /** Runs the command. */
    public void run() throws IOException {
        if (options.withEtcd()) {
            EtcdCluster.requireInstalled();
        }
        if (options.share() > 0) {
            CpuShare.missing().ifPresent(why -> {
                throw new IllegalStateException(why);
            });
        }
        Files.createDirectories(options.report());
        Set<Failure> failures = EnumSet.allOf(Failure.class);
        Optional<String> missing = Own.NETWORK.missing();
        if (missing.isPresent()) {
            out.println("without a " + Failure.CUT + ": " + missing.get());
            failures.remove(Failure.CUT);
        }
        List<FailingCluster> systems = new ArrayList<>();
        try {
            systems.add(new TrivetMembers(options.report()));
            if (options.withEtcd()) {
                systems.add(new EtcdMembers(options.report()));
            }
            systems.forEach(this::settle);
            if (options.share() > 0) {
                limit(systems);
            } else {
                print(systems, measure(systems, failures));
            }
        } finally {
            systems.forEach(FailingCluster::close);
        }
    }

    private void limit(List<FailingCluster> systems) {
        out.printf(Locale.ROOT, LINE + "%s%n", "", ShareRun.Result.HEADER);
        for (int round = 1; round <= options.rounds(); round++) {
            for (FailingCluster system : systems) {
                out.printf(
                        Locale.ROOT,
                        LINE + "%s%n",
                        system.name(),
                        ShareRun.of(system, options.share(), options.time()));
            }
        }
    }

    private void settle(FailingCluster system) {
        try (SteadyWrites writes = new SteadyWrites(system.endpoints())) {
            writes.awaitLeader();
            Poll.pause(options.settle());
        }
    }

    private Map<Failure, List<List<Double>>> measure(List<FailingCluster> systems, Set<Failure> failures) {
        Map<Failure, List<List<Double>>> millis = new EnumMap<>(Failure.class);
        failures.forEach(failure -> millis.put(
                failure,
                systems.stream()
                        .map(system -> (List<Double>) new ArrayList<Double>())
                        .toList()));
        for (int round = 1; round <= options.rounds(); round++) {
            out.println("round " + round + " of " + options.rounds());
            millis.forEach((failure, ofSystems) -> {
                for (int i = 0; i < systems.size(); i++) {
                    double silence = silence(systems.get(i), failure).toMillis();
                    ofSystems.get(i).add(silence);
                    out.printf(
                            Locale.ROOT,
                            "  " + LINE + "%-7s %,6.0f ms%n",
                            failure,
                            systems.get(i).name(),
                            silence);
                }
            });
        }
        return millis;
    }

    /** How long no write was acknowledged because the leader failed. */
    private static Duration silence(FailingCluster system, Failure failure) {
        try (SteadyWrites writes = new SteadyWrites(system.endpoints())) {
            int leader = writes.awaitLeader();
            Poll.pause(BEFORE);
            long struck = System.nanoTime();
            failure.strike(system, leader);
            Poll.pause(AFTER);
            writes.awaitServed();
            Duration silence = writes.longestSilence(struck, System.nanoTime());
            failure.repair(system, leader);
            writes.awaitLeader();
            return silence;
        }
    }

    private void print(List<FailingCluster> systems, Map<Failure, List<List<Double>>> millis) {
        out.printf(Locale.ROOT, "%nmilliseconds without an acknowledged write: median, least and most%n" + LINE, "");
        systems.forEach(system -> out.printf(Locale.ROOT, COLUMN, system.name()));
        out.println();
        millis.forEach((failure, ofSystems) -> {
            out.printf(Locale.ROOT, LINE, failure);
            ofSystems.forEach(
                    rounds -> out.printf(Locale.ROOT, COLUMN, Spread.of(rounds).toString("%,.0f")));
            out.println();
        });
    }
}

package io.trivet.bench.load.failover;

import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.cluster.FailingCluster;
import io.trivet.bench.load.measure.Measurement;
import io.trivet.bench.load.measure.Spread;
import io.trivet.testing.Poll;
import io.trivet.torture.cluster.CpuShare;
import io.trivet.torture.cluster.Own;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code bin/bench failover}. Each failure strikes the leader of each system in turn; or each system's members get a part of a core, in
 * turn.
 */
@Command(
        name = "failover",
        description =
                "Measures how long writes are unavailable when the leader is killed, stopped, frozen or partitioned;"
                        + " partitions need root.")
public final class FailoverCommand extends Measurement {

    /** Clients write for so long before a failure. */
    private static final Duration BEFORE = Duration.ofSeconds(1);

    /** Longer than an election usually takes, so that a second one counts too. */
    private static final Duration AFTER = Duration.ofSeconds(5);

    private static final String LINE = "%-15s";
    private static final String COLUMN = "%28s";

    @Option(names = "--with", paramLabel = "etcd", description = "measures three members of etcd too")
    private @Nullable String peer;

    @Option(
            names = "--settle",
            paramLabel = "0..3600",
            description = "how many seconds each system serves before the first failure")
    private Duration settle = Duration.ofSeconds(20);

    @Option(
            names = "--rounds",
            paramLabel = "1..1000",
            description = "how often each failure strikes each system, in turn")
    private int rounds = 7;

    @Option(
            names = "--share",
            paramLabel = "1..1000",
            description =
                    "injects no failure: throttles each member to this percentage of a CPU while clients write and"
                            + " hold sessions, and counts what they notice; needs root; off by default")
    int share;

    @Option(names = "--seconds", paramLabel = "1..3600", description = "how long, in each round")
    Duration time = Duration.ofSeconds(60);

    @Override
    protected boolean measure() throws IOException {
        if (peer != null) {
            EtcdCluster.requireInstalled();
        }
        if (share > 0) {
            CpuShare.missing().ifPresent(why -> {
                throw new IllegalStateException(why);
            });
        }
        Files.createDirectories(report());
        Set<Failure> failures = EnumSet.allOf(Failure.class);
        Optional<String> missing = Own.NETWORK.missing();
        if (missing.isPresent()) {
            out.println("without a " + Failure.CUT + ": " + missing.get());
            failures.remove(Failure.CUT);
        }
        List<FailingCluster> systems = new ArrayList<>();
        try {
            systems.add(new TrivetMembers(report()));
            if (peer != null) {
                systems.add(EtcdCluster.startApart(report()));
            }
            systems.forEach(this::settle);
            if (share > 0) {
                limit(systems);
            } else {
                print(systems, measure(systems, failures));
            }
            return true;
        } finally {
            systems.forEach(FailingCluster::close);
        }
    }

    private void limit(List<FailingCluster> systems) {
        out.printf(Locale.ROOT, LINE + "%s%n", "", ShareRun.Result.HEADER);
        for (int round = 1; round <= rounds; round++) {
            for (FailingCluster system : systems) {
                out.printf(Locale.ROOT, LINE + "%s%n", system.name(), ShareRun.of(system, share, time));
            }
        }
    }

    private void settle(FailingCluster system) {
        try (SteadyWrites writes = new SteadyWrites(system.endpoints())) {
            writes.awaitLeader();
            Poll.pause(settle);
        }
    }

    /** For each failure and each system by its name, the silence in each round. */
    private Map<Failure, Map<String, List<Double>>> measure(List<FailingCluster> systems, Set<Failure> failures) {
        Map<Failure, Map<String, List<Double>>> millis = new EnumMap<>(Failure.class);
        for (int round = 1; round <= rounds; round++) {
            out.println("round " + round + " of " + rounds);
            for (Failure failure : failures) {
                for (FailingCluster system : systems) {
                    double silence = silence(system, failure).toMillis();
                    millis.computeIfAbsent(failure, any -> new LinkedHashMap<>())
                            .computeIfAbsent(system.name(), any -> new ArrayList<>())
                            .add(silence);
                    out.printf(Locale.ROOT, "  " + LINE + "%-7s %,6.0f ms%n", failure, system.name(), silence);
                }
            }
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

    private void print(List<FailingCluster> systems, Map<Failure, Map<String, List<Double>>> millis) {
        out.printf(Locale.ROOT, "%nmilliseconds without an acknowledged write: median, least and most%n" + LINE, "");
        systems.forEach(system -> out.printf(Locale.ROOT, COLUMN, system.name()));
        out.println();
        millis.forEach((failure, ofSystems) -> {
            out.printf(Locale.ROOT, LINE, failure);
            ofSystems.forEach((name, rounds) ->
                    out.printf(Locale.ROOT, COLUMN, Spread.of(rounds).toString("%,.0f")));
            out.println();
        });
    }
}

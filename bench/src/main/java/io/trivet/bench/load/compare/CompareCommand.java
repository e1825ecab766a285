package io.trivet.bench.load.compare;

import io.trivet.bench.load.compare.Comparison.Figures;
import io.trivet.bench.load.constant.ConstantTarget;
import io.trivet.bench.load.generator.Keyspace;
import io.trivet.bench.load.measure.Measured;
import io.trivet.bench.load.measure.Measurement;
import io.trivet.bench.load.measure.Settling;
import io.trivet.bench.load.system.Target;
import io.trivet.bench.load.system.TrivetCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code bin/bench compare}: starts and fills every system once. Then, in each round and for each contest, the systems
 * have their turn one after the other, while the others are frozen. A first round is not counted, so that the systems
 * can warm up.
 */
@Command(
        name = "compare",
        description = {
            "Runs the same load on three nodes of Trivet and of each peer, and gets on a server with a constant response.",
            "ZooKeeper takes no part in list and txn; stale is stale gets.",
            "These workloads act as the API server of Kubernetes, over gRPC, with keys and sizes of their own:",
            "  k8s-list        reads 10,000 objects of 4 KiB in one response; 3 clients at most",
            "  k8s-page        reads them in pages of 500; 3 clients at most",
            "  k8s-update      updates them; an update ends when 5 watchers have its event too",
            "  k8s-heartbeat   updates the leases of 5,000 nodes",
            "  k8s-event       creates events that expire"
        })
public final class CompareCommand extends Measurement {

    @Option(names = "--with", paramLabel = "PEER", description = "etcd or zookeeper; may be given twice, and left out")
    private Set<Peer> peers = new LinkedHashSet<>();

    @Option(
            names = "--workloads",
            paramLabel = "W",
            split = ",",
            completionCandidates = Contest.Workloads.class,
            description = "${COMPLETION-CANDIDATES}")
    private List<String> workloads = List.of("set", "get", "mixed");

    @Option(names = "--clients", paramLabel = "1..10000", split = ",", description = "how many clients")
    private List<Integer> clients = List.of(64);

    @Option(
            names = "--value-size",
            paramLabel = Keyspace.SHORTEST_VALUE + "..1048576",
            description = "bytes of a value")
    private int valueBytes = 256;

    @Option(
            names = "--keys",
            paramLabel = "2..10000000",
            description = "how many keys of 16 bytes, preloaded and chosen uniformly")
    private int keys = 100_000;

    @Option(names = "--settle", paramLabel = "0..3600", description = Settling.HELP + "; the workloads share them")
    private Duration settle = Duration.ofMinutes(3);

    @Option(names = "--rounds", paramLabel = "1..1000", description = "how many turns each system gets")
    private int rounds = 5;

    @Option(names = "--seconds", paramLabel = "1..3600", description = "how long each turn is measured")
    private Duration length = Duration.ofSeconds(10);

    @Option(names = "--warm-up", paramLabel = "0..3600", description = "seconds of warm-up with the same load")
    private Duration warmUp = Duration.ofSeconds(3);

    private final List<Contender> contenders = new ArrayList<>();
    private final Map<Contest, Comparison> results = new LinkedHashMap<>();
    private final List<Double> syncRates = new ArrayList<>();

    @Override
    protected boolean measure() throws IOException {
        peers.forEach(Peer::requireInstalled);
        Files.createDirectories(report());
        contests().forEach(contest -> results.put(contest, new Comparison()));
        try {
            start();
            settle();
            for (int i = 1; i <= rounds; i++) {
                out.printf(Locale.ROOT, "round %d of %d%n", i, rounds);
                round();
            }
        } finally {
            contenders.forEach(Contender::close);
        }
        List<String> violations = contenders.stream()
                .flatMap(contender -> contender.violations().stream()
                        .map(violation -> contender.target().name() + ": " + violation))
                .toList();
        Report report = new Report(describe(), results, syncRates, violations);
        out.print(report.table());
        report.write(report());
        out.println("report: " + report().resolve("report.html"));
        violations.forEach(violation -> out.println("WRONG: " + violation));
        out.println(violations.isEmpty() ? "every answer was right" : "an answer was WRONG");
        return violations.isEmpty();
    }

    private void start() {
        Keyspace keyspace = new Keyspace(keys, valueBytes);
        TrivetCluster ours = TrivetCluster.start(report(), false);
        enter(ours, keyspace);
        for (Peer peer : peers) {
            enter(peer.start(report()), keyspace);
        }
        if (results.keySet().stream().anyMatch(Contest::reads)) {
            long node = ours.processes().values().iterator().next();
            enter(ConstantTarget.start(report(), node, valueBytes), new Keyspace(1, valueBytes));
        }
    }

    private void enter(Target target, Keyspace keyspace) {
        Contender contender = new Contender(target, keyspace);
        contenders.add(contender);
        out.printf(Locale.ROOT, "%s: writing the keys%n", target.name());
        contender.fill(results.keySet());
    }

    private void settle() {
        if (settle.isZero()) {
            return;
        }
        out.printf(Locale.ROOT, "each system serves for up to %d s, which do not count%n", settle.toSeconds());
        Duration each = settle.dividedBy(results.size());
        for (Contest contest : results.keySet()) {
            contenders(contest).forEach(contender -> contender.settle(contest, byGrpc(), each, out));
        }
    }

    private void round() throws IOException {
        results.forEach((contest, comparison) -> {
            Map<String, Figures> figures = new TreeMap<>();
            measure(contest).forEach((name, measured) -> figures.put(name, Figures.of(measured)));
            comparison.add(figures);
            figures.forEach((name, one) ->
                    out.printf(Locale.ROOT, "  %-26s %-18s %,9.0f a second%n", contest, name, one.throughput()));
        });
        syncRates.add(SyncRate.measure(report()));
    }

    /** Measures each system that takes part in a contest. */
    private Map<String, Measured> measure(Contest contest) {
        Map<String, Measured> measured = new TreeMap<>();
        contenders(contest).forEach(contender -> measured.putAll(contender.measure(contest, byGrpc(), warmUp, length)));
        return measured;
    }

    private List<Contender> contenders(Contest contest) {
        return contenders.stream()
                .filter(contender -> contest.includes(contender.target()))
                .toList();
    }

    private boolean byGrpc() {
        return peers.contains(Peer.ETCD) || results.keySet().stream().anyMatch(Contest::needsGrpc);
    }

    private List<Contest> contests() {
        List<Contest> contests = new ArrayList<>();
        for (String workload : workloads) {
            clients.forEach(number -> contests.add(Contest.of(workload, number)));
        }
        return contests;
    }

    /** Describes the comparison in one line. */
    String describe() {
        return String.format(
                Locale.ROOT,
                "%s: %s by %s clients, %,d keys, values of %,d bytes, rounds: %d of %d s after %d s, and up to %d s before the first",
                Stream.concat(
                                Stream.of("trivet"),
                                peers.stream().map(Peer::toString).sorted())
                        .collect(Collectors.joining(", ")),
                String.join(", ", workloads),
                clients.stream().map(String::valueOf).collect(Collectors.joining(", ")),
                keys,
                valueBytes,
                rounds,
                length.toSeconds(),
                warmUp.toSeconds(),
                settle.toSeconds());
    }
}

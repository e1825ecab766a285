package io.trivet.bench.load.compare;

import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.cluster.GrpcTarget;
import io.trivet.bench.cluster.TrivetCluster;
import io.trivet.bench.load.constant.ConstantTarget;
import io.trivet.bench.load.driver.Benchmark;
import io.trivet.bench.load.driver.Contender;
import io.trivet.bench.load.driver.Driver;
import io.trivet.bench.load.driver.Load;
import io.trivet.bench.load.driver.Rounds;
import io.trivet.bench.load.generator.Keyspace;
import io.trivet.bench.load.generator.Ledger;
import io.trivet.bench.load.measure.Spread;
import io.trivet.bench.load.measure.WarmUp;
import io.trivet.bench.load.report.Figures;
import io.trivet.bench.load.report.Report;
import io.trivet.bench.load.report.Table;
import io.trivet.bench.load.zookeeper.ZooKeeperTarget;
import java.io.IOException;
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
 * {@code bin/bench compare}: starts, fills and warms up every system once. Then each interface of each system has a turn at each
 * contest, in each round.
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
public final class CompareCommand extends Benchmark {

    @Option(names = "--with", paramLabel = "etcd|zookeeper", description = "may be given twice, and left out")
    private Set<String> peers = new LinkedHashSet<>();

    @Option(names = "--workloads", paramLabel = "W", split = ",", description = "${COMPLETION-CANDIDATES}")
    private List<Workload> workloads = List.of(Workload.SET, Workload.GET, Workload.MIXED);

    @Option(names = "--clients", paramLabel = "1..10000", split = ",", description = "how many clients")
    private List<Integer> clients = List.of(64);

    @Option(
            names = "--value-size",
            paramLabel = Keyspace.MIN_VALUE_BYTES + "..1048576",
            description = "bytes of a value")
    private int valueBytes = 256;

    @Option(
            names = "--keys",
            paramLabel = "2..10000000",
            description = "how many keys of 16 bytes, preloaded and chosen uniformly")
    private int keys = 100_000;

    @Option(names = "--settle", paramLabel = "0..3600", description = WarmUp.HELP + "; the workloads share them")
    private Duration settle = Duration.ofMinutes(3);

    @Option(names = "--rounds", paramLabel = "1..1000", description = "how many turns each system gets")
    private int rounds = 5;

    @Option(names = "--seconds", paramLabel = "1..3600", description = "how long each turn is measured")
    private Duration length = Duration.ofSeconds(10);

    @Option(names = "--warm-up", paramLabel = "0..3600", description = "seconds of warm-up with the same load")
    private Duration warmUp = Duration.ofSeconds(3);

    private final List<Contender<?>> contenders = new ArrayList<>();

    @Override
    protected void measure(Driver driver) throws IOException {
        if (peers.contains("etcd")) { // ZooKeeper comes with the build
            EtcdCluster.requireInstalled();
        }
        Map<Contest, Rounds<Figures>> results = new LinkedHashMap<>();
        for (Workload workload : workloads) {
            clients.forEach(wanted -> results.put(new Contest(workload, workload.clients(wanted)), new Rounds<>()));
        }
        start(driver);
        if (!settle.isZero()) {
            print("each system serves for up to %d s, which do not count", settle.toSeconds());
            WarmUp each = new WarmUp(settle.dividedBy(results.size()), out);
            for (Contest contest : results.keySet()) {
                Turn turn = (name, contender, load) -> contender.warmUp(each, "  " + contest + ": " + name, load);
                takeTurns(driver, contest, turn);
            }
        }
        List<Double> syncRates = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            print("round %d of %d", round, rounds);
            results.forEach((contest, earlier) -> earlier.add(round(driver, contest)));
            driver.freezeAll();
            syncRates.add(SyncRate.measure(directory()));
        }
        Report report = report(results, syncRates);
        out.print(report.text());
        report.write(directory(), describe(), driver.violations(), out);
    }

    private void start(Driver driver) {
        Contender<?> ours = fill(driver.start("trivet", () -> TrivetCluster.start(directory(), false)));
        for (String peer : peers) {
            fill(driver.start(
                    peer,
                    () -> peer.equals("etcd") ? EtcdCluster.start(directory()) : new ZooKeeperTarget(directory())));
        }
        if (workloads.contains(Workload.GET) || workloads.contains(Workload.STALE)) {
            long node = ours.target().processes().values().iterator().next();
            fill(driver.start("constant", () -> new ConstantTarget(directory(), node, valueBytes)));
        }
    }

    private Contender<?> fill(Contender<?> contender) {
        contenders.add(contender);
        print("%s: writing the keys", contender.name());
        workloads.stream()
                .filter(workload -> workload.includes(contender.target()) && workload.needsRecords())
                .map(workload -> keyspace(workload, contender))
                .distinct()
                .forEach(keyspace -> contender.fill(keyspace, second -> {}));
        return contender;
    }

    private Keyspace keyspace(Workload workload, Contender<?> contender) {
        return workload.keyspace(new Keyspace(contender.target() instanceof ConstantTarget ? 1 : keys, valueBytes));
    }

    private Map<String, Figures> round(Driver driver, Contest contest) {
        Map<String, Figures> round = new TreeMap<>();
        takeTurns(driver, contest, (name, contender, load) -> {
            Figures figures = Figures.of(contender.measure(load, warmUp, length, second -> {}));
            print("  %-26s %-18s %,9.0f a second", contest, name, figures.throughput());
            round.put(name, figures);
        });
        return round;
    }

    private interface Turn {
        void take(String name, Contender<?> contender, Load load);
    }

    /** Gives a turn to each interface of each system that takes part. Trivet's gRPC is measured only beside etcd or for Kubernetes. */
    private void takeTurns(Driver driver, Contest contest, Turn turn) {
        Workload workload = contest.workload();
        boolean withGrpc = peers.contains("etcd") || workloads.stream().anyMatch(Workload::isKubernetes);
        for (Contender<?> contender : contenders) {
            if (workload.includes(contender.target())) {
                driver.switchTo(contender);
                Ledger ledger = contender.ledger(keyspace(workload, contender));
                workload.loads(contender, ledger, contest.clients()).forEach((api, load) -> {
                    if (withGrpc || !api.equals(GrpcTarget.GRPC)) {
                        turn.take(contender.name() + ", " + api, contender, load);
                    }
                });
            }
        }
    }

    /** @param syncRates how often per second the disk could sync, after each round */
    static Report report(Map<Contest, Rounds<Figures>> results, List<Double> syncRates) {
        StringBuilder text = new StringBuilder();
        results.forEach((contest, rounds) -> text.append(Table.of(contest, rounds)));
        String syncs = Spread.of(syncRates, rate -> rate).toString("%,.0f");
        text.append(Table.ratios(results)).append("\nthe disk syncs " + syncs + " times a second, 4 KiB each\n");
        return Report.ofComparison(results, Map.of("syncs_a_second", syncRates), text.toString());
    }

    /** Describes the comparison in one line. */
    String describe() {
        return String.format(
                Locale.ROOT,
                "%s: %s by %s clients, %,d keys, values of %,d bytes, rounds: %d of %d s after %d s, and up to %d s before the first",
                Stream.concat(Stream.of("trivet"), peers.stream().sorted()).collect(Collectors.joining(", ")),
                workloads.stream().map(String::valueOf).collect(Collectors.joining(", ")),
                clients.stream().map(String::valueOf).collect(Collectors.joining(", ")),
                keys,
                valueBytes,
                rounds,
                length.toSeconds(),
                warmUp.toSeconds(),
                settle.toSeconds());
    }
}

package io.trivet.bench.load.pair;

import io.trivet.bench.load.driver.Benchmark;
import io.trivet.bench.load.driver.Driver;
import io.trivet.bench.load.measure.WarmUp;
import io.trivet.bench.load.report.Report;
import io.trivet.torture.cluster.DelayLine;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.options.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench pair}: compares builds request by request, over several {@link Round}s. */
@Command(
        name = "pair",
        description = {
            "Compares this build with others, request by request: CPU time, allocated bytes, median and p99 per operation.",
            "  set, get        a value of 256 bytes; set-6k and get-6k have 6,000",
            "  get-beside-set  gets and sets in alternation; only the gets are timed",
            "  txn             one comparison and two puts",
            "  update          Kubernetes' transaction: compare and put, or else get; over HTTP a conditional set",
            "  renewal         of a lease",
            "  list            a page of 100 records",
            "  create-6k       a transaction that creates ten values of 6,000 bytes",
            "  event-leader    a set, timed until a watcher on the leader has its event; event-follower likewise"
        })
public final class PairCommand extends Benchmark {
    /** How long a node of Trivet goes by the round trip that it measured before the delay began. */
    private static final Duration ROUTE_MEMORY = Duration.ofSeconds(30);

    private static final int MANY_CLIENTS = 32;

    @Option(
            names = "--with",
            paramLabel = "BUILD",
            description = "a checkout, an unpacked package, or etcd; may be given several times")
    private List<String> others = new ArrayList<>();

    @Option(names = "--build", paramLabel = "BUILD", description = "the build to judge; this checkout by default")
    private @Nullable String judged;

    @Option(
            names = "--workloads",
            paramLabel = "W",
            split = ",",
            description = "${COMPLETION-CANDIDATES}; all by default")
    private List<Workload> workloads = List.of(Workload.values());

    @Option(names = "--apis", paramLabel = "API", split = ",", description = "Trivet's APIs; etcd always gets gRPC")
    private List<Line.Api> apis = List.of(Line.Api.values());

    @Option(
            names = "--to",
            paramLabel = "ROLE",
            split = ",",
            description = "who gets the calls: ${COMPLETION-CANDIDATES}")
    private List<Line.Role> roles = List.of(Line.Role.ALL);

    @Option(
            names = "--clients",
            paramLabel = "1..256",
            split = ",",
            description = "how many clients each send one call after the other; 1,32 by default, but none with --rates")
    private List<Integer> clients = List.of();

    @Option(
            names = "--rates",
            paramLabel = "1..20000",
            split = ",",
            description = "calls a second that arrive at random times, whether or not earlier ones have returned")
    private List<Integer> rates = List.of();

    @Option(names = "--turn", paramLabel = "100..60000", description = "the milliseconds of a cluster's turn at a rate")
    private int turnMillis = 1_000;

    @Option(names = "--turns", paramLabel = "1..1000", description = "how many turns each cluster gets at a rate")
    private int turns = 2;

    @Option(
            names = "--repeat",
            paramLabel = "1..1000",
            description = "multiplies the calls of each of several clients in a turn, and so those of its line")
    private int repeat = 1;

    @Option(names = "--nodes", paramLabel = "3..7", description = "how many voters each cluster has")
    private int nodes = 3;

    @Option(
            names = "--round-trip",
            paramLabel = "0..400",
            description = "milliseconds between any two members, after the warm-up; needs root")
    private int roundTripMillis;

    @Option(
            names = "--sync-delay",
            paramLabel = "0..100",
            description = "milliseconds to add to each sync, such as 2 for a cloud's disk")
    private int syncDelayMillis;

    @Option(
            names = "--rounds",
            paramLabel = "1..1000",
            description = "how often all is measured, each time on new clusters; errors need two")
    private int rounds = 8;

    @Option(
            names = "--scale",
            paramLabel = "1..10000",
            description = "percent of the usual number of keys, and of operations with --clients")
    private int percent = 100;

    @Option(names = "--settle", paramLabel = "0..3600", description = "the most seconds of warm-up in each round")
    private Duration settle = Duration.ofSeconds(60);

    @Override
    public void complete() {
        if (others.isEmpty()) {
            throw new UsageException("pair needs --with, and a checkout, an unpacked package or etcd");
        }
        if (clients.isEmpty() && rates.isEmpty()) {
            clients = List.of(1, MANY_CLIENTS);
        }
    }

    @Override
    protected void measure(Driver driver) throws IOException {
        List<Build> builds = new ArrayList<>(others.stream().map(Build::named).toList());
        builds.add(0, judged == null ? new Build("this checkout", ProjectRoot.find()) : Build.named(judged));
        Machines machines = new Machines(nodes, Duration.ofMillis(roundTripMillis), Duration.ofMillis(syncDelayMillis));
        if (machines.areApart()) {
            DelayLine.require("--round-trip is not possible");
        }
        Files.deleteIfExists(directory().resolve(Report.RESULT));
        Path clusters = directory().resolve("pair-clusters");
        Results results = new Results(builds.stream().map(this::prepare).toList());
        out.println(describe());
        for (int number = 1; number <= rounds; number++) {
            print("round %d of %d", number, rounds);
            try (Round round = new Round(driver, builds, clusters, machines)) {
                round.warmUp(new WarmUp(settle, out), warmUpLines());
                if (machines.areApart()) {
                    round.delay(machines.roundTrip());
                    LockSupport.parkNanos(Math.min(settle.toNanos(), ROUTE_MEMORY.toNanos()));
                }
                for (Line line : lines()) {
                    results.add(
                            line,
                            round.measure(line).stream()
                                    .map(Trial.Result::figures)
                                    .toList());
                }
            }
            if (!driver.violations().isEmpty()) {
                return;
            }
            Report.writeJson(directory(), results.json(describe()));
        }
        out.println(results.text());
        out.println("each round's figures are in " + directory().resolve(Report.RESULT));
        LocalCluster.deleteTree(clusters);
    }

    private String prepare(Build build) {
        out.println("preparing " + build.name());
        return build.name() + " (" + build.prepare() + ")";
    }

    List<Line> lines() {
        List<Traffic> traffics = new ArrayList<>();
        // Many clients first: they get the code compiled sooner.
        clients.stream()
                .sorted(Comparator.reverseOrder())
                .map(count -> new Traffic.ClosedLoop(count, repeat))
                .forEach(traffics::add);
        rates.forEach(rate -> traffics.add(new Traffic.OpenLoop(rate, Duration.ofMillis(turnMillis), turns)));
        return lines(workloads, roles, traffics);
    }

    /** Many clients on loopback warm up their own workloads. Rates and round trips allow too few calls for that. */
    List<Line> warmUpLines() {
        List<Workload> cold = roundTripMillis == 0 && rates.isEmpty()
                ? List.of()
                : workloads.stream().filter(Workload::needsRecords).toList(); // the others can run only once
        return lines(
                Stream.concat(Stream.of(Workload.SET), cold.stream()).toList(),
                List.of(Line.Role.ALL),
                List.of(new Traffic.ClosedLoop(MANY_CLIENTS, 1)));
    }

    private List<Line> lines(List<Workload> chosen, List<Line.Role> to, List<Traffic> traffics) {
        List<Line> lines = new ArrayList<>();
        for (Workload workload : EnumSet.copyOf(chosen)) {
            for (Line.Api api : apis) {
                for (Line.Role role : to) {
                    traffics.forEach(traffic -> lines.add(new Line(workload, api, role, traffic, percent)));
                }
            }
        }
        return lines.stream().distinct().toList();
    }

    private String describe() {
        return String.format(
                Locale.ROOT,
                "lines: %d, rounds: %d, scale: %d %%, round trip: %d ms, sync delay: %d ms, nodes: %d",
                lines().size(),
                rounds,
                percent,
                roundTripMillis,
                syncDelayMillis,
                nodes);
    }
}

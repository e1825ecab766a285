package io.trivet.bench.load.pair;

import io.trivet.bench.load.driver.Benchmark;
import io.trivet.bench.load.driver.Driver;
import io.trivet.bench.load.measure.WarmUp;
import io.trivet.bench.load.report.Report;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.SlowSync;
import io.trivet.torture.options.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench pair}: compares builds request by request, over several {@link Round}s. */
@Command(
        name = "pair",
        description = {
            "Compares this build with others, request by request: CPU time, allocated bytes, median and p99 per operation.",
            "  set, get        a value of 256 bytes; set-6k and get-6k have 6,000",
            "  txn             one comparison and two puts",
            "  list            a page of 100 records",
            "  create-6k       a transaction that creates ten values of 6,000 bytes",
            "  event-leader    a set, timed until a watcher on the leader has its event; event-follower likewise"
        })
public final class PairCommand extends Benchmark {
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

    @Option(names = "--clients", paramLabel = "1..256", split = ",", description = "how many requests may be in flight")
    private List<Integer> clients = List.of(1, MANY_CLIENTS);

    @Option(names = "--nodes", paramLabel = "3..7", description = "how many voters each cluster has")
    private int nodes = 3;

    @Option(
            names = "--sync-delay",
            paramLabel = "0..100",
            description = "milliseconds to add to each sync, such as 2 for a cloud's disk")
    private int syncDelayMillis;

    @Option(
            names = "--rounds",
            paramLabel = "2..1000",
            description = "how often all is measured, each time on new clusters")
    private int rounds = 8;

    @Option(
            names = "--scale",
            paramLabel = "1..10000",
            description = "percent of the usual number of operations and keys")
    private int percent = 100;

    @Option(names = "--settle", paramLabel = "0..3600", description = "the most seconds of warm-up in each round")
    private Duration settle = Duration.ofSeconds(60);

    @Override
    public void complete() {
        if (others.isEmpty()) {
            throw new UsageException("pair needs --with, and a checkout, an unpacked package or etcd");
        }
    }

    @Override
    protected void measure(Driver driver) throws IOException {
        List<Build> builds = new ArrayList<>(others.stream().map(Build::named).toList());
        builds.add(0, judged == null ? new Build("this checkout", ProjectRoot.find()) : Build.named(judged));
        List<String> wrapper = SlowSync.wrapper(Duration.ofMillis(syncDelayMillis));
        Files.deleteIfExists(directory().resolve(Report.RESULT));
        Path clusters = directory().resolve("pair-clusters");
        Results results = new Results(builds.stream().map(this::prepare).toList());
        List<Line> sets = apis.stream()
                .map(api -> new Line(Workload.SET, api, MANY_CLIENTS, percent))
                .toList();
        out.println(describe());
        for (int number = 1; number <= rounds; number++) {
            print("round %d of %d", number, rounds);
            try (Round round = new Round(driver, builds, clusters, nodes, wrapper)) {
                round.warmUp(new WarmUp(settle, out), sets);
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
        Set<Line> lines = new LinkedHashSet<>();
        for (Workload workload : EnumSet.copyOf(workloads)) {
            for (Line.Api api : apis) {
                // Many clients first: they get the code compiled sooner.
                clients.stream()
                        .sorted(Comparator.reverseOrder())
                        .forEach(count -> lines.add(new Line(workload, api, count, percent)));
            }
        }
        return List.copyOf(lines);
    }

    private String describe() {
        return String.format(
                Locale.ROOT,
                "lines: %d, rounds: %d, scale: %d %%, sync delay: %d ms, nodes: %d",
                lines().size(),
                rounds,
                percent,
                syncDelayMillis,
                nodes);
    }
}

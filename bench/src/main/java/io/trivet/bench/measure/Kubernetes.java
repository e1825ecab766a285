package io.trivet.bench.measure;

import io.trivet.bench.cluster.ApiServer;
import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.cluster.GrpcTarget;
import io.trivet.bench.cluster.KubeadmCertificates;
import io.trivet.bench.cluster.TrivetCluster;
import io.trivet.bench.load.driver.Benchmark;
import io.trivet.bench.load.driver.Contender;
import io.trivet.bench.load.driver.Driver;
import io.trivet.bench.load.driver.Rounds;
import io.trivet.bench.load.measure.Usage;
import io.trivet.bench.load.measure.WarmUp;
import io.trivet.bench.load.report.Table;
import io.trivet.bench.measure.ControlPlane.Turn;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.options.CommandLines;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures a real API server of Kubernetes on Trivet, and another on etcd. They take turns, and the other side is frozen.
 * Each has its first turn right after its start ("new"). Trivet then warms up alone, as etcd compiles nothing.
 */
@Command(
        name = "bench/measure Kubernetes",
        description = "Needs kube-apiserver 1.32 or newer, etcd, openssl and curl. A ratio above 1 favours Trivet.")
final class Kubernetes extends Benchmark {

    private static final String TRIVET = "trivet";
    private static final String ETCD = "etcd";

    @Option(names = "--nodes", paramLabel = "1..7", description = "how many nodes, and members of etcd")
    private int nodes = 3;

    @Option(names = "--tls", description = "TLS with client certificates, to the store and within it, as with kubeadm")
    private boolean tls;

    @Option(names = "--starts", paramLabel = "1..100", description = "how many first turns, each with new processes")
    private int starts = 1;

    @Option(names = "--settle", paramLabel = "0..3600", description = WarmUp.HELP)
    private Duration settle = Duration.ofMinutes(15);

    @Option(names = "--rounds", paramLabel = "0..100", description = "how many warm turns; 0 also skips the warm-up")
    private int rounds = 3;

    /** Runs a command line, and exits with its exit code. */
    public static void main(String[] arguments) {
        System.exit(CommandLines.run(new Kubernetes(), List.of(arguments), System.out, System.err));
    }

    @Override
    protected void measure(Driver driver) throws IOException {
        EtcdCluster.requireInstalled();
        if (!Tool.installed(ApiServer.COMMAND)) {
            throw new IllegalStateException(ApiServer.COMMAND + " is not on the PATH");
        }
        print("%d node%s, %s TLS", nodes, nodes == 1 ? "" : "s", tls ? "with" : "without");
        Path parent = directory();
        KubeadmCertificates pki = tls ? KubeadmCertificates.create(parent) : null;
        Rounds<Turn> first = new Rounds<>();
        for (int start = 1; start <= starts; start++) {
            driver.stopAll();
            Contender<GrpcTarget> trivet = driver.start(TRIVET, () -> TrivetCluster.start(parent, nodes, pki));
            ControlPlane ours = new ControlPlane(parent, trivet, pki, out);
            Turn turn = ours.turn("new " + start);
            Contender<GrpcTarget> etcd = driver.start(ETCD, () -> EtcdCluster.start(parent, nodes, pki));
            ControlPlane theirs = new ControlPlane(parent, etcd, pki, out);
            first.add(new TreeMap<>(Map.of(TRIVET, turn, ETCD, theirs.turn("new " + start))).descendingMap());
            if (start == starts) {
                report("new", first);
            }
            if (start == starts && rounds > 0) {
                driver.switchTo(trivet);
                boolean settled = warmUp(ours);
                Rounds<Turn> warm = driver.rounds(
                        rounds, List.of(trivet, etcd), next -> (next.equals(trivet) ? ours : theirs).turn("warm"));
                Usage usage = warm.usage(TRIVET, Turn::usage);
                report(settled && usage.isWarm() ? "warm" : "NOT WARM", warm);
                out.println(settled ? usage.verdict() : "NOT WARM: the warm-up was too short");
            }
        }
    }

    @Override
    protected String verdict() {
        return "every count of objects was right";
    }

    private boolean warmUp(ControlPlane ours) {
        Function<Duration, WarmUp.Step> turn =
                length -> new WarmUp.Step(ours.turn("warm-up").usage(), ControlPlane.WRITES_PER_TURN);
        return new WarmUp(settle, out).run(TRIVET, WarmUp.Goal.compiled(nodes), turn);
    }

    private void report(String label, Rounds<Turn> turns) {
        for (String step : turns.of(TRIVET).get(0).steps().keySet()) {
            Rounds<Usage> usage =
                    turns.map(turn -> Objects.requireNonNull(turn.steps().get(step)));
            out.println(Table.line(label + ": " + step + ", s", usage, Usage::seconds, "%.2f")
                    + Table.ratio(usage, ETCD, TRIVET, Usage::seconds));
        }
        ToDoubleFunction<Turn> peak = turn -> turn.usage().servers().peakMib();
        out.println(Table.line(label + ": peak memory of a node, MiB", turns, peak, "%.0f"));
    }
}

package io.trivet.bench.measure;

import io.trivet.bench.cluster.ApiServer;
import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.cluster.KubeadmCertificates;
import io.trivet.bench.load.measure.Settling;
import io.trivet.bench.load.measure.Spread;
import io.trivet.bench.load.measure.Usage;
import io.trivet.bench.load.system.EtcdTarget;
import io.trivet.bench.load.system.TrivetCluster;
import io.trivet.bench.measure.ControlPlane.Turn;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.options.CommandLines;
import io.trivet.torture.options.ToolCommand;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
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
final class Kubernetes implements ToolCommand {

    @Option(names = "--nodes", paramLabel = "1..7", description = "how many nodes, and members of etcd")
    private int nodes = 3;

    @Option(names = "--tls", description = "TLS with client certificates, to the store and within it, as with kubeadm")
    private boolean tls;

    @Option(names = "--starts", paramLabel = "1..100", description = "how many first turns, each with new processes")
    private int starts = 1;

    @Option(names = "--settle", paramLabel = "0..3600", description = Settling.HELP)
    private Duration settle = Duration.ofMinutes(15);

    @Option(names = "--rounds", paramLabel = "0..100", description = "how many warm turns; 0 also skips the warm-up")
    private int rounds = 3;

    private record Round(Turn trivet, Turn etcd) {}

    Kubernetes() {}

    /** Runs a command line and ends the process with its exit code. */
    public static void main(String[] arguments) {
        System.exit(CommandLines.run(new Kubernetes(), List.of(arguments), System.out, System.err));
    }

    @Override
    public int run(PrintStream out) throws IOException {
        EtcdCluster.requireInstalled();
        if (!Tool.installed(ApiServer.COMMAND)) {
            throw new IllegalStateException(ApiServer.COMMAND + " is not on the PATH");
        }
        out.printf(Locale.ROOT, "%d node%s, %s TLS%n", nodes, nodes == 1 ? "" : "s", tls ? "with" : "without");
        Path parent = Files.createDirectories(Path.of("target", "measure").toAbsolutePath());
        KubeadmCertificates pki = tls ? KubeadmCertificates.create(parent) : null;
        List<Round> first = new ArrayList<>();
        for (int start = 1; start <= starts; start++) {
            try (ControlPlane trivet = new ControlPlane(parent, TrivetCluster.start(parent, nodes, pki), pki, out)) {
                Turn ours = trivet.turn("new " + start);
                try (ControlPlane etcd = new ControlPlane(parent, EtcdTarget.start(parent, nodes, pki), pki, out)) {
                    first.add(new Round(ours, etcd.turn("new " + start)));
                    if (start == starts) {
                        print(out, "new", first);
                        measureWarm(out, trivet, etcd);
                    }
                }
            }
        }
        return CORRECT;
    }

    private void measureWarm(PrintStream out, ControlPlane trivet, ControlPlane etcd) {
        if (rounds == 0) {
            return;
        }
        boolean settled = new Settling("trivet", settle, out)
                .inTurns(nodes, () -> new Settling.Step(trivet.turn("warm-up").usage(), ControlPlane.WRITES_PER_TURN));
        List<Round> warm = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            warm.add(new Round(trivet.turn("round " + round), etcd.turn("round " + round)));
        }
        Usage usage = usage(warm, Round::trivet);
        print(out, settled && usage.isWarm() ? "warm" : "NOT WARM", warm);
        out.println(settled ? usage.verdict() : "NOT WARM: the warm-up was too short");
    }

    private static void print(PrintStream out, String label, List<Round> rounds) {
        for (String step : rounds.get(0).trivet().steps().keySet()) {
            out.printf(
                    Locale.ROOT,
                    "%s: %-18s trivet %s s, etcd %s s, ratio %s%n",
                    label,
                    step,
                    spread(rounds, round -> seconds(round.trivet(), step)),
                    spread(rounds, round -> seconds(round.etcd(), step)),
                    spread(rounds, round -> seconds(round.etcd(), step) / seconds(round.trivet(), step)));
        }
        out.printf(
                Locale.ROOT,
                "%s: peak memory of a node: trivet %d MiB, etcd %d MiB%n",
                label,
                usage(rounds, Round::trivet).servers().peakMib(),
                usage(rounds, Round::etcd).servers().peakMib());
    }

    private static Usage usage(List<Round> rounds, Function<Round, Turn> side) {
        return Usage.sum(rounds.stream().map(side).map(Turn::usage).toList());
    }

    private static double seconds(Turn turn, String step) {
        return Objects.requireNonNull(turn.steps().get(step)).seconds();
    }

    private static String spread(List<Round> rounds, ToDoubleFunction<Round> figure) {
        Spread spread = Spread.of(rounds.stream().map(figure::applyAsDouble).toList());
        return rounds.size() == 1 ? String.format(Locale.ROOT, "%.2f", spread.median()) : spread.toString("%.2f");
    }
}

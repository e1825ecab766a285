package io.trivet.bench.load.commands;

import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.cluster.KubeadmCertificates;
import io.trivet.bench.cluster.TrivetCluster;
import io.trivet.bench.load.driver.Benchmark;
import io.trivet.bench.load.driver.Contender;
import io.trivet.bench.load.driver.Driver;
import io.trivet.bench.load.driver.Rounds;
import io.trivet.bench.load.report.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench commands}: {@code bin/trivet} and {@code etcdctl} take turns against the same node, so only the programs differ. */
@Command(
        name = "commands",
        description = "Measures the CPU time and duration of get, put, status, list and export, beside etcdctl's.")
public final class CommandsCommand extends Benchmark {
    private static final String TRIVET = "bin/trivet";
    private static final String ETCDCTL = "etcdctl";

    @Option(names = "--keys", paramLabel = "1..1000000", description = "how many records are listed and exported")
    private int keys = 100_000;

    @Option(names = "--rounds", paramLabel = "1..100", description = "how often each command runs")
    private int rounds = 9;

    @Option(names = "--tls", description = "with TLS and a client certificate; needs openssl")
    private boolean tls;

    /** A task's arguments for both programs, and how many values they must print. */
    private record Task(String name, String trivet, String etcdctl, int values) {}

    @Override
    protected void measure(Driver driver) throws IOException {
        EtcdCluster.requireInstalled();
        KubeadmCertificates certificates = tls ? KubeadmCertificates.create(directory()) : null;
        Contender<TrivetCluster> node = driver.start("trivet", () -> TrivetCluster.start(directory(), 1, certificates));
        Map<String, String> environment = new HashMap<>(certificates == null ? Map.of() : certificates.variables());
        environment.put("TRIVET_ENDPOINT", node.target().member(0).toString());
        environment.put("ETCDCTL_ENDPOINTS", node.target().member(0).toString());
        fill(environment);
        print(
                "one node%s, %,d records of %d bytes, %d rounds",
                tls ? " with TLS" : "", keys, Run.VALUE.length(), rounds);
        for (Task task : tasks()) {
            Rounds<Run> runs = new Rounds<>();
            for (int i = 0; i < rounds; i++) {
                Map<String, Run> round = new LinkedHashMap<>();
                round.put("trivet", run(TRIVET + " " + task.trivet(), task, environment, node));
                round.put(ETCDCTL, run(ETCDCTL + " " + task.etcdctl(), task, environment, node));
                runs.add(round);
            }
            out.println(Table.line(task.name() + ", ms of CPU time", runs, Run::cpuMillis, "%,.0f")
                    + Table.ratio(runs, "trivet", ETCDCTL, Run::cpuMillis));
            out.println(Table.line(task.name() + ", ms in all", runs, Run::wallMillis, "%,.0f"));
        }
    }

    private List<Task> tasks() {
        return List.of(
                new Task("put", "put one " + Run.VALUE, "put one " + Run.VALUE, 0),
                new Task("get", "get one", "get one", 1),
                new Task("status", "status", "endpoint status", 0),
                new Task("list", "list many/", "get --prefix many/", keys),
                new Task("export", "export many/", "get --prefix many/ -w json", keys));
    }

    private void fill(Map<String, String> environment) throws IOException {
        Path file = directory().resolve("records.ndjson");
        Files.write(
                file,
                IntStream.range(0, keys)
                        .mapToObj(i -> "{\"key\":\"many/" + i + "\",\"value\":\"" + Run.VALUE + "\"}")
                        .toList());
        Run.of(
                List.of(
                        TRIVET,
                        "import",
                        "--format=trivet",
                        "--partial",
                        file.toAbsolutePath().toString()),
                environment);
        Files.delete(file);
    }

    private static Run run(String line, Task task, Map<String, String> environment, Contender<?> node) {
        Run run = Run.of(List.of(line.split(" ", 0)), environment);
        if (run.values() != task.values()) {
            node.violation(line + " has printed " + run.values() + " values, and not " + task.values());
        }
        return run;
    }
}

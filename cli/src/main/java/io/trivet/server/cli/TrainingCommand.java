package io.trivet.server.cli;

import io.trivet.client.http.Call;
import io.trivet.client.http.Transport;
import io.trivet.server.Node;
import io.trivet.server.cli.options.Patience;
import io.trivet.server.cli.process.FatalExit;
import io.trivet.server.cli.training.Certificates;
import io.trivet.server.cli.training.Load;
import io.trivet.server.client.ClusterException;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.failure.ExitCode;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.SocketFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code trivet training-run}: starts three nodes in this process, on free ports of the loopback interface. They form a
 * cluster, serve a {@link Load} and a few commands, and stop. The build uses this: the JVM archives the classes that were loaded
 * (JEP 350), and from JDK 25 on the profiles of their methods (JEP 515). {@code bin/trivet} starts a node from that archive. As the
 * nodes share one JVM, it learns the work of a leader and that of a follower.
 */
@Command(name = "training-run", hidden = true, description = "For the build: runs a training workload for the JVM.")
final class TrainingCommand implements Callable<Integer> {
    private static final int NODES = 3;
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @Option(names = "--seconds", description = "how long the nodes are under load")
    private int seconds;

    @Override
    public Integer call() throws Exception {
        Main.logOnlyWarnings();
        Path folder = Files.createTempDirectory("trivet-training");
        try {
            Certificates certificates = new Certificates(folder);
            run(configs(folder, certificates.settings()), certificates.sockets());
        } finally {
            Disk.deleteTree(folder);
        }
        return ExitCode.OK.code();
    }

    private void run(List<NodeConfig> configs, SocketFactory tls) throws Exception {
        List<Node> nodes = start(configs);
        try {
            List<URI> addresses = configs.stream()
                    .map(config -> URI.create("http://" + config.http().listen()))
                    .toList();
            for (URI address : addresses) {
                use("GET", address, "/readyz", "");
            }
            new Load(addresses, tls).run(Duration.ofSeconds(seconds));
            useClient(addresses.get(0));
            String node = configs.get(0).http().listen().toString();
            PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
            Main.run(nowhere, nowhere, "status", "--endpoint", node); // the tools start more quickly too
            trainCommands(node);
        } finally {
            atOnce(nodes.stream().map(node -> Executors.callable(node::close)).toList());
        }
    }

    private static List<NodeConfig> configs(Path folder, List<String> settings) throws IOException, ConfigException {
        List<Integer> ports = freePorts(2 * NODES);
        StringBuilder members = new StringBuilder("cluster_id: training\nmembers:\n");
        for (int i = 0; i < NODES; i++) {
            members.append(String.format(
                    Locale.ROOT,
                    "  - {id: node%d, raft: \"127.0.0.1:%d\", http: \"127.0.0.1:%d\"}\n",
                    i,
                    ports.get(i),
                    ports.get(NODES + i)));
        }
        Path file = Files.writeString(folder.resolve("nodes.yaml"), members);
        List<NodeConfig> configs = new ArrayList<>();
        for (int i = 0; i < NODES; i++) {
            List<String> own = new ArrayList<>(settings);
            own.addAll(List.of("node_id=node" + i, "data_dir=" + folder.resolve("node" + i)));
            configs.add(ConfigLoader.load(file, own));
        }
        return configs;
    }

    private static List<Integer> freePorts(int count) throws IOException {
        List<ServerSocket> held = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                held.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            }
            return held.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket socket : held) {
                socket.close();
            }
        }
    }

    private static List<Node> start(List<NodeConfig> configs) throws Exception {
        return atOnce(configs.stream()
                .map(config -> (Callable<Node>) () -> Node.start(config, new FatalExit()))
                .toList());
    }

    /**
     * Runs steps at the same time, as nodes wait for each other when they start and when they stop. The first failure
     * ends it.
     */
    private static <T> List<T> atOnce(List<Callable<T>> steps) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(steps.size());
        try {
            CompletionService<T> ends = new ExecutorCompletionService<>(threads);
            steps.forEach(ends::submit);
            List<T> results = new ArrayList<>();
            while (results.size() < steps.size()) {
                Future<T> end = ends.poll(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
                if (end == null) {
                    throw new ClusterException("the nodes do not start or stop within " + PATIENCE.toSeconds() + " s");
                }
                results.add(end.get());
            }
            return results;
        } finally {
            threads.shutdownNow();
        }
    }

    /** Loads the classes of the client, which the tools use, and those for a backup. */
    private static void useClient(URI node) throws Exception {
        use("PUT", node, "/v1/kv/training", "some text");
        use("GET", node, "/v1/snapshot", "");
    }

    /** Commands for keys have an archive of their own, which {@code bin/trivet} makes of one. */
    private static void trainCommands(String node) throws IOException, InterruptedException, ClusterException {
        String program = System.getenv("TRIVET_TRAINING");
        if (program == null) {
            return;
        }
        ProcessBuilder command = new ProcessBuilder(program, "get", "training", "--endpoint", node);
        command.environment().put("TRIVET_BUILD", "never");
        if (command.inheritIO().start().waitFor() != 0) {
            throw new ClusterException("this fails: " + String.join(" ", command.command()));
        }
    }

    /** Repeats a request until it is served: on a slow machine there may be an election at any moment. */
    private static void use(String method, URI node, String path, String body) throws Exception {
        Call call = new Call(Call.Kind.REPEATABLE_WRITE, method, path, PATIENCE)
                .withoutTimeoutParameter()
                .body(body.getBytes(StandardCharsets.UTF_8));
        Patience patience = new Patience(PATIENCE);
        try (Transport transport = new Transport(List.of(node), null, PATIENCE, () -> "", true, false)) {
            while (transport.send(call).get().status() / 100 != 2) {
                if (!patience.pause()) {
                    throw new ClusterException(
                            method + " " + path + " is not served within " + PATIENCE.toSeconds() + " s");
                }
            }
        }
    }
}

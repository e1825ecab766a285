package io.trivet.server.cli;

import com.google.common.collect.Iterators;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.client.admin.Permission;
import io.trivet.server.Host;
import io.trivet.server.Supervisor;
import io.trivet.server.cli.cluster.ClusterException;
import io.trivet.server.cli.options.PollTimeout;
import io.trivet.server.cli.process.FatalExit;
import io.trivet.server.cli.process.LogbackLevels;
import io.trivet.server.cli.process.NodeProperties;
import io.trivet.server.cli.training.Certificates;
import io.trivet.server.cli.training.Load;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.embed.EmbeddedCluster;
import io.trivet.server.embed.Ports;
import io.trivet.server.failure.ExitCode;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import javax.net.SocketFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code trivet training-run}: starts three nodes in this process, on free ports of the loopback interface. They form a
 * cluster, serve a {@link Load}, and stop. The build uses this: the JVM archives the classes that
 * were loaded (JEP 483), and the profiles of their methods (JEP 515). {@code bin/trivet} starts a node
 * from that archive. As the nodes share one JVM, it profiles the work of both a leader and a follower.
 */
@Command(name = "training-run", hidden = true, description = "For the build: runs a training workload for the JVM.")
final class TrainingCommand implements Callable<Integer> {
    private static final List<String> NODES = List.of("node0", "node1", "node2");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    /** The index of the only node that requires tokens. The others ignore them, so the JVM profiles both paths. */
    private static final int GUARDED = 2;

    private final String rootToken = UUID.randomUUID().toString();

    @Option(names = "--seconds", description = "how long the nodes are under load")
    private int seconds;

    @Override
    public Integer call() throws Exception {
        Main.logOnlyWarnings();
        NodeProperties.set();
        Path directory = Files.createTempDirectory("trivet-training");
        FatalExit exit = new FatalExit(() -> {}, why -> {}); // no log queue to drain, and no supervisor
        Host host = new Host(exit, Supervisor.NONE, new LogbackLevels(SystemScheduler.INSTANCE), 1);
        try (Ports ports = new Ports();
                EmbeddedCluster cluster = new EmbeddedCluster("training", directory::resolve, ports, host)) {
            Certificates certificates = new Certificates(directory);
            for (String id : NODES) {
                List<String> settings = new ArrayList<>(certificates.settings());
                if (id.equals(NODES.get(GUARDED))) {
                    settings.add("auth.root_token=" + rootToken);
                }
                cluster.start(cluster.configure(id, NODES, settings));
            }
            cluster.awaitReady();
            List<URI> addresses = NODES.stream()
                    .map(id -> URI.create("http://" + cluster.member(id).http()))
                    .toList();
            run(addresses, certificates.sockets());
            trainTools(addresses.getFirst(), certificates.options());
        } finally {
            Disk.deleteTree(directory);
        }
        return ExitCode.OK.code();
    }

    private void run(List<URI> addresses, SocketFactory tls) throws Exception {
        try (TrivetClient client = TrivetClient.builder(addresses.get(GUARDED).toString())
                .token(rootToken)
                .timeout(TIMEOUT)
                .build()) {
            String token = retried(() -> client.createToken("training", Permission.writePrefix("")))
                    .secret();
            Iterator<String> leaders = Iterators.cycle(NODES);
            Callable<?> transfer = () -> retried(Executors.callable(() -> client.transferLeadership(leaders.next())));
            transfer.call(); // this one may lead already, but the next does not
            new Load(addresses, tls, token).run(Duration.ofSeconds(seconds), transfer);
            client.backup(OutputStream.nullOutputStream());
        }
    }

    /** Runs {@link ToolTrainingCommand} through {@code bin/trivet}, which makes the other commands' archive from it. */
    private static void trainTools(URI node, List<String> tls)
            throws IOException, InterruptedException, ClusterException {
        String program = System.getenv("TRIVET_TRAINING");
        if (program == null) {
            return;
        }
        ProcessBuilder command = new ProcessBuilder(program, ToolTrainingCommand.NAME);
        tls.forEach(option -> command.command().add("--tls=" + option));
        command.command().add(node.getAuthority());
        command.environment().keySet().removeIf(name -> name.startsWith("TRIVET_")); // such as the builder's own token
        command.environment().put("TRIVET_TRAINING", program);
        command.environment().put("TRIVET_BUILD", "never");
        if (command.inheritIO().start().waitFor() != 0) {
            throw new ClusterException("this fails: " + String.join(" ", command.command()));
        }
    }

    /** The client does not repeat such a change. On a slow machine there may be an election at any moment. */
    private static <T> T retried(Callable<T> change) throws Exception {
        PollTimeout timeout = new PollTimeout(TIMEOUT);
        while (true) {
            try {
                return change.call();
            } catch (TrivetException e) {
                if (!timeout.pause()) {
                    throw e;
                }
            }
        }
    }
}

package io.trivet.server.cli;

import io.trivet.server.ConfiguredFiles;
import io.trivet.server.FatalExit;
import io.trivet.server.LogOutput;
import io.trivet.server.Node;
import io.trivet.server.cli.options.BaseCommand;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.tls.TlsException;
import io.trivet.server.tls.TlsFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code trivet server}: runs one node until the process is stopped. */
@Command(
        name = "server",
        description = {
            "Runs one node.",
            "Without a configuration, it is a single-node cluster at http://127.0.0.1:8080, with data in ./data."
        })
final class ServerCommand extends BaseCommand implements Callable<Integer> {
    @Option(names = "--config", paramLabel = "FILE", description = "the node's configuration; see conf/reference.yaml")
    private @Nullable Path config;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "overrides a setting, for example --set raft.election_timeout=500ms")
    private List<String> overrides = List.of();

    @Option(
            names = "--check",
            description =
                    "validates the configuration without starting the node; prints a summary, or all errors (exit code 2)")
    private boolean check;

    @Override
    public Integer call() throws ConfigException, TlsException {
        NodeConfig nodeConfig = ConfigLoader.load(config, overrides);
        NodeSummary summary = new NodeSummary(config, nodeConfig);
        if (check) {
            checkTls("http.tls", nodeConfig.http().tls());
            checkTls("raft.tls", nodeConfig.raft().tls());
            ConfiguredFiles.checkForNode(nodeConfig);
            summary.print(out(), ConfigLoader.changes(config, overrides));
            return ExitCode.OK.code();
        }
        LoggerFactory.getLogger(ServerCommand.class).info("{}", summary.line());
        return run(nodeConfig);
    }

    private static void checkTls(String section, NodeConfig.@Nullable Tls tls) throws TlsException {
        if (tls != null) {
            TlsFiles.check(section, tls);
        }
    }

    private static int run(NodeConfig config) {
        HeapGrowth.limit();
        FatalExit end = new FatalExit(LogOutput.install()::drain);
        AtomicReference<@Nullable Node> node = new AtomicReference<>();
        Thread.setDefaultUncaughtExceptionHandler(end::uncaught);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> end.stop(node.get()), "trivet-stop"));
        try {
            node.set(Node.start(config, end));
            new CountDownLatch(1).await(); // a signal ends the process
            return ExitCode.OK.code();
            // also an Error, such as the JVM throws for a missing native library: half a node must not keep running
        } catch (Throwable e) {
            return end.notStarted(e);
        }
    }
}

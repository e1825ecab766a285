package io.trivet.server.cli;

import io.trivet.server.ConfiguredFiles;
import io.trivet.server.Host;
import io.trivet.server.Node;
import io.trivet.server.cli.options.BaseCommand;
import io.trivet.server.cli.process.FatalExit;
import io.trivet.server.cli.process.LogConfiguration;
import io.trivet.server.cli.process.LogOutput;
import io.trivet.server.cli.process.LogbackLevels;
import io.trivet.server.cli.process.NodeProperties;
import io.trivet.server.cli.systemd.Journal;
import io.trivet.server.cli.systemd.Notifier;
import io.trivet.server.cli.systemd.ServiceMounts;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.ExposureRules;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.server.tls.CertificateExpiry;
import io.trivet.server.tls.TlsException;
import io.trivet.server.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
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
        },
        footer = {"", "All settings: ${sys:trivet.home:-/usr/lib/trivet}/conf/reference.yaml"})
final class ServerCommand extends BaseCommand implements Callable<Integer> {
    @Option(names = "--config", paramLabel = "FILE", description = "the node's configuration")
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

    @Option(
            names = "--require-members",
            description =
                    "refuses the first start unless the configuration lists members, instead of forming a single-node cluster")
    private boolean requiresMembers;

    @Override
    public Integer call() throws ConfigException, TlsException {
        NodeConfig nodeConfig = load();
        NodeSummary summary = new NodeSummary(config, nodeConfig);
        if (check) {
            ExposureRules.check(nodeConfig);
            TlsFiles http = checkTls("http.tls", nodeConfig.http().tls());
            TlsFiles raft = checkTls("raft.tls", nodeConfig.raft().tls());
            ConfiguredFiles.checkForNode(nodeConfig);
            ServiceMounts.requireMounted("data_dir", nodeConfig.dataDir());
            summary.print(out(), ConfigLoader.changes(config, overrides));
            if (http != null) {
                printExpiry("http.tls", http.firstToExpire());
                warnIfForAnotherHost(http, nodeConfig);
            }
            if (raft != null) {
                printExpiry("raft.tls", raft.firstToExpire());
            }
            return ExitCode.OK.code();
        }
        return run(nodeConfig, summary, !requiresMembers || ConfigLoader.listsMembers(config, overrides));
    }

    private NodeConfig load() throws ConfigException {
        try {
            return ConfigLoader.load(config, overrides);
        } catch (ConfigException e) {
            Notifier.start().exits(String.valueOf(e.getMessage()));
            throw e;
        }
    }

    private static @Nullable TlsFiles checkTls(String section, NodeConfig.@Nullable Tls tls) throws TlsException {
        return tls == null ? null : TlsFiles.check(section, tls);
    }

    /** No refusal, as clients may reach the node only through another name. */
    private void warnIfForAnotherHost(TlsFiles http, NodeConfig node) {
        try {
            http.requireValidFor(node.self().http());
        } catch (TlsException e) {
            warn("clients will refuse this node at its address in members: " + e.getMessage());
        }
    }

    private void printExpiry(String section, CertificateExpiry expiry) {
        NodeSummary.printRow(out(), section, "first to expire is " + expiry);
        if (expiry.isNear(Instant.now())) {
            warn(expiry.reminder(section, Instant.now()));
        }
    }

    /** @param mayForm whether the node may start with an unused data directory, and so form or join a cluster */
    private static int run(NodeConfig config, NodeSummary summary, boolean mayForm) {
        NodeProperties.set();
        HeapGrowth.limit();
        LogOutput log = LogOutput.install();
        Journal.install();
        LogConfiguration.fallBack();
        LoggerFactory.getLogger(ServerCommand.class).info("{}", summary.line());
        Notifier systemd = Notifier.start();
        FatalExit fatalExit = new FatalExit(log::drain, systemd::exits);
        AtomicReference<@Nullable Node> node = new AtomicReference<>();
        Thread.setDefaultUncaughtExceptionHandler(fatalExit::uncaught);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> fatalExit.stop(node.get()), "trivet-stop"));
        try {
            ServiceMounts.check(config);
            if (!mayForm && isUnused(config.dataDir())) {
                throw Reason.CONFIGURATION.because(
                        summary.source()
                                + " lists no members, so this node would form a cluster of its own; set node_id and members there");
            }
            Host host = new Host(
                    fatalExit,
                    systemd,
                    new LogbackLevels(SystemScheduler.INSTANCE),
                    1,
                    new JvmHeap(SystemScheduler.INSTANCE));
            node.set(Node.start(config, host).awaitStart());
            new CountDownLatch(1).await(); // runs until a signal arrives
            return ExitCode.OK.code();
            // also an Error, as for a missing native library: a half-started node must not keep running
        } catch (Throwable e) {
            return fatalExit.notStarted(e);
        }
    }

    private static boolean isUnused(Path dataDir) {
        try {
            return !DataDirectory.isUsed(dataDir);
        } catch (IOException e) { // the start fails too, and names the cause
            return false;
        }
    }
}

package io.trivet.server.cli.migrate;

import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import io.trivet.client.TrivetClient;
import io.trivet.server.cli.cluster.ClusterException;
import io.trivet.server.cli.options.ClusterCommand;
import io.trivet.server.cli.options.FlagConverter;
import io.trivet.server.cli.options.ProgressLine;
import io.trivet.server.config.ConfigException;
import io.trivet.server.migrate.CallException;
import io.trivet.server.migrate.Migrator;
import io.trivet.server.migrate.Migrator.Cutover;
import io.trivet.server.migrate.Migrator.Precondition;
import io.trivet.server.migrate.Peer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code trivet migrate}. */
@Command(
        name = "migrate",
        description = {
            "Copies a running etcd into an empty cluster, and replicates its changes until you stop the "
                    + "command. Records keep their revisions, versions and leases. Meanwhile the cluster serves only stale reads.",
            "Then stop the programs that write to etcd, run it with --finish, and start them with the cluster's addresses.",
            "It never writes to etcd. After an interruption, run it again."
        })
public final class MigrateCommand extends ClusterCommand {
    /**
     * gRPC's and Netty's loggers, which are turned off: they log stack traces for failures that the command reports in
     * a sentence. The strong references keep them from losing their level.
     */
    private static final List<Logger> LIBRARIES = List.of(Logger.getLogger("io.grpc"), Logger.getLogger("io.netty"));

    @Mixin
    private final SourceOptions source = new SourceOptions();

    @Option(
            names = "--finish",
            description = "catches up, compares all records, copies users and roles, and opens the cluster for writes")
    private boolean finishes;

    @Option(
            names = "--quiet-for",
            paramLabel = "DURATION",
            converter = FlagConverter.Timeout.class,
            defaultValue = "3s",
            description = "with --finish: how long etcd must have had no writes and no renewals; by default 3s")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Duration quietTime;

    @Option(names = "--skip-users", description = "with --finish: omits etcd's users and roles")
    private boolean skipsUsers;

    @Option(
            names = "--allow-open",
            description = "copies an etcd that requires authentication although the cluster lets every client in")
    private boolean allowsOpen;

    @Option(names = "--skip-v2", description = "migrates although etcd has keys of the v2 API, which are not copied")
    private boolean skipsV2;

    @Option(
            names = "--tmp",
            paramLabel = "DIR",
            defaultValue = "${env:TMPDIR:-${sys:java.io.tmpdir}}",
            description = "with --finish: the temporary directory for an etcd snapshot, if etcd has users or roles")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path temporary;

    @Option(names = "--abort", description = "deletes the copied data and opens the cluster for writes")
    private boolean aborts;

    @Override
    protected void run() throws ClusterException, ConfigException, InterruptedException {
        if (finishes && aborts) {
            throw misuse("--finish does not go with --abort");
        }
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
        LIBRARIES.forEach(logger -> logger.setLevel(Level.OFF));
        Peer cluster = new Peer(Peer.TRIVET, endpoints.all(), endpoints.tls(), endpoints.tokens(), null);
        try (Migrator migrator = new Migrator(cluster, this::print, this::warn, new ProgressLine(this::print)::show);
                TrivetClient client = endpoints.connect()) {
            if (aborts) {
                migrator.abort();
            } else {
                Cutover cutover = finishes ? new Cutover(quietTime, skipsUsers ? null : temporary) : null;
                Peer etcd = source.peer(endpoints);
                Precondition protection =
                        allowsOpen ? () -> {} : new CopyProtection(source, endpoints, etcd, cluster, client);
                migrator.migrate(etcd, skipsV2, protection, cutover);
            }
        } catch (CallException e) {
            throw new ClusterException(String.valueOf(e.getMessage()));
        }
    }
}

package io.trivet.server.cli.migrate;

import com.google.protobuf.ByteString;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import io.trivet.etcd.MigrationRequest;
import io.trivet.server.cli.migrate.Mirror.EndedException;
import io.trivet.server.cli.options.ClusterCommand;
import io.trivet.server.cli.options.FlagConverter;
import io.trivet.server.client.ClusterException;
import io.trivet.server.config.ConfigException;
import io.trivet.statemachine.storage.Migration;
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
                    + "command. Records keep their revisions, versions and leases. Meanwhile the cluster is read-only.",
            "Then stop the programs that write to etcd, run it with --finish, and start them with the cluster's addresses.",
            "It never writes to etcd. After an interruption, run it again."
        })
public final class MigrateCommand extends ClusterCommand {
    /** Held, as they would lose their level otherwise. gRPC and Netty log stack traces for what the command says in a sentence. */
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
            converter = FlagConverter.Patience.class,
            defaultValue = "3s",
            description = "with --finish: how long etcd must have had no writes; by default 3s")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Duration quietTime;

    @Option(names = "--skip-users", description = "with --finish: omits etcd's users and roles")
    private boolean skipsUsers;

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
        Screen screen = new Screen(out(), err());
        try (Connection cluster =
                new Connection(new Peer(Peer.TRIVET, endpoints.all(), endpoints.tls(), endpoints.token(), null))) {
            if (aborts) {
                abort(new Target(cluster), screen);
            } else {
                migrate(source.peer(endpoints), new Target(cluster), screen);
            }
        } catch (CallException e) {
            throw new ClusterException(String.valueOf(e.getMessage()));
        }
    }

    private static void abort(Target target, Screen screen) throws CallException, InterruptedException {
        if (!target.status().hasSource()) {
            screen.say("there is no migration, and nothing is changed");
            return;
        }
        do {
            target.step(Migration.ABORTED, MigrationRequest.newBuilder().setAbort(true));
        } while (target.status().hasSource());
        if (target.status().getFinishedAt() > 0) {
            throw CallException.refused("another command has finished the migration, and nothing is deleted");
        }
        screen.say("the copy is deleted, and the cluster takes writes");
    }

    private void migrate(Peer from, Target target, Screen screen) throws CallException, InterruptedException {
        try (Connection connection = new Connection(from)) {
            Reads etcd = new Reads(connection);
            LeaseCopy leases = new LeaseCopy(etcd, target);
            try (Mirror mirror = new Mirror(etcd, target, leases, screen)) {
                check(etcd, target, mirror);
                if (from.login() != null && endpoints.token().isEmpty() && !finishes) {
                    screen.warn("etcd has users, but until --finish whoever reaches the cluster can read the copy");
                }
                if (finishes) {
                    finish(etcd, target, mirror, leases, screen);
                } else {
                    follow(etcd, mirror, leases, screen);
                }
            } catch (EndedException e) {
                if (e.finishedAt == 0) {
                    throw CallException.refused("another command has aborted the migration");
                }
                screen.say("another command has finished the migration");
            }
        }
    }

    /** What is wrong now is most likely wrong on the command line, so nothing is tried again. */
    private static void check(Reads etcd, Target target, Mirror mirror)
            throws CallException, EndedException, InterruptedException {
        etcd.page(ByteString.EMPTY, null, 0);
        target.reads().revision();
        if (etcd.clusterId() == target.reads().clusterId()) {
            throw CallException.refused("--from and --endpoint name the same cluster");
        }
        mirror.check();
    }

    private static void follow(Reads etcd, Mirror mirror, LeaseCopy leases, Screen screen)
            throws CallException, EndedException, InterruptedException {
        Retries retries = new Retries(screen, null);
        while (true) {
            try {
                mirror.step();
                if (mirror.revision() > 0) {
                    leases.copyAllIfDue();
                    screen.following(mirror.revision(), etcd.newest());
                }
            } catch (CallException e) {
                if (e.kind() == CallException.Kind.NEEDS_TOKEN) {
                    throw CallException.refused(
                            e.getMessage() + ". If --finish has turned authentication on, nothing more is to do");
                }
                retries.after(closed(e, mirror));
            }
        }
    }

    private void finish(Reads etcd, Target target, Mirror mirror, LeaseCopy leases, Screen screen)
            throws CallException, EndedException, InterruptedException {
        Quiet quiet = new Quiet(etcd, quietTime, target.status());
        Finish finish = new Finish(etcd, target, mirror, leases, screen, quiet);
        long revision;
        try {
            revision = finish.run(new AccountCopy(etcd, skipsUsers ? null : temporary));
        } catch (CallException e) {
            throw finish.isSent()
                    ? CallException.refused(
                            e.getMessage()
                                    + ". The migration may be finished: then the cluster takes writes, and this command says so when you run it again")
                    : closed(e, mirror);
        }
        screen.say("finished: the cluster takes writes, from revision " + (revision + 1) + " on");
        String write = quiet.firstWrite();
        if (write != null) {
            throw CallException.refused("a program has written to etcd since, and the cluster lacks that: " + write);
        }
    }

    /** Adds what state a failure leaves. */
    private static CallException closed(CallException failure, Mirror mirror) {
        return failure.isFinal() && mirror.hasBegun()
                ? CallException.refused(
                        failure.getMessage() + ". The cluster takes no writes until migrate --finish or --abort")
                : failure;
    }
}

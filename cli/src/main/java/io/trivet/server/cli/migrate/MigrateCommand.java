package io.trivet.server.cli.migrate;

import com.google.protobuf.ByteString;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import io.trivet.etcd.MigrationRequest;
import io.trivet.etcd.MigrationStatus;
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

    private static final Duration ALARM_INTERVAL = Duration.ofSeconds(5);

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

    private void migrate(Peer from, Target target, Screen screen)
            throws CallException, ConfigException, InterruptedException {
        try (Connection connection = new Connection(from)) {
            Reads etcd = new Reads(connection, Pages.ETCD_KEYS);
            if (isFinished(from, etcd, target, screen)) {
                return;
            }
            LeaseCopy leases = new LeaseCopy(etcd, target, screen);
            try (Mirror mirror = new Mirror(etcd, target, leases, screen);
                    Witness witness = new Witness(from, etcd, screen)) {
                mirror.check();
                etcd.requireIntact();
                if (from.login() != null && endpoints.token().isEmpty() && !finishes) {
                    screen.warn("etcd has users, but until --finish whoever reaches the cluster can read the copy");
                }
                if (finishes) {
                    finish(etcd, target, mirror, leases, witness, screen);
                } else {
                    witness.find(); // to warn before programs are down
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

    /**
     * Reaches both sides, and reports a migration that is finished. What is wrong now is most likely wrong on the command line, so
     * nothing is tried again.
     */
    private boolean isFinished(Peer from, Reads etcd, Target target, Screen screen)
            throws CallException, ConfigException, InterruptedException {
        MigrationStatus status;
        try {
            status = target.status();
            target.reads().revision();
        } catch (CallException e) {
            status = statusAsUserOf(from, e);
        }
        Finished finished = new Finished(status, screen);
        long keys;
        try {
            keys = etcd.count(ByteString.EMPTY);
        } catch (CallException e) {
            if (!finishes || !Finished.is(status) || e.kind() != CallException.Kind.UNAVAILABLE) {
                throw e;
            }
            finished.reportWithoutEtcd(e);
            return true;
        }
        if (etcd.clusterId() == target.reads().clusterId()) {
            throw CallException.refused("--from and --endpoint name the same cluster");
        } else if (!Finished.is(status) || finished.allowsAnother(keys)) {
            return false;
        }
        finished.report(etcd);
        return true;
    }

    /**
     * A finished migration may have turned authentication on, with etcd's users. A password that has TLS to etcd is not sent without.
     *
     * @param refusal of the cluster; thrown unless the migration is finished
     */
    private MigrationStatus statusAsUserOf(Peer from, CallException refusal)
            throws CallException, ConfigException, InterruptedException {
        Peer cluster = new Peer(Peer.TRIVET, endpoints.all(), endpoints.tls(), "", from.login());
        if (refusal.kind() == CallException.Kind.NEEDS_TOKEN
                && from.login() != null
                && (cluster.isEncrypted() || !from.isEncrypted())) {
            try (Connection connection = new Connection(cluster)) {
                MigrationStatus status = new Target(connection).status();
                if (Finished.is(status)) {
                    return status;
                }
            } catch (CallException e) {
                refusal.addSuppressed(e);
            }
        }
        throw refusal;
    }

    private static void follow(Reads etcd, Mirror mirror, LeaseCopy leases, Screen screen)
            throws CallException, EndedException, InterruptedException {
        Retries retries = new Retries(screen, null);
        long checkedAt = System.nanoTime();
        while (true) {
            try {
                if (System.nanoTime() - checkedAt > ALARM_INTERVAL.toNanos()) {
                    etcd.requireIntact();
                    checkedAt = System.nanoTime();
                }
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

    private void finish(Reads etcd, Target target, Mirror mirror, LeaseCopy leases, Witness witness, Screen screen)
            throws CallException, EndedException, InterruptedException {
        try (Quiet quiet = new Quiet(etcd, quietTime, target.status())) {
            Finish finish = new Finish(etcd, target, mirror, leases, screen, quiet, witness);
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
            try {
                etcd.requireIntact();
            } catch (CallException e) {
                throw CallException.refused("the migration is finished, but " + e.getMessage());
            }
            screen.say("finished: the cluster takes writes, from revision " + (revision + 1) + " on");
            String write = quiet.firstWrite();
            if (write != null) {
                throw CallException.refused(
                        "a program has written to etcd since, and the cluster lacks that: " + write);
            }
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

package io.trivet.server.migrate;

import com.google.protobuf.ByteString;
import io.trivet.etcd.MigrationRequest;
import io.trivet.etcd.MigrationStatus;
import io.trivet.server.migrate.Mirror.MigrationOverException;
import io.trivet.statemachine.storage.Migration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Runs, finishes or aborts a migration into one cluster. Not thread-safe; its calls block. */
public final class Migrator implements AutoCloseable {
    private static final Duration ALARM_INTERVAL = Duration.ofSeconds(5);

    private final Peer cluster;
    private final Connection toCluster;
    private final Target target;
    private final MigrationReport report;

    /**
     * The options for finishing a migration.
     *
     * @param quietTime how long etcd must have had no writes
     * @param temporary the directory for a snapshot of etcd; null omits its users and roles
     */
    public record Cutover(Duration quietTime, @Nullable Path temporary) {}

    /** A check that runs when both sides have responded, and before anything is copied. */
    public interface Precondition {
        void require() throws CallException, InterruptedException;
    }

    /**
     * @param lines receives results
     * @param progress is offered a line at each step, and returns whether it has shown it
     */
    public Migrator(Peer cluster, Consumer<String> lines, Consumer<String> warnings, Predicate<String> progress) {
        this.cluster = cluster;
        this.toCluster = new Connection(cluster);
        this.target = new Target(toCluster);
        this.report = new MigrationReport(lines, warnings, progress);
    }

    /** Deletes the copy, and opens the cluster for writes. */
    public void abort() throws CallException, InterruptedException {
        if (!target.status().hasSource()) {
            report.say("there is no migration, and nothing is changed");
            return;
        }
        do {
            target.step(Migration.ABORTED, MigrationRequest.newBuilder().setAbort(true));
        } while (target.status().hasSource());
        if (target.status().getFinishedAt() > 0) {
            throw CallException.refused("another command has finished the migration, and nothing is deleted");
        }
        report.say("the copy is deleted, and the cluster takes writes");
    }

    /**
     * @param skipsV2 whether etcd may have keys of the v2 API, which are not copied
     * @param cutover null to follow etcd until another command finishes or aborts the migration
     */
    public void migrate(Peer from, boolean skipsV2, Precondition precondition, @Nullable Cutover cutover)
            throws CallException, InterruptedException {
        try (Connection connection = new Connection(from)) {
            EtcdApiReads etcd = new EtcdApiReads(connection);
            if (isFinished(from, etcd, cutover != null)) {
                return;
            }
            precondition.require();
            if (!skipsV2) {
                V2Keys.requireNone(etcd.node(), from.tls());
            }
            LeaseCopy leases = new LeaseCopy(etcd, target, report);
            try (Mirror mirror = new Mirror(etcd, target, leases, report);
                    SecondEtcdMember witness = new SecondEtcdMember(from, etcd, report)) {
                mirror.check();
                etcd.requireIntact();
                if (cutover != null) {
                    finish(etcd, mirror, leases, witness, cutover);
                } else {
                    witness.find(); // to warn before clients are down
                    follow(etcd, mirror, leases);
                }
            } catch (MigrationOverException e) {
                if (e.finishedAt == 0) {
                    throw CallException.refused("another command has aborted the migration");
                }
                report.say("another command has finished the migration");
            }
        }
    }

    /**
     * Connects to both sides, and reports if the migration is already finished. A failure now is most likely a mistake
     * on the command line, so nothing is retried.
     */
    private boolean isFinished(Peer from, EtcdApiReads etcd, boolean finishes)
            throws CallException, InterruptedException {
        MigrationStatus status;
        try {
            status = target.status();
            target.reads().revision();
        } catch (CallException e) {
            status = statusAsUserOf(from, e);
        }
        FinishedReport finished = new FinishedReport(status, report);
        long keys;
        try {
            keys = etcd.count(ByteString.EMPTY);
        } catch (CallException e) {
            if (!finishes || !FinishedReport.is(status) || e.kind() != CallException.Kind.UNAVAILABLE) {
                throw e;
            }
            finished.reportWithoutEtcd(e);
            return true;
        }
        if (etcd.clusterId() == target.reads().clusterId()) {
            throw CallException.refused("--from and --endpoint name the same cluster");
        } else if (!FinishedReport.is(status) || finished.allowsAnother(keys)) {
            return false;
        }
        finished.report(etcd);
        return true;
    }

    /**
     * Reads the cluster's status as etcd's user, because a finished migration may have enabled authentication with
     * etcd's users. A password that is sent to etcd over TLS is never sent to the cluster without TLS.
     *
     * @param refusal the cluster's first error; rethrown unless the migration is finished
     */
    private MigrationStatus statusAsUserOf(Peer from, CallException refusal)
            throws CallException, InterruptedException {
        Peer asUser = new Peer(Peer.TRIVET, cluster.nodes(), cluster.tls(), () -> "", from.login());
        if (refusal.kind() == CallException.Kind.NEEDS_TOKEN
                && from.login() != null
                && (cluster.isEncrypted() || !from.isEncrypted())) {
            try (Connection connection = new Connection(asUser)) {
                MigrationStatus status = new Target(connection).status();
                if (FinishedReport.is(status)) {
                    return status;
                }
            } catch (CallException e) {
                refusal.addSuppressed(e);
            }
        }
        throw refusal;
    }

    private void follow(EtcdApiReads etcd, Mirror mirror, LeaseCopy leases)
            throws CallException, MigrationOverException, InterruptedException {
        Retries retries = new Retries(report, null);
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
                    report.following(mirror.revision(), etcd.newest());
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

    private void finish(EtcdApiReads etcd, Mirror mirror, LeaseCopy leases, SecondEtcdMember witness, Cutover cutover)
            throws CallException, MigrationOverException, InterruptedException {
        try (ClientWriteDetector quiet = new ClientWriteDetector(etcd, cutover.quietTime(), target.status())) {
            FinishTask finish = new FinishTask(etcd, target, mirror, leases, report, quiet, witness);
            long revision;
            try {
                revision = finish.run(new AccountCopy(etcd, cutover.temporary()));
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
            report.say("finished: the cluster takes writes, from revision " + (revision + 1) + " on");
            String write = quiet.firstWrite();
            if (write != null) {
                throw CallException.refused(
                        "a program has written to etcd since, and the cluster lacks that: " + write);
            }
        }
    }

    /** Adds to a final failure that the cluster stays closed for writes. */
    private static CallException closed(CallException failure, Mirror mirror) {
        return failure.isFinal() && mirror.hasBegun()
                ? CallException.refused(
                        failure.getMessage() + ". The cluster takes no writes until migrate --finish or --abort")
                : failure;
    }

    @Override
    public void close() {
        toCluster.close();
    }
}

package io.trivet.server.migrate;

import io.trivet.etcd.MigrationRequest;
import io.trivet.etcd.MigrationResponse.Result;
import io.trivet.etcd.StoredAccounts;
import io.trivet.server.migrate.Mirror.MigrationOverException;
import java.time.Duration;
import java.util.List;

/**
 * Completes a migration. Clients are down meanwhile, so the comparison runs during the time for which etcd must have no
 * writes.
 */
final class FinishTask {
    private final EtcdApiReads etcd;
    private final Target target;
    private final Mirror mirror;
    private final LeaseCopy leases;
    private final MigrationReport report;
    private final ClientWriteDetector quiet;
    private final CopyVerifier verifier;
    private final Retries retries;
    private boolean isSent;

    FinishTask(
            EtcdApiReads etcd,
            Target target,
            Mirror mirror,
            LeaseCopy leases,
            MigrationReport report,
            ClientWriteDetector quiet,
            SecondEtcdMember witness) {
        this.etcd = etcd;
        this.target = target;
        this.mirror = mirror;
        this.leases = leases;
        this.report = report;
        this.quiet = quiet;
        this.verifier = new CopyVerifier(etcd, witness, target.reads(), mirror, report);
        this.retries = new Retries(report, Duration.ofSeconds(30));
    }

    /** Whether the final step was sent, so that the cluster may be open even if no response has confirmed it. */
    boolean isSent() {
        return isSent;
    }

    /** Returns the revision at which the cluster is opened. */
    long run(AccountCopy accounts) throws CallException, MigrationOverException, InterruptedException {
        accounts.check(target.status());
        if (!mirror.hasBegun()) {
            quiet.await(); // a refusal leaves the cluster unchanged
        }
        while (true) {
            try {
                catchUp();
                if (verifier.run(quiet) && open(accounts)) {
                    accounts.report(report);
                    return mirror.revision();
                }
            } catch (CallException e) {
                mirror.resetPosition();
                retries.after(e);
            } catch (MigrationOverException e) {
                if (!isSent || e.finishedAt == 0) {
                    throw e;
                }
                accounts.report(report);
                return e.finishedAt;
            }
        }
    }

    private void catchUp() throws CallException, MigrationOverException, InterruptedException {
        quiet.require();
        long goal = etcd.newest();
        while (mirror.revision() < goal) {
            long steps = mirror.steps();
            mirror.step();
            quiet.require();
            if (mirror.steps() > steps) {
                retries.succeeded();
            }
        }
    }

    /**
     * Opens the cluster for writes. Returns false if the copy was restarted meanwhile, or if users were created in the
     * cluster.
     */
    private boolean open(AccountCopy accounts) throws CallException, MigrationOverException, InterruptedException {
        quiet.await();
        StoredAccounts stored = accounts.read(target.status());
        List<Long> goneLeases = leases.copyAll(quiet);
        catchUp();
        leases.requireNoRecords(goneLeases);
        etcd.requireIntact();
        while (true) { // another command may replicate a lease's expiry before the step arrives
            catchUp();
            if (!verifier.isStillValid()) {
                return false;
            }
            isSent = true;
            MigrationRequest.Finish.Builder finish = MigrationRequest.Finish.newBuilder()
                    .setRevision(mirror.revision())
                    .setAccounts(stored);
            Result result = target.step(
                            etcd.clusterId(), MigrationRequest.newBuilder().setFinish(finish))
                    .getResult();
            if (result == Result.DONE) {
                return true;
            }
            mirror.resetPosition();
            if (result != Result.ELSEWHERE) {
                return false;
            }
        }
    }
}

package io.trivet.server.migrate;

import io.trivet.etcd.MigrationRequest;
import io.trivet.etcd.MigrationResponse.Result;
import io.trivet.etcd.StoredAccounts;
import io.trivet.server.migrate.Mirror.EndedException;
import java.time.Duration;
import java.util.List;

/** Ends a migration. Programs are down meanwhile, so the comparison runs within the time for which etcd must be quiet. */
final class Finish {
    private final Reads etcd;
    private final Target target;
    private final Mirror mirror;
    private final LeaseCopy leases;
    private final Screen screen;
    private final Quiet quiet;
    private final Comparison comparison;
    private final Retries retries;
    private boolean isSent;

    Finish(Reads etcd, Target target, Mirror mirror, LeaseCopy leases, Screen screen, Quiet quiet, Witness witness) {
        this.etcd = etcd;
        this.target = target;
        this.mirror = mirror;
        this.leases = leases;
        this.screen = screen;
        this.quiet = quiet;
        this.comparison = new Comparison(etcd, witness, target.reads(), mirror, screen);
        this.retries = new Retries(screen, Duration.ofSeconds(30));
    }

    /** Whether the cluster may be open, although no response has said so. */
    boolean isSent() {
        return isSent;
    }

    /** Returns the revision at which the cluster is opened. */
    long run(AccountCopy accounts) throws CallException, EndedException, InterruptedException {
        accounts.check(target.status());
        if (!mirror.hasBegun()) {
            quiet.await(); // a refusal leaves the cluster as it is
        }
        while (true) {
            try {
                catchUp();
                if (comparison.run(quiet) && open(accounts)) {
                    accounts.report(screen);
                    return mirror.revision();
                }
            } catch (CallException e) {
                mirror.forget();
                retries.after(e);
            } catch (EndedException e) {
                if (!isSent || e.finishedAt == 0) {
                    throw e;
                }
                accounts.report(screen);
                return e.finishedAt;
            }
        }
    }

    private void catchUp() throws CallException, EndedException, InterruptedException {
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

    /** Returns false if the copy was begun anew meanwhile, or the cluster has got users. */
    private boolean open(AccountCopy accounts) throws CallException, EndedException, InterruptedException {
        quiet.await();
        StoredAccounts stored = accounts.read(target.status());
        List<Long> ended = leases.copyAll(quiet);
        catchUp();
        leases.requireNoRecords(ended);
        etcd.requireIntact();
        while (true) { // another command may follow the expiry of a lease before the step arrives
            catchUp();
            if (!comparison.holds()) {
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
            mirror.forget();
            if (result != Result.ELSEWHERE) {
                return false;
            }
        }
    }
}

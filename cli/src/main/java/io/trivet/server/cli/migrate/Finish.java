package io.trivet.server.cli.migrate;

import com.google.protobuf.ByteString;
import io.trivet.etcd.MigrationRequest;
import io.trivet.etcd.MigrationResponse.Result;
import io.trivet.etcd.StoredAccounts;
import io.trivet.server.cli.migrate.Mirror.EndedException;
import io.trivet.server.migration.RecordLimits;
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
    private final Retries retries;
    private boolean hasDiffered;
    private boolean isSent;

    Finish(Reads etcd, Target target, Mirror mirror, LeaseCopy leases, Screen screen, Quiet quiet) {
        this.etcd = etcd;
        this.target = target;
        this.mirror = mirror;
        this.leases = leases;
        this.screen = screen;
        this.quiet = quiet;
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
                if (compare() && open(accounts)) {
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

    /** Returns whether all records are equal, with their revisions, versions and leases. */
    private boolean compare() throws CallException, EndedException, InterruptedException {
        long revision = mirror.revision();
        for (ByteString start = ByteString.EMPTY; start != null; ) {
            Difference page = Difference.read(etcd, target.reads(), start, revision, revision);
            if (!page.records().isEmpty()) {
                String difference =
                        RecordLimits.name(page.records().get(0)) + " differs from etcd's at revision " + revision;
                if (hasDiffered) {
                    throw CallException.refused(difference
                            + ", also after a new copy. Do etcd's members differ? Name only one with --from");
                }
                hasDiffered = true;
                mirror.copyAgain(difference);
                return false;
            }
            start = page.next();
            if (start != null) {
                screen.comparing(page);
                quiet.require();
            }
        }
        screen.say("all records equal etcd's at revision " + revision);
        return true;
    }

    /** Returns false if another command has moved the migration meanwhile. */
    private boolean open(AccountCopy accounts) throws CallException, EndedException, InterruptedException {
        quiet.await();
        StoredAccounts stored = accounts.read(target.status());
        List<Long> ended = leases.copyAll();
        catchUp();
        leases.requireNoRecords(ended);
        isSent = true;
        MigrationRequest.Finish.Builder finish = MigrationRequest.Finish.newBuilder()
                .setRevision(mirror.revision())
                .setAccounts(stored);
        if (target.step(etcd.clusterId(), MigrationRequest.newBuilder().setFinish(finish))
                        .getResult()
                != Result.DONE) {
            mirror.forget();
            return false;
        }
        return true;
    }
}

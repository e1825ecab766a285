package io.trivet.server.migrate;

import com.google.protobuf.ByteString;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.MigrationStatus;
import io.trivet.etcd.RangeResponse;
import io.trivet.server.etcdfile.RecordLimits;

/** Reports on a migration that was already finished. Clients may be using the cluster by now, so nothing is changed. */
final class FinishedReport {
    private final MigrationStatus cluster;
    private final MigrationReport report;

    FinishedReport(MigrationStatus cluster, MigrationReport report) {
        this.cluster = cluster;
        this.report = report;
    }

    static boolean is(MigrationStatus cluster) {
        return !cluster.hasSource() && cluster.getFinishedAt() > 0;
    }

    /** Whether another migration may start: the cluster is empty again, and etcd has keys. */
    boolean allowsAnother(long etcdKeys) {
        return cluster.getKeys() == 0 && etcdKeys > 0;
    }

    /** Reports when etcd is unreachable. That is not a failure, because etcd is stopped after a migration. */
    void reportWithoutEtcd(CallException absence) {
        say();
        report.warn("later writes to etcd are not checked, as " + absence.getMessage());
    }

    /**
     * Reports after checking etcd for later writes. The cluster does not keep the ID of its source, but a different
     * etcd shows itself by an earlier revision or by later records.
     */
    void report(EtcdApiReads etcd) throws CallException, InterruptedException {
        long newest = etcd.revision();
        if (newest < cluster.getFinishedAt()) {
            throw refusal("this etcd is only at revision " + newest + ". Another etcd needs a new cluster");
        } else if (newest > cluster.getFinishedAt()) {
            requireNoLaterRecord(etcd, newest);
            if (etcd.has(cluster.getFinishedAt())) {
                requireOnlyExpiries(etcd, newest);
            }
            report.warn("etcd has deleted records since, up to revision " + newest
                    + ", as it does when leases expire; the cluster has not followed that");
        }
        say();
    }

    private void requireNoLaterRecord(EtcdApiReads etcd, long newest) throws CallException, InterruptedException {
        for (ByteString start = ByteString.EMPTY; start != null; ) {
            RangeResponse page = etcd.page(start, null, newest);
            for (KeyValue record : page.getKvsList()) {
                if (record.getModRevision() > cluster.getFinishedAt()) {
                    throw lacks(record, "has changed at revision " + record.getModRevision());
                }
            }
            start = Pages.next(page);
        }
    }

    private void requireOnlyExpiries(EtcdApiReads etcd, long newest) throws CallException, InterruptedException {
        for (ByteString start = ByteString.EMPTY; start != null; ) {
            RangeResponse then = etcd.page(start, null, cluster.getFinishedAt());
            Difference deleted = Difference.of(then, etcd.page(start, Pages.next(then), newest));
            for (KeyValue record : deleted.records()) {
                if (record.getLease() == 0) {
                    throw lacks(record, "is deleted");
                }
            }
            start = deleted.next();
        }
    }

    private CallException lacks(KeyValue record, String change) {
        return refusal("the cluster lacks later writes to this etcd: " + RecordLimits.name(record) + " " + change
                + ". Point its writer at the cluster, and repeat the write there");
    }

    private void say() {
        report.say("finished already, at revision " + cluster.getFinishedAt()
                + ": the cluster takes writes, and nothing is changed");
    }

    private CallException refusal(String why) {
        return CallException.refused(
                "a migration into the cluster was finished at revision " + cluster.getFinishedAt() + ", but " + why);
    }
}

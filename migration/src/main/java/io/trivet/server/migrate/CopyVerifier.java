package io.trivet.server.migrate;

import com.google.protobuf.ByteString;
import io.trivet.etcd.RangeResponse;
import io.trivet.server.etcdfile.RecordLimits;
import io.trivet.server.migrate.Mirror.MigrationOverException;
import org.jspecify.annotations.Nullable;

/**
 * Compares the cluster's records with those of two members of etcd. Keys that were equal stay equal while the cluster
 * follows etcd. So an interrupted comparison resumes where it stopped, even at a later revision, unless the copy was
 * restarted.
 */
final class CopyVerifier {
    private final EtcdApiReads etcd;
    private final SecondEtcdMember witness;
    private final EtcdApiReads cluster;
    private final Mirror mirror;
    private final MigrationReport report;

    /** The first key that has not been compared; null once all have. */
    private @Nullable ByteString next = ByteString.EMPTY;

    /** The revision at which the last page was compared. */
    private long revision;

    private boolean isWitnessed = true;
    private boolean hasDiffered;

    CopyVerifier(
            EtcdApiReads etcd, SecondEtcdMember witness, EtcdApiReads cluster, Mirror mirror, MigrationReport report) {
        this.etcd = etcd;
        this.witness = witness;
        this.cluster = cluster;
        this.mirror = mirror;
        this.report = report;
    }

    /**
     * Whether the comparison so far is still valid, because the cluster has only followed etcd since the last page. A
     * new copy would have discarded the cluster's history.
     */
    boolean isStillValid() throws CallException, InterruptedException {
        return mirror.revision() == revision || cluster.has(revision + 1);
    }

    /** Returns whether all records are equal, with their revisions, versions and leases. The mirror must have caught up. */
    boolean run(ClientWriteDetector quiet) throws CallException, MigrationOverException, InterruptedException {
        if (!isStillValid()) {
            next = ByteString.EMPTY;
        }
        revision = mirror.revision();
        if (next == null) {
            return true;
        }
        report.expect(etcd.count(next));
        try {
            requireSameRevision();
            while (next != null) {
                if (!comparePage(next)) {
                    return false;
                }
                quiet.require();
            }
        } catch (CallException e) {
            witness.close();
            throw e;
        }
        report.say("all records equal etcd's at revision " + revision + (isWitnessed ? ", on two members" : ""));
        return true;
    }

    /**
     * Requires both members to be at the same revision. A member that has lost writes may still match the other at its
     * own, lower revision.
     */
    private void requireSameRevision() throws CallException, InterruptedException {
        long before = etcd.revision();
        long member = etcd.member();
        EtcdApiReads second = witness.find();
        if (second != null) {
            long theirs = second.revision();
            if (theirs < before || theirs > etcd.revision()) {
                throw membersDiffer(member, second, "their revision, " + before + " and " + theirs);
            }
        }
    }

    private boolean comparePage(ByteString start) throws CallException, MigrationOverException, InterruptedException {
        RangeResponse ours = Pages.head(cluster.page(start, null, revision));
        RangeResponse theirs = etcd.pageLike(ours, start, revision);
        long member = etcd.member();
        Difference page = Difference.of(theirs, ours);
        EtcdApiReads second = witness.find();
        isWitnessed &= second != null;
        ByteString end = page.next();
        if (second != null) {
            Difference between = Difference.of(theirs, second.pageLike(ours, start, revision));
            if (!between.records().isEmpty()) {
                throw membersDiffer(
                        member, second, RecordLimits.name(between.records().get(0)) + " at revision " + revision);
            }
            end = Difference.earlier(end, between.next());
        }
        if (page.records().isEmpty()) {
            next = end;
            report.comparing(page);
            return true;
        }
        String difference = RecordLimits.name(page.records().get(0)) + " differs from etcd's at revision " + revision;
        if (hasDiffered) {
            throw CallException.refused(
                    difference + ", also after a new copy. Do etcd's members differ? Name only one with --from");
        }
        hasDiffered = true;
        next = ByteString.EMPTY;
        mirror.copyAgain(difference);
        return false;
    }

    private static CallException membersDiffer(long member, EtcdApiReads second, String where) {
        return CallException.refused("etcd's members " + Long.toHexString(member) + " and "
                + Long.toHexString(second.member()) + " differ in " + where
                + ", so one is corrupt; find it with etcdctl endpoint hashkv --cluster, remove it, and run this again");
    }
}

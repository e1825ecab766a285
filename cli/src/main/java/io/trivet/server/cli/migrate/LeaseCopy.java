package io.trivet.server.cli.migrate;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.MigrationRequest;
import io.trivet.server.migration.RecordLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Gives the cluster's leases the time that they have in etcd. No watch tells of leases, so it asks for each. */
final class LeaseCopy {
    private static final int CALLS_AT_ONCE = 64;
    private static final int LEASES_PER_STEP = 1_024;

    private static final Duration LEAST_PAUSE = Duration.ofSeconds(5);

    /** So that many leases take a small share of etcd's time. */
    private static final int PAUSE_PER_WORK = 20;

    private final Reads etcd;
    private final Target target;
    private final Set<Long> copied = new HashSet<>();
    private long dueAt = System.nanoTime();

    LeaseCopy(Reads etcd, Target target) {
        this.etcd = etcd;
        this.target = target;
    }

    /** Those of some records that are not copied yet. */
    void copyNew(List<KeyValue> records) throws CallException, InterruptedException {
        copy(records.stream().map(KeyValue::getLease).filter(id -> !copied.contains(id)));
    }

    void copyAllIfDue() throws CallException, InterruptedException {
        if (System.nanoTime() - dueAt >= 0) {
            copyAll();
        }
    }

    /** Returns those of the cluster that etcd does not have. */
    List<Long> copyAll() throws CallException, InterruptedException {
        long begun = System.nanoTime();
        List<Long> theirs = etcd.leases();
        copied.clear();
        List<Long> ended = copy(Stream.concat(theirs.stream(), target.reads().leases().stream()));
        long now = System.nanoTime();
        dueAt = now + Math.max(LEAST_PAUSE.toNanos(), PAUSE_PER_WORK * (now - begun));
        return ended;
    }

    /** etcd keeps a record for ever if it has lost its lease. The cluster would delete it at once. */
    void requireNoRecords(List<Long> ended) throws CallException, InterruptedException {
        for (long id : ended) {
            List<ByteString> keys = target.reads().keysOfLease(id);
            if (!keys.isEmpty()) {
                throw CallException.refused(RecordLimits.name(
                                KeyValue.newBuilder().setKey(keys.get(0)).build())
                        + " has a lease that etcd does not know; write it again, or delete it");
            }
        }
    }

    /** A step that finds the migration ended changes nothing, and the next one of {@link Mirror} notices that. */
    private List<Long> copy(Stream<Long> ids) throws CallException, InterruptedException {
        List<Long> ended = new ArrayList<>();
        for (List<Long> step :
                Lists.partition(ids.filter(id -> id > 0).distinct().toList(), LEASES_PER_STEP)) {
            MigrationRequest.Leases.Builder leases = MigrationRequest.Leases.newBuilder();
            for (List<Long> calls : Lists.partition(step, CALLS_AT_ONCE)) {
                leases.addAllLeases(etcd.timesToLive(calls));
            }
            target.step(etcd.clusterId(), MigrationRequest.newBuilder().setLeases(leases));
            copied.addAll(step);
            leases.getLeasesList().stream()
                    .filter(lease -> lease.getGrantedTTL() == 0)
                    .forEach(lease -> ended.add(lease.getID()));
        }
        return ended;
    }
}

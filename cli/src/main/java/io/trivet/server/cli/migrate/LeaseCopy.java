package io.trivet.server.cli.migrate;

import com.google.common.collect.Lists;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.MigrationRequest;
import java.time.Duration;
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

    /** Returns how many etcd has. */
    int copyAll() throws CallException, InterruptedException {
        long begun = System.nanoTime();
        List<Long> theirs = etcd.leases();
        copied.clear();
        copy(Stream.concat(theirs.stream(), target.reads().leases().stream()));
        long now = System.nanoTime();
        dueAt = now + Math.max(LEAST_PAUSE.toNanos(), PAUSE_PER_WORK * (now - begun));
        return theirs.size();
    }

    /** A step that finds the migration ended changes nothing, and the next one of {@link Mirror} notices that. */
    private void copy(Stream<Long> ids) throws CallException, InterruptedException {
        for (List<Long> step :
                Lists.partition(ids.filter(id -> id > 0).distinct().toList(), LEASES_PER_STEP)) {
            MigrationRequest.Leases.Builder leases = MigrationRequest.Leases.newBuilder();
            for (List<Long> calls : Lists.partition(step, CALLS_AT_ONCE)) {
                leases.addAllLeases(etcd.timesToLive(calls));
            }
            target.step(etcd.clusterId(), MigrationRequest.newBuilder().setLeases(leases));
            copied.addAll(step);
        }
    }
}

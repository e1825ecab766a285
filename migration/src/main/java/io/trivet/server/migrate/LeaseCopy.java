package io.trivet.server.migrate;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.LeaseTimeToLiveResponse;
import io.trivet.etcd.MigrationRequest;
import io.trivet.server.etcdfile.RecordLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Copies the remaining TTLs of etcd's leases to the cluster. Watches do not report leases, so it polls each one. */
final class LeaseCopy {
    static final int CONCURRENT_CALLS = 64;

    private static final int LEASES_PER_STEP = 1_024;
    private static final int NAMED_LEASES = 5;

    private static final Duration MIN_PAUSE = Duration.ofSeconds(5);

    /**
     * The pause is this many times as long as a pass took, so that even many leases take a small share of etcd's time.
     */
    private static final int PAUSE_PER_WORK = 20;

    private final EtcdApiReads etcd;
    private final Target target;
    private final MigrationReport report;
    private final Set<Long> copied = new HashSet<>();
    private long dueAt = System.nanoTime();
    private boolean hasWarned;

    LeaseCopy(EtcdApiReads etcd, Target target, MigrationReport report) {
        this.etcd = etcd;
        this.target = target;
        this.report = report;
    }

    /** Copies the leases of these records that have not been copied yet. */
    void copyNew(List<KeyValue> records) throws CallException, InterruptedException {
        copy(records.stream().map(KeyValue::getLease).filter(id -> !copied.contains(id)), null);
    }

    void copyAllIfDue() throws CallException, InterruptedException {
        if (System.nanoTime() - dueAt >= 0) {
            copyAll(null);
        }
    }

    /**
     * Copies all leases, and returns the IDs of those that etcd no longer has.
     *
     * @param quiet checks that each lease is untouched; null while clients may still use leases
     */
    List<Long> copyAll(@Nullable ClientWriteDetector quiet) throws CallException, InterruptedException {
        long begun = System.nanoTime();
        List<Long> theirs = etcd.leases();
        List<Long> negative = theirs.stream().filter(id -> id < 0).toList();
        if (!negative.isEmpty() && !hasWarned) {
            report.warn("not copied: leases with a negative id, such as " + negative.get(0) + "; etcd has "
                    + negative.size());
            hasWarned = true;
        }
        copied.clear();
        List<Long> goneLeases = copy(Stream.concat(theirs.stream(), target.reads().leases().stream()), quiet);
        long now = System.nanoTime();
        dueAt = now + Math.max(MIN_PAUSE.toNanos(), PAUSE_PER_WORK * (now - begun));
        return goneLeases;
    }

    /**
     * Fails if a record is attached to one of these leases. etcd keeps a record for ever if it has lost the lease, but
     * the cluster would delete it at once.
     */
    void requireNoRecords(List<Long> goneLeases) throws CallException, InterruptedException {
        for (long id : goneLeases) {
            List<ByteString> keys = target.reads().keysOfLease(id);
            if (!keys.isEmpty()) {
                throw CallException.refused(RecordLimits.name(
                                KeyValue.newBuilder().setKey(keys.get(0)).build())
                        + " has a lease that etcd does not know; write it again, or delete it");
            }
        }
    }

    /** Names the leases in a step that has exceeded a lease's limit, those with the most bytes first. */
    static String suspects(List<KeyValue> records) {
        Map<Long, Long> bytes = records.stream()
                .filter(record -> record.getLease() != 0)
                .collect(Collectors.groupingBy(KeyValue::getLease, Collectors.summingLong(Steps::bytes)));
        return bytes.entrySet().stream()
                .sorted(Map.Entry.<Long, Long>comparingByValue().reversed())
                .limit(NAMED_LEASES)
                .map(lease -> Long.toHexString(lease.getKey()))
                .collect(Collectors.joining(" or ", "the lease ", bytes.size() > NAMED_LEASES ? " or another" : ""));
    }

    /**
     * Copies leases, and returns those that etcd does not have. If the migration is over, these steps change nothing,
     * and the next step of {@link Mirror} notices it.
     */
    private List<Long> copy(Stream<Long> ids, @Nullable ClientWriteDetector quiet)
            throws CallException, InterruptedException {
        List<Long> goneLeases = new ArrayList<>();
        for (List<Long> step :
                Lists.partition(ids.filter(id -> id > 0).distinct().toList(), LEASES_PER_STEP)) {
            MigrationRequest.Leases.Builder leases = MigrationRequest.Leases.newBuilder();
            for (List<Long> calls : Lists.partition(step, CONCURRENT_CALLS)) {
                long requestedAt = ClientWriteDetector.millis();
                for (LeaseTimeToLiveResponse lease : etcd.timesToLive(calls)) {
                    if (quiet != null) {
                        quiet.requireUntouched(lease, requestedAt);
                    }
                    leases.addLeases(lease);
                }
            }
            target.step(etcd.clusterId(), MigrationRequest.newBuilder().setLeases(leases));
            copied.addAll(step);
            leases.getLeasesList().stream()
                    .filter(lease -> lease.getGrantedTTL() == 0)
                    .forEach(lease -> goneLeases.add(lease.getID()));
        }
        return goneLeases;
    }
}

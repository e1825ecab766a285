package io.trivet.server.migrate;

import io.trivet.etcd.Event;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.MigrationPosition;
import io.trivet.etcd.MigrationRequest;
import io.trivet.etcd.MigrationResponse.Result;
import io.trivet.server.etcdfile.RecordLimits;
import io.trivet.server.http.migration.MigrationCalls;
import io.trivet.server.migrate.CallException.Kind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends the steps that {@link Mirror} builds. Enforces their size limits, and tracks the cluster's position after them.
 */
final class Steps {
    /** A step is full when it has this many bytes. */
    static final int BYTES = 2 << 20;

    /** The largest revision that fits into a step, in addition to the revisions that it already has. */
    private static final int MAX_REVISION_BYTES = MigrationCalls.MAX_STEP_BYTES - BYTES - (1 << 20);

    private final EtcdApiReads etcd;
    private final Target target;
    private final LeaseCopy leases;
    private RecordLimits limits = RecordLimits.HIGHEST;
    private long done;
    private @Nullable MigrationPosition position;

    Steps(EtcdApiReads etcd, Target target, LeaseCopy leases) {
        this.etcd = etcd;
        this.target = target;
        this.leases = leases;
    }

    /** An upper bound for a record's size in a step, on the wire and in the log. */
    static int bytes(KeyValue record) {
        return MigrationCalls.RECORD_BYTES
                + record.getKey().size()
                + record.getValue().size();
    }

    /** How many steps the cluster has applied for this command. */
    long done() {
        return done;
    }

    /** The cluster's position, or null if it must be read from the cluster. */
    @Nullable MigrationPosition position() {
        return position;
    }

    void setPosition(@Nullable MigrationPosition position) {
        this.position = position;
    }

    /** The revision at which the cluster has all keys; 0 while the copy is incomplete or the position is unknown. */
    long revision() {
        return position == null || position.hasNextKey() ? 0 : position.getRevision();
    }

    /** @param limits the cluster's limits */
    void setLimits(RecordLimits limits) {
        this.limits = limits;
    }

    int maxKeyBytes() {
        return limits.maxKeyBytes();
    }

    /** Returns the events of a revision, if a step has room for them. */
    static List<Event> fitting(List<Event> events) throws CallException {
        if (events.stream().mapToLong(event -> bytes(event.getKv())).sum() > MAX_REVISION_BYTES) {
            throw new CallException(
                    Kind.TOO_LARGE,
                    "revision " + events.get(0).getKv().getModRevision() + " is too large for one step");
        }
        return events;
    }

    /**
     * Fails if a record exceeds the cluster's limits. The failure is final only if etcd still has a record that is too
     * large under that key.
     */
    void requireFit(List<KeyValue> records) throws CallException, InterruptedException {
        for (KeyValue record : records) {
            String refusal = limits.refusal(record);
            if (refusal != null) {
                boolean stays = etcd.get(record.getKey(), 0).stream().anyMatch(now -> limits.refusal(now) != null);
                throw new CallException(
                        stays ? Kind.REFUSED : Kind.TOO_LARGE,
                        stays ? refusal : "etcd no longer has a record that was too large");
            }
        }
    }

    boolean sendCopy(MigrationPosition from, MigrationPosition to, List<KeyValue> records)
            throws CallException, InterruptedException {
        return send(
                MigrationRequest.newBuilder()
                        .setCopy(MigrationRequest.Copy.newBuilder()
                                .setFrom(from)
                                .setTo(to)
                                .addAllRecords(records)),
                records,
                to);
    }

    /** Sends a step, and returns whether the cluster applied it. */
    boolean send(MigrationRequest.Builder step, List<KeyValue> records, MigrationPosition to)
            throws CallException, InterruptedException {
        leases.copyNew(records);
        Result result;
        try {
            result = target.step(etcd.clusterId(), step).getResult();
        } catch (CallException e) {
            throw e.kind() == Kind.LEASE_FULL
                    ? new CallException(e.kind(), LeaseCopy.suspects(records) + " exceeds the limit of a lease")
                    : e;
        }
        if (result == Result.DONE) {
            position = to;
            done++;
            return true;
        } else if (result == Result.COPY_AGAIN && target.status().getPosition().equals(position)) {
            throw new CallException(
                    Kind.TOO_LARGE, "the cluster cannot make revision " + (revision() + 1) + " in one step");
        }
        position = null;
        return false;
    }
}

package io.trivet.server.cli.migrate;

import io.trivet.etcd.Event;
import io.trivet.etcd.MigrationStatus;
import io.trivet.server.cli.migrate.CallException.Kind;
import io.trivet.server.migration.RecordLimits;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Notices programs that write to etcd. The deletion of a record with a lease is taken for its expiry, which goes on without them. */
final class Quiet {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final Reads etcd;
    private final long endsAt;
    private long checked;

    /**
     * @param time for how long etcd must be quiet at least
     * @param cluster if its copy has etcd's revision, etcd has been quiet since it got that
     */
    Quiet(Reads etcd, Duration time, MigrationStatus cluster) throws CallException, InterruptedException {
        this.etcd = etcd;
        this.checked = etcd.revision();
        boolean isCopied = cluster.hasSource() && cluster.getPosition().getRevision() == checked;
        this.endsAt = System.nanoTime()
                + time.minusMillis(isCopied ? cluster.getUnchangedMillis() : 0).toNanos();
    }

    /** Waits for what is left of the time. */
    void await() throws CallException, InterruptedException {
        for (long left; (left = endsAt - System.nanoTime()) > 0; ) {
            require();
            TimeUnit.NANOSECONDS.sleep(Math.min(left, POLL_INTERVAL.toNanos()));
        }
        require();
    }

    void require() throws CallException, InterruptedException {
        String write = firstWrite();
        if (write != null) {
            throw CallException.refused("programs still write to etcd: " + write + ". Stop them, and run this again");
        }
    }

    /** Describes the first write of a program since the last call; null if there is none. */
    @Nullable String firstWrite() throws CallException, InterruptedException {
        long newest = etcd.revision();
        if (newest <= checked) {
            return null;
        }
        try (Changes changes = etcd.watch(checked + 1, true)) {
            for (; checked < newest; checked++) {
                for (Event event : changes.take()) {
                    if (event.getType() == Event.EventType.PUT
                            || event.getPrevKv().getLease() == 0) {
                        return RecordLimits.name(event.getKv()) + " has changed at revision " + (checked + 1);
                    }
                }
            }
            return null;
        } catch (CallException e) {
            if (e.kind() == Kind.COMPACTED || e.kind() == Kind.TOO_LARGE) {
                return "its revision has risen to " + newest;
            }
            throw e;
        }
    }
}

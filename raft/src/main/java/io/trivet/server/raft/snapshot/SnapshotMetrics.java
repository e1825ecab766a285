package io.trivet.server.raft.snapshot;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import io.trivet.server.metrics.Metrics;
import java.util.concurrent.TimeUnit;

/** Raft snapshots that were saved or installed. Thread-safe. */
final class SnapshotMetrics {
    private final Timer saved;
    private final Counter failures;
    private final Timer installed;

    SnapshotMetrics(Metrics metrics) {
        saved = metrics.timer("trivet.snapshot.save", "Raft snapshots that were saved, from the checkpoint on");
        failures = metrics.counter("trivet.snapshot.failures", "Raft snapshots that could not be saved");
        installed = metrics.timer("trivet.snapshot.install", "Raft snapshots of the leader that replaced the store");
    }

    /** @param nanos since the checkpoint was begun */
    void saved(long nanos) {
        saved.record(nanos, TimeUnit.NANOSECONDS);
    }

    void failed() {
        failures.increment();
    }

    /** @param nanos since it was received and the check of its digests began */
    void installed(long nanos) {
        installed.record(nanos, TimeUnit.NANOSECONDS);
    }
}

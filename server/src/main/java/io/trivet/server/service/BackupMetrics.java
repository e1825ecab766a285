package io.trivet.server.service;

import io.trivet.server.metrics.Metrics;
import java.time.Duration;
import java.time.Instant;

/** Metrics of the last backup that a client downloaded from this node. Thread-safe. */
final class BackupMetrics {
    private record Taken(Instant created, Duration duration) {}

    private volatile Taken last = new Taken(Instant.EPOCH, Duration.ZERO);

    BackupMetrics(Metrics metrics) {
        metrics.gauge(
                "trivet.backup.last.timestamp.seconds",
                "Unix time of the last backup that was taken from this node; 0 before the first",
                this,
                backups -> backups.last.created.toEpochMilli() / 1e3);
        metrics.gauge(
                "trivet.backup.last.duration.seconds",
                "How long that backup took, from the request to its last byte",
                this,
                backups -> backups.last.duration.toNanos() / 1e9);
    }

    /**
     * Records that a client has downloaded a complete backup.
     *
     * @param created when its content was current
     * @param duration the time since the client's request
     */
    void taken(Instant created, Duration duration) {
        last = new Taken(created, duration);
    }
}

package io.trivet.server.service;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.metrics.Metrics;
import java.time.Duration;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * What archivers have reported to this node since its start. It keeps moments of the monotonic clock, so that a jump of the wall clock
 * makes no report look better than a later one. Thread-safe.
 */
public final class ArchiveProgress {
    private final Scheduler scheduler;
    private final InstantSource clock;
    private final String incarnation;
    private @Nullable Long firstReportNanos;
    private @Nullable Long completeNanos;

    /** @param incarnation the id of this node's formation */
    public ArchiveProgress(Scheduler scheduler, InstantSource clock, String incarnation, Metrics metrics) {
        this.scheduler = scheduler;
        this.clock = clock;
        this.incarnation = incarnation;
        metrics.gauge(
                "trivet.archive.complete.timestamp.seconds",
                "Unix time up to which the archive has every acknowledged write; 0 until an archiver reports that",
                this,
                ArchiveProgress::completeSeconds);
        metrics.gauge(
                "trivet.archive.first.report.timestamp.seconds",
                "Unix time of the first report of an archiver to this node; 0 before it",
                this,
                ArchiveProgress::firstReportSeconds);
    }

    /**
     * Takes a report, unless it is about another incarnation of the cluster. The best report counts.
     *
     * @param age every write that was acknowledged until so long ago is archived; null if the archive has never been complete
     */
    public synchronized void report(String archived, @Nullable Duration age) {
        if (!archived.equals(incarnation)) {
            return;
        }
        long now = scheduler.nanoTime();
        if (firstReportNanos == null) {
            firstReportNanos = now;
        }
        if (age != null && (completeNanos == null || age.toNanos() < now - completeNanos)) {
            completeNanos = now - age.toNanos();
        }
    }

    /** Forgets all reports. */
    public synchronized void forget() {
        firstReportNanos = null;
        completeNanos = null;
    }

    private synchronized double completeSeconds() {
        return unixSeconds(completeNanos);
    }

    private synchronized double firstReportSeconds() {
        return unixSeconds(firstReportNanos);
    }

    private double unixSeconds(@Nullable Long nanoTime) {
        return nanoTime == null
                ? 0
                : clock.instant().minusNanos(scheduler.nanoTime() - nanoTime).toEpochMilli() / 1e3;
    }
}

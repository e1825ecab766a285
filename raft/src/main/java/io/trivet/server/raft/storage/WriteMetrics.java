package io.trivet.server.raft.storage;

import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Timer;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.metrics.Metrics;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * How long the stages of a write take. The log's thread calls {@link #appended}, and the apply thread everything else.
 */
public final class WriteMetrics {

    /** How many appends are remembered. That is enough, as a leader applies what it appended a moment ago. */
    private static final int REMEMBERED = 256;

    private record Append(long firstIndex, long lastIndex, long begun, long finished) {}

    private final Timer queued;
    private final Timer appended;
    private final Timer replicated;
    private final Timer applied;
    private final Timer log;
    private final Timer etcdsLog;
    private final DistributionSummary logEntries;
    private final Timer apply;
    private final DistributionSummary applyEntries;
    private final AtomicReferenceArray<@Nullable Append> appends = new AtomicReferenceArray<>(REMEMBERED);
    private volatile int newest;

    public WriteMetrics(Metrics metrics) {
        queued = stage(metrics, "queued");
        appended = stage(metrics, "appended");
        replicated = stage(metrics, "replicated");
        applied = stage(metrics, "applied");
        log = metrics.timer("trivet.log.append", "Synced writes to this node's log");
        etcdsLog = metrics.etcdsDiskTimer("etcd.disk.wal.fsync.duration", "Synced writes to this node's log");
        logEntries = metrics.sizes("trivet.log.append.entries", "Entries in each synced write to the log");
        apply = metrics.timer("trivet.apply", "Writes of committed entries to the store");
        applyEntries = metrics.sizes("trivet.apply.entries", "Entries in each write to the store");
    }

    /** The timer for one part of a write. */
    public static Timer stage(Metrics metrics, String name) {
        return metrics.timer("trivet.write.stage", "The parts of a write", "stage", name);
    }

    /**
     * Records that the log has synced entries.
     *
     * @param begun when the append began, by {@link Scheduler#nanoTime}
     * @param finished when they were on disk
     */
    void appended(long firstIndex, int entries, long begun, long finished) {
        log.record(finished - begun, TimeUnit.NANOSECONDS);
        etcdsLog.record(finished - begun, TimeUnit.NANOSECONDS);
        logEntries.record(entries);
        int next = (newest + 1) % REMEMBERED;
        appends.set(next, new Append(firstIndex, firstIndex + entries - 1, begun, finished));
        newest = next;
    }

    /** Records how many entries the store has applied, and how long that took. */
    public void applied(int entries, long nanos) {
        apply.record(nanos, TimeUnit.NANOSECONDS);
        applyEntries.record(entries);
    }

    /**
     * Records the stages of an applied entry that was proposed on this node.
     *
     * @param proposed when it was proposed, by {@link Scheduler#nanoTime}
     * @param committed when the apply thread began with it, and this node's log had it
     * @param finished when it was applied
     */
    public void written(long index, long proposed, long committed, long finished) {
        applied.record(finished - committed, TimeUnit.NANOSECONDS);
        Append append = appendOf(index);
        if (append != null) {
            queued.record(append.begun() - proposed, TimeUnit.NANOSECONDS);
            appended.record(append.finished() - append.begun(), TimeUnit.NANOSECONDS);
            replicated.record(committed - append.finished(), TimeUnit.NANOSECONDS);
        }
    }

    private @Nullable Append appendOf(long index) {
        int from = newest;
        for (int back = 0; back < REMEMBERED; back++) {
            Append append = appends.get((from - back + REMEMBERED) % REMEMBERED);
            if (append == null || append.lastIndex() < index) {
                return null;
            } else if (append.firstIndex() <= index) {
                return append;
            }
        }
        return null;
    }
}

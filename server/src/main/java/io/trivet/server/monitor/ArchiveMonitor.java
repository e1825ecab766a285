package io.trivet.server.monitor;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.directory.ArchiveNote;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.monitor.ArchiveProgress.State;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives the reports of archivers, publishes the {@link ArchiveProgress} as gauges, and keeps it across restarts in an {@link ArchiveNote}.
 * Thread-safe. Its own thread writes the note, and only {@link #close} blocks.
 */
public final class ArchiveMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveMonitor.class);

    /** A restart makes the archive look older by about this much at most. */
    private static final Duration SAVE_EVERY = Duration.ofMinutes(1);

    private final Scheduler scheduler;
    private final InstantSource clock;
    private final String incarnation;
    private final Path raft;
    private final ArchiveProgress progress;
    private final TimerThread thread;
    private @Nullable State saved;
    private @Nullable String savedTimeline;
    private boolean isFailing;
    private boolean isClosed;

    /**
     * @param incarnation the id of this node's cluster incarnation
     * @param raft the directory of the note
     */
    public ArchiveMonitor(Scheduler scheduler, InstantSource clock, String incarnation, Path raft, Metrics metrics) {
        this.scheduler = scheduler;
        this.clock = clock;
        this.incarnation = incarnation;
        this.raft = raft;
        this.progress = new ArchiveProgress(scheduler);
        this.thread = scheduler.timer("trivet-archive-note");
        ArchiveNote note = ArchiveNote.read(raft, clock.instant());
        if (note != null) {
            // After a takeover or a restore, the archive needs a new base.
            boolean isComplete = note.isComplete() && note.incarnation().equals(incarnation);
            progress.adopt(isComplete, ArchiveStatus.age(note.time(), clock.instant()));
            progress.name(note.incarnation().equals(incarnation) ? note.timeline() : null);
        }
        metrics.gauge(
                "trivet.archive.complete.timestamp.seconds",
                "Unix time up to which every acknowledged write can be restored from the archive; 0 if it is not complete",
                this,
                monitor -> monitor.unixSeconds(true));
        metrics.gauge(
                "trivet.archive.first.report.timestamp.seconds",
                "Unix time at which the archive was last complete, or else of its first report; 0 without an archive",
                this,
                monitor -> monitor.unixSeconds(false));
    }

    /** @param cluster as {@link Monitor#archive} */
    public void start(Supplier<@Nullable ArchiveStatus> cluster) {
        thread.every(FigureHistory.INTERVAL, () -> {
            ArchiveStatus status = cluster.get();
            if (status != null) {
                progress.adopt(status.complete() != null, status.age());
            }
            save();
        });
    }

    /**
     * Accepts a report, unless it is about another incarnation of the cluster. The future never fails. It waits for the
     * disk only if the archive is new, or has become complete.
     *
     * @param timeline null if the archiver names none
     * @param age every write that was acknowledged at least this long ago can be restored; null if the archiver cannot
     *     vouch for that
     */
    public CompletableFuture<Void> report(String archived, @Nullable String timeline, @Nullable Duration age) {
        if (archived.equals(incarnation)) {
            State before = progress.state();
            progress.report(timeline, age);
            if (before == null || (age != null && !before.isComplete())) {
                return CompletableFuture.runAsync(this::save, thread);
            }
        }
        return CompletableFuture.completedFuture(null);
    }

    /** The timeline that an archiver has last reported to this node; null if none has. */
    public @Nullable String timeline() {
        return progress.timeline();
    }

    /** Clears what this node knows of the archive. That is on disk when the future completes. */
    public CompletableFuture<Void> forget() {
        return CompletableFuture.runAsync(this::delete, thread);
    }

    private synchronized void delete() {
        if (isClosed) {
            throw FailureException.stopping();
        }
        saved = null;
        try {
            ArchiveNote.delete(raft);
        } catch (IOException e) {
            throw new FailureException(
                    new Failure.Failed("forget_failed", "this node cannot forget the archive: " + Disk.reason(e)));
        }
        progress.forget();
    }

    /** Writes the note if it has changed. After a failure, as on a full disk, the next call retries. */
    private synchronized void save() {
        State state = progress.state();
        String timeline = progress.timeline();
        if (isClosed
                || state == null
                || (!state.differs(saved, SAVE_EVERY) && Objects.equals(timeline, savedTimeline))) {
            return;
        }
        try {
            new ArchiveNote(incarnation, state.isComplete(), time(state), timeline).write(raft);
            saved = state;
            savedTimeline = timeline;
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                LOG.warn("cannot save the archive's status in {}: {}", raft, Disk.reason(e));
            }
            isFailing = true;
        }
    }

    private double unixSeconds(boolean onlyIfComplete) {
        State state = progress.state();
        return state == null || (onlyIfComplete && !state.isComplete())
                ? 0
                : time(state).toEpochMilli() / 1e3;
    }

    private Instant time(State state) {
        return clock.instant().minusNanos(scheduler.nanoTime() - state.nanoTime());
    }

    /** Stops all writes of the note, as a repair may replace the directory afterwards. */
    @Override
    public synchronized void close() {
        isClosed = true;
        thread.close();
    }
}

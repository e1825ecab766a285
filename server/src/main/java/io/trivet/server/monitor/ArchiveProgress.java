package io.trivet.server.monitor;

import io.trivet.server.concurrent.Scheduler;
import java.time.Duration;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What this node knows of the archive. It uses only the monotonic clock. Thread-safe; no method blocks.
 *
 * <ol>
 *   <li>The best recent report counts, so a healthy archiver outweighs a failing one.
 *   <li>Without recent reports, the last one stays and ages, or the cluster's status replaces it. So a new member knows
 *       of the archive although no archiver reports to it.
 *   <li>A report without an age counts from when the archive was last complete. So restarts of the archiver neither fire nor reset the alert.
 * </ol>
 */
final class ArchiveProgress {
    /** An archiver reports every 2 s. */
    static final Duration RECENT = Duration.ofSeconds(10);

    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    /** @param nanoTime up to when the archive is complete, or since when it is not */
    record State(boolean isComplete, long nanoTime) {
        boolean differs(@Nullable State other, Duration by) {
            return other == null
                    || isComplete != other.isComplete
                    || Math.abs(nanoTime - other.nanoTime) >= by.toNanos();
        }
    }

    private final Scheduler scheduler;

    /** For each recent second, the latest moment up to which a report called the archive complete. */
    private final NavigableMap<Long, Long> recent = new TreeMap<>();

    private @Nullable State last;

    /** The latest time of any state since the archive became known. */
    private long latest;

    private @Nullable Long reportedAt;
    private @Nullable Long forgottenAt;
    private @Nullable String timeline;

    ArchiveProgress(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Returns null without an archive. */
    synchronized @Nullable State state() {
        recent.headMap((scheduler.nanoTime() - RECENT.toNanos()) / SECOND, true).clear();
        return recent.isEmpty() ? last : new State(true, Collections.max(recent.values()));
    }

    /** The timeline that was reported last; null if that is not known. */
    synchronized @Nullable String timeline() {
        return timeline;
    }

    synchronized void name(@Nullable String named) {
        timeline = named;
    }

    /**
     * @param named null from an archiver that is starting
     * @param age null if the archiver cannot vouch for the archive
     */
    synchronized void report(@Nullable String named, @Nullable Duration age) {
        long now = scheduler.nanoTime();
        reportedAt = now;
        if (named != null) {
            name(named);
        }
        if (age == null) {
            set(new State(false, last == null ? now : latest));
        } else {
            set(new State(true, now - age.toNanos()));
            recent.merge(now / SECOND, now - age.toNanos(), Math::max);
        }
    }

    /**
     * Adopts the state from the disk or from other members, unless this node has newer word from an archiver or an
     * operator.
     */
    synchronized void adopt(boolean isComplete, Duration age) {
        long now = scheduler.nanoTime();
        State state = new State(isComplete, now - age.toNanos());
        boolean hasArchiver = reportedAt != null && now - reportedAt < RECENT.toNanos();
        boolean isForgotten =
                forgottenAt != null && state.nanoTime() - forgottenAt <= ArchiveStatus.MAX_AHEAD.toNanos();
        // The cluster's status may be this node's own, and its rounding errors must not accumulate.
        if (!hasArchiver && (last != null || !isForgotten) && state.differs(last, ArchiveStatus.PRECISION)) {
            set(state);
        }
    }

    private void set(State state) {
        latest = last == null ? state.nanoTime() : Math.max(latest, state.nanoTime());
        last = state;
    }

    synchronized void forget() {
        recent.clear();
        last = null;
        timeline = null;
        forgottenAt = scheduler.nanoTime();
    }
}

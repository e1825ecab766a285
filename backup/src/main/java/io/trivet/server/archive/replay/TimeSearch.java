package io.trivet.server.archive.replay;

import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.Stamp;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.bucket.Bucket;
import io.trivet.server.archive.replay.EntryChain.Link;
import io.trivet.server.failure.ExitCode;
import io.trivet.statemachine.Store;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Finds the state before the first entry that a leader proposed after a time. After a wrong clock, the log passes that
 * time more than once. An object is <i>dated</i> if its name and the bucket agree on its time. The state lies between
 * the dated objects around the time, regardless of the times of other entries. If those two contradict each other, the
 * search fails, because a guess could be days off. Not thread-safe.
 */
final class TimeSearch {
    /** The clock skew between leaders that is tolerated before a time counts as ambiguous. */
    private static final Duration SKEW = Duration.ofSeconds(1);

    /** Allows for the clocks of other machines, and for the duration of an upload. */
    private static final long TOLERANCE_MILLIS = 60_000;

    private static final Stamp FIRST = new Stamp(-1, 0, 0);
    private static final Stamp LAST = new Stamp(Long.MAX_VALUE, 0, Long.MAX_VALUE);

    /** The ends of the last dated object up to the time, and of the first after it. */
    private record Bounds(Stamp low, Stamp high) {
        static final Bounds NONE = new Bounds(FIRST, LAST);

        Bounds narrow(Bounds other) {
            return new Bounds(
                    other.low.index() > low.index() ? other.low : low,
                    other.high.index() < high.index() ? other.high : high);
        }
    }

    private final ExtractionGoal.At goal;
    private final long time;

    /** A time after this one can only come from a wrong clock. */
    private final long future;

    private final Map<TimelineId, Bounds> dated = new HashMap<>();
    private TimeWindow window;
    private boolean isAmbiguous;
    private long newestApplied;

    TimeSearch(ExtractionGoal.At goal, Instant now) {
        this.goal = goal;
        this.time = goal.position();
        this.future = Math.max(time, now.toEpochMilli()) + TOLERANCE_MILLIS;
        this.window = window(goal);
    }

    private static TimeWindow window(ExtractionGoal.At goal) {
        return new TimeWindow(goal.time().plus(SKEW), goal.time().minus(SKEW));
    }

    /** Lists the archive. Lists it again if the first pass has used names that turn out to be outside the bounds. */
    Catalog list(Bucket bucket, Predicate<ObjectName> shown) throws ArchiveException {
        Catalog catalog = Catalog.read(bucket, shown, (name, item) -> {
            date(name, item.modified());
            note(name, Bounds.NONE);
        });
        dated.values().removeIf(bounds -> bounds.low().index() >= bounds.high().index());
        if (dated.keySet().stream()
                .allMatch(id -> window.firstUpTo(id, bounds(id).low().index()) == null
                        && window.lastAfter(id, bounds(id).high().index()) == null)) {
            return catalog;
        }
        window = window(goal);
        return Catalog.read(bucket, shown, (name, item) -> note(name, bounds(name.timeline())));
    }

    private void date(ObjectName name, Instant uploaded) {
        Stamp end = name.end().stamp();
        long named = goal.positionOf(name.end());
        if (Math.abs(named - uploaded.toEpochMilli()) <= TOLERANCE_MILLIS && named <= future) {
            dated.merge(
                    name.timeline(),
                    new Bounds(named <= time ? end : FIRST, end.wallMillis() > time ? end : LAST),
                    Bounds::narrow);
        }
    }

    private void note(ObjectName name, Bounds bounds) {
        Stamp end = name.end().stamp();
        if (end.index() > bounds.low().index() && end.index() <= bounds.high().index() && end.wallMillis() <= future) {
            window.accept(name);
        }
    }

    private Bounds bounds(TimelineId timeline) {
        return dated.getOrDefault(timeline, Bounds.NONE);
    }

    /** Whether the wanted state includes an entry or point with this index and time. */
    boolean includes(TimelineId timeline, long index, long millis) {
        Bounds bounds = bounds(timeline);
        return index <= bounds.low().index()
                || (index < bounds.high().index()
                        && (millis <= time || (millis > future && window.lastAfter(timeline, index) != null)));
    }

    /** Whether the log up to a point may reach the time. */
    boolean mayReach(TimelineId timeline, Point end) {
        Stamp low = bounds(timeline).low();
        boolean isBehind = end.stamp().wallMillis() + TOLERANCE_MILLIS < low.wallMillis();
        return end.index() >= bounds(timeline).high().index()
                || window.firstUpTo(timeline, end.index()) != null
                || (end.index() >= low.index() && (isBehind || goal.positionOf(end) >= time));
    }

    /** Whether a point was still the latest at the wanted time. */
    boolean wasLatest(TimelineId timeline, Point end) {
        long until = goal.positionOf(end);
        return end.index() >= bounds(timeline).low().index()
                && end.stamp().wallMillis() <= time
                && time <= until
                && until <= future;
    }

    /** Applies the entries of a link that the wanted state includes. Returns whether entries are left. */
    boolean stopsIn(Link link, Replica replica) throws UnusableObjectException, ArchiveException {
        TimelineId timeline = link.segment().timeline();
        Bounds bounds = bounds(timeline);
        List<Stamp> stamps = link.entries().stream().map(Stamp::of).toList();
        long lastEarlier = stamps.stream()
                .filter(stamp -> stamp.wallMillis() <= time - SKEW.toMillis()
                        && stamp.index() < bounds.high().index())
                .mapToLong(Stamp::index)
                .max()
                .orElse(-1);
        int due = 0;
        for (Stamp stamp : stamps) {
            long millis = stamp.wallMillis();
            if (!includes(timeline, stamp.index(), millis) && (millis <= future || stamp.index() > lastEarlier)) {
                isAmbiguous = millis > future
                        || stamp.index() < lastEarlier
                        || millis - TOLERANCE_MILLIS > bounds.high().wallMillis();
                break;
            }
            newestApplied = millis <= time ? Math.max(newestApplied, millis) : newestApplied;
            due++;
        }
        replica.apply(link.segment(), link.entries().subList(0, due));
        return due < stamps.size();
    }

    /** @param isCovered whether a later entry or the time of an object proves that the log reaches the time */
    void requireUnambiguous(TimelineId timeline, Store store, boolean isCovered, String option)
            throws ArchiveException {
        Stamp low = bounds(timeline).low();
        Point earlier = window.firstUpTo(timeline, store.appliedIndex());
        Point other = earlier == null ? window.lastAfter(timeline, store.appliedIndex()) : earlier;
        boolean isBehind = store.appliedIndex() > low.index()
                && store.wallMillis() + TOLERANCE_MILLIS < Math.max(newestApplied, low.wallMillis());
        if (isAmbiguous || isBehind || !isCovered || other != null) {
            throw new ArchiveException(
                    ExitCode.BACKUP,
                    goal + " is ambiguous, because a clock was wrong: the nearest point is --revision "
                            + store.revision() + option
                            + (other == null
                                    ? ""
                                    : ", but the log also passes that time around revision " + other.revision())
                            + "; find the revision with archive changes");
        }
    }
}

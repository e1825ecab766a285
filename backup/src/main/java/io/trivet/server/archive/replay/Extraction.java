package io.trivet.server.archive.replay;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.Timeline;
import io.trivet.server.archive.Timeline.Range;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.bucket.Bucket;
import io.trivet.server.archive.replay.EntryChain.Link;
import io.trivet.server.archive.replay.UnusableObjectException.Kind;
import io.trivet.server.backup.BackupException;
import io.trivet.server.backup.Source;
import io.trivet.server.backup.Target;
import io.trivet.server.backup.Target.Saved;
import io.trivet.server.backup.TrivetBackup;
import io.trivet.server.failure.ExitCode;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.storage.Migration;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Creates an ordinary backup from one point of an archive. Single use, not thread-safe. */
public final class Extraction {
    /** Retention may delete objects after they were listed. The next listing has the bases that replaced them. */
    private static final int MAX_LISTINGS = 3;

    /**
     * @param time the backup is the cluster's state at this time
     * @param mayMove whether the goal is the last archived revision, whose last state changes with entries that create
     *     no revision
     */
    public record Result(Saved saved, TimelineId timeline, Instant time, boolean mayMove) {}

    private final ReplaySession session;
    private final ExtractionGoal goal;
    private final Target target;
    private final String version;

    /** Null unless the goal is a time. */
    private @Nullable TimeSearch times;

    /** @param version the version of this software, which is written into the backup */
    public Extraction(ReplaySession session, ExtractionGoal goal, Target target, String version) {
        this.session = session;
        this.goal = goal;
        this.target = target;
        this.version = version;
    }

    public Result run(TimelineChoice choice) throws ArchiveException, BackupException {
        for (int listing = 1; ; listing++) {
            ArchiveView view = ArchiveView.read(choice, this::list);
            List<Timeline> timelines;
            try {
                timelines = choose(view);
            } catch (ArchiveException e) {
                throw view.explained(e);
            }
            // The point of a fork is in the timelines before and after it.
            for (Iterator<Timeline> rest = timelines.iterator(); rest.hasNext(); ) {
                Timeline timeline = rest.next();
                Range range = Objects.requireNonNull(rangeIn(timeline));
                // A base before a gap still proves the nearest point.
                List<ObjectName> bases = timeline.bases().stream()
                        .filter(base -> base.after() <= range.end().index() && precedesGoal(base))
                        .toList();
                Point reached = null;
                try (Replay replay = Replay.open(session, view.catalog(), range, bases)) {
                    try {
                        return extract(view, timeline, range, replay);
                    } catch (UnusableObjectException e) {
                        reached = replay.reached();
                        throw e;
                    }
                } catch (UnusableObjectException e) {
                    if (e.kind() == Kind.MISSING && listing < MAX_LISTINGS) {
                        session.notes().accept(e.text() + "; listing the archive again");
                        break;
                    } else if (!rest.hasNext()) {
                        throw refusal(e, view, timeline, bases, reached);
                    }
                    session.notes().accept(e.text() + "; trying the timeline before the fork");
                }
            }
        }
    }

    private Catalog list(Predicate<ObjectName> shown) throws ArchiveException {
        Bucket bucket = session.archive().bucket();
        times = goal instanceof ExtractionGoal.At at
                ? new TimeSearch(at, session.clock().instant())
                : null;
        return times == null ? Catalog.read(bucket, shown) : times.list(bucket, shown);
    }

    private List<Timeline> choose(ArchiveView view) throws ArchiveException {
        boolean isLatest = goal instanceof ExtractionGoal.Latest;
        if (isLatest) {
            view.requireOne();
        }
        List<Timeline> timelines = view.timelines();
        List<Timeline> candidates = timelines.stream()
                .filter(timeline -> rangeIn(timeline) != null && !(isLatest && view.endsAtFork(timeline)))
                .toList();
        if (candidates.isEmpty()) {
            throw NearestPoints.outside(view, goal, timelines)
                    .refusal(goal + " is not in the archive" + whyNot(view), null);
        }
        return view.choose(candidates, "have " + goal);
    }

    /** The last range that contains the goal, or null. An earlier point is never accepted as the latest. */
    private @Nullable Range rangeIn(Timeline timeline) {
        Range found = null;
        for (Range range : timeline.ranges()) {
            boolean reaches = goal instanceof ExtractionGoal.Latest
                    ? Gap.after(range, timeline) == null
                    : times != null
                            ? times.mayReach(timeline.id(), range.end())
                            : goal.position() <= range.end().revision();
            found = reaches && range.bases().stream().anyMatch(this::precedesGoal) ? range : found;
        }
        return found;
    }

    private boolean precedesGoal(ObjectName base) {
        long position = goal.positionOf(base.end());
        return times == null ? position <= goal.position() : times.includes(base.timeline(), base.after(), position);
    }

    private String whyNot(ArchiveView view) {
        List<Timeline> timelines = view.timelines();
        for (Timeline timeline : timelines) {
            for (Range range : timeline.ranges()) {
                Gap gap = Gap.after(range, timeline);
                if (gap != null
                        && goal.positionOf(gap.from()) < goal.position()
                        && (gap.isOpen() || goal.position() < goal.positionOf(gap.to()))) {
                    return ": " + gap;
                }
            }
        }
        List<Range> ranges = timelines.stream()
                .flatMap(timeline -> timeline.ranges().stream())
                .toList();
        if (timelines.stream().allMatch(view::endsAtFork)) {
            return " before its fork";
        } else if (ranges.isEmpty()) {
            return ": it has no base";
        }
        boolean isLater = ranges.stream().allMatch(range -> goal.positionOf(Points.end(range)) < goal.position());
        return isLater ? ", which ends with its last archived write" : "";
    }

    /**
     * Builds the error for a goal that cannot be restored. It suggests only points that were read successfully.
     *
     * @param reached null if none of the bases that were tried could be opened
     */
    private ArchiveException refusal(
            UnusableObjectException failure,
            ArchiveView view,
            Timeline timeline,
            List<ObjectName> tried,
            @Nullable Point reached)
            throws ArchiveException {
        NearestPoints nearest = new NearestPoints(view, goal);
        if (reached != null) {
            nearest.before(timeline, reached);
        }
        for (Timeline later : view.from(timeline)) {
            for (ObjectName base : later.bases()) {
                if (!tried.contains(base) && opens(view, base)) {
                    nearest.after(later, base.end());
                    break;
                }
            }
        }
        return nearest.refusal(goal + " cannot be restored: " + failure.text(), failure);
    }

    private boolean opens(ArchiveView view, ObjectName base) throws ArchiveException {
        try {
            Replay.openBase(session, view.catalog(), base).close();
            return true;
        } catch (UnusableObjectException e) {
            return false;
        }
    }

    private Result extract(ArchiveView view, Timeline timeline, Range range, Replay replay)
            throws UnusableObjectException, ArchiveException, BackupException {
        Store store = replay.replica().store();
        Instant time;
        boolean mayMove = false;
        if (goal instanceof ExtractionGoal.Revision wanted) {
            reach(wanted.revision(), view, timeline, replay);
            Point end = Objects.requireNonNull(timeline.end());
            mayMove = end.revision() == wanted.revision();
            time = Instant.ofEpochMilli(store.wallMillis());
        } else if (times != null) {
            TimeSearch search = times;
            boolean isCovered = advance(
                            replay,
                            link -> search.stopsIn(link, replay.replica()),
                            end -> search.wasLatest(timeline.id(), end))
                    || search.wasLatest(timeline.id(), range.end());
            search.requireUnambiguous(timeline.id(), store, isCovered, view.option(timeline));
            time = Instant.ofEpochMilli(goal.position());
            if (view.mayLackWrites(timeline, time)) {
                throw view.explained(new ArchiveException(
                        ExitCode.BACKUP,
                        goal + " is after the last write before a fork: the nearest point is --revision "
                                + store.revision() + view.option(timeline)));
            }
        } else {
            for (Link link = replay.next(); link != null; link = replay.next()) {
                replay.replica().apply(link.segment(), link.entries());
            }
            time = Points.time(Points.end(range));
        }
        if (Migration.isPartial(store.migration())) {
            throw new ArchiveException(
                    ExitCode.BACKUP,
                    "at " + goal + ", migrate had copied only a part of etcd's keys; choose a later point");
        }
        view.warn(timeline, session);
        String software = TrivetBackup.ofExtract(version, view.catalog().highestRevision());
        Path checkpoint = replay.replica().checkpoint(software, time);
        return new Result(
                target.save(new Checkpoint(checkpoint, replay), session.progress()), timeline.id(), time, mayMove);
    }

    private interface Stop {
        /** Applies the link's entries up to the goal, and returns whether the goal is reached. */
        boolean isIn(Link link) throws UnusableObjectException, ArchiveException;
    }

    /**
     * Replays the log, and returns whether the goal was reached. An unusable object after a point that suffices causes
     * only a warning.
     */
    @CanIgnoreReturnValue
    private boolean advance(Replay replay, Stop stop, Predicate<Point> suffices)
            throws UnusableObjectException, ArchiveException {
        while (true) {
            Link link;
            try {
                link = replay.next();
            } catch (UnusableObjectException e) {
                if (!suffices.test(replay.reached())) {
                    throw e;
                }
                session.notes().accept(e.text() + "; that is after " + goal);
                return true;
            }
            if (link == null) {
                return suffices.test(replay.reached());
            } else if (stop.isIn(link)) {
                return true;
            }
        }
    }

    private void reach(long revision, ArchiveView view, Timeline timeline, Replay replay)
            throws UnusableObjectException, ArchiveException {
        RevisionSearch search = new RevisionSearch(replay.replica(), revision);
        advance(replay, search::stopsIn, end -> end.revision() >= revision);
        long reached = replay.replica().store().revision();
        if (search.skippedTo() > 0) {
            String option = view.option(timeline);
            throw new ArchiveException(
                    ExitCode.BACKUP,
                    "the cluster never had " + goal + "\nthe nearest points:\n  before: --revision " + reached + option
                            + "\n  after:  --revision " + search.skippedTo() + option);
        } else if (reached < revision) { // the range's last revision was an upper bound
            NearestPoints nearest = new NearestPoints(view, goal);
            nearest.before(timeline, replay.reached());
            timeline.bases().stream()
                    .filter(base -> base.after() > replay.reached().index())
                    .forEach(base -> nearest.after(timeline, base.end()));
            throw nearest.refusal(goal + " is not in the archive", null);
        }
    }

    /**
     * The source of the backup. Deletes the replica once the backup is written, because the target needs as much space
     * to verify it.
     */
    private record Checkpoint(Path directory, Replay replay) implements Source {
        @Override
        public void writeTo(OutputStream out) throws IOException {
            BackupFile.write(directory, out);
            replay.close();
        }

        @Override
        public BackupException.Kind blame() {
            return BackupException.Kind.NOT_A_BACKUP;
        }

        @Override
        public String toString() {
            return "the archive";
        }
    }
}

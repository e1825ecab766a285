package io.trivet.server.archive.replay;

import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.Timeline;
import io.trivet.server.archive.Timeline.Range;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.replay.DamageException.Kind;
import io.trivet.server.archive.replay.Replay.Link;
import io.trivet.server.backup.BackupException;
import io.trivet.server.backup.Restore;
import io.trivet.server.backup.Source;
import io.trivet.server.backup.Target;
import io.trivet.server.backup.Target.Saved;
import io.trivet.server.failure.ExitCode;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.storage.Migration;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Makes an ordinary backup of one point of an archive. One thread, once. */
public final class Extraction {
    /** Retention may delete what a listing had. The next listing has the bases that have replaced it. */
    private static final int MAX_LISTINGS = 3;

    /** The clocks of leaders may differ by this much, and a time is still not ambiguous. */
    private static final Duration SKEW = Duration.ofSeconds(1);

    /**
     * @param time the backup is the cluster's state at this time
     * @param bump for a restore, so that it begins above every archived revision
     */
    public record Result(Saved saved, TimelineId timeline, Instant time, long bump) {}

    private final Session session;
    private final Goal goal;
    private final Target target;
    private final String version;

    /** @param version of this software, written into the backup */
    public Extraction(Session session, Goal goal, Target target, String version) {
        this.session = session;
        this.goal = goal;
        this.target = target;
        this.version = version;
    }

    /** @param wanted as for {@link Catalog#timelines(String)} */
    public Result run(@Nullable String wanted) throws ArchiveException, BackupException {
        for (int listing = 1; ; listing++) {
            Window window = goal instanceof Goal.At at
                    ? new Window(at.time().plus(SKEW), at.time().minus(SKEW))
                    : new Window(Instant.MAX, Instant.MIN);
            Catalog catalog = Catalog.read(session.archive().bucket(), window);
            Timeline timeline = choose(catalog, catalog.timelines(wanted));
            Range range = Objects.requireNonNull(rangeIn(timeline));
            List<ObjectName> bases = range.bases().stream()
                    .filter(base -> goal.positionOf(base.end()) <= goal.position())
                    .toList();
            Point reached = null;
            try (Replay replay = Replay.open(session, catalog, range, bases)) {
                try {
                    return extract(catalog, window, timeline, range, replay);
                } catch (DamageException e) {
                    reached = replay.lastBefore(e);
                    throw e;
                }
            } catch (DamageException e) {
                if (e.kind() != Kind.MISSING || listing == MAX_LISTINGS) {
                    throw refusal(e, catalog, timeline, range, reached);
                }
                session.notes().accept(e.text() + "; listing the archive again");
            }
        }
    }

    private Timeline choose(Catalog catalog, List<Timeline> timelines) throws ArchiveException {
        if (goal instanceof Goal.Latest) {
            Catalog.only(timelines, "have a latest point");
        }
        List<Timeline> having =
                timelines.stream().filter(timeline -> rangeIn(timeline) != null).toList();
        if (having.isEmpty()) {
            throw Nearest.outside(catalog, goal, timelines)
                    .refusal(goal + " is not in the archive" + whyNot(timelines), null);
        }
        return Catalog.only(having, "have " + goal);
    }

    /** The last range with the goal; null if none has it. An earlier point never passes for the latest. */
    private @Nullable Range rangeIn(Timeline timeline) {
        Range found = null;
        for (Range range : timeline.ranges()) {
            boolean hasGoal = goal instanceof Goal.Latest
                    ? Gap.after(range, timeline) == null
                    : goal.positionOf(range.start()) <= goal.position()
                            && goal.position() <= goal.positionOf(Points.end(range));
            found = hasGoal ? range : found;
        }
        return found;
    }

    private String whyNot(List<Timeline> timelines) {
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
        if (ranges.isEmpty()) {
            return ": it has no base yet";
        }
        boolean isLater = ranges.stream().allMatch(range -> goal.positionOf(Points.end(range)) < goal.position());
        return isLater ? ", which ends with its last archived write" : "";
    }

    /** @param reached null if no base could be opened */
    private ArchiveException refusal(
            DamageException damage, Catalog catalog, Timeline timeline, Range range, @Nullable Point reached) {
        if (damage.kind() == Kind.LOCKED) {
            return new ArchiveException(damage.exitCode(), damage.text(), damage);
        }
        Nearest nearest = new Nearest(catalog, goal);
        if (reached != null) {
            nearest.before(timeline, reached);
        } else {
            timeline.ranges().stream()
                    .filter(earlier -> earlier.end().index() < range.start().index())
                    .forEach(earlier -> nearest.before(timeline, Points.end(earlier)));
        }
        timeline.bases().stream()
                .filter(base -> goal.positionOf(base.end()) > goal.position())
                .forEach(base -> nearest.after(timeline, base.end()));
        return nearest.refusal(goal + " cannot be restored: " + damage.text(), damage);
    }

    private Result extract(Catalog catalog, Window window, Timeline timeline, Range range, Replay replay)
            throws DamageException, ArchiveException, BackupException {
        Store store = replay.replica().store();
        Instant time;
        if (goal instanceof Goal.Revision wanted) {
            reach(wanted.revision(), catalog, timeline, replay);
            time = Instant.ofEpochMilli(store.wallMillis());
        } else {
            advance(replay, link -> stopsInTime(link, replay.replica()));
            requireUnambiguous(window, timeline.id(), store);
            time = goal instanceof Goal.At at ? at.time() : Points.time(Points.end(range));
        }
        if (Migration.isPartial(store.migration())) {
            throw new ArchiveException(
                    ExitCode.BACKUP,
                    "at " + goal + ", migrate had copied only a part of etcd's keys; choose a later point");
        }
        long bump = Math.max(0, catalog.highestRevision() - store.revision()) + Restore.DEFAULT_BUMP;
        Path checkpoint = replay.replica().checkpoint(version, time);
        return new Result(
                target.save(new Checkpoint(checkpoint, replay), session.progress()), timeline.id(), time, bump);
    }

    /** No name tells which of two clocks was right, and a guess could be days off. */
    private void requireUnambiguous(Window window, TimelineId timeline, Store store) throws ArchiveException {
        Point earlier = window.firstUpTo(timeline, store.appliedIndex());
        Point later = window.lastAfter(timeline, store.appliedIndex());
        if (earlier != null || later != null) {
            throw new ArchiveException(
                    ExitCode.BACKUP,
                    goal + " is ambiguous, because a leader's clock was wrong: the log reaches that time by --revision "
                            + (earlier == null ? store.revision() : earlier.revision())
                            + " and again around --revision "
                            + (later == null ? store.revision() : later.revision())
                            + "; find the revision with archive changes");
        }
    }

    private interface Stop {
        /** Applies what belongs to the goal, and returns whether that was the last. */
        boolean isIn(Link link) throws DamageException, ArchiveException;
    }

    private void advance(Replay replay, Stop stop) throws DamageException, ArchiveException {
        try {
            Link link = replay.next();
            while (link != null && !stop.isIn(link)) {
                link = replay.next();
            }
        } catch (DamageException e) {
            if (e.kind() == Kind.CONFLICT || goal.positionOf(replay.reached()) < goal.position()) {
                throw e;
            }
            session.notes().accept(e.text() + "; that is after " + goal);
        }
    }

    private boolean stopsInTime(Link link, Replica replica) throws DamageException, ArchiveException {
        List<Entry> due = link.entries().stream()
                .takeWhile(entry -> ProposalCodec.wallMillis(entry.data()) <= goal.position())
                .toList();
        replica.apply(link.segment(), due);
        return due.size() < link.entries().size();
    }

    private void reach(long revision, Catalog catalog, Timeline timeline, Replay replay)
            throws DamageException, ArchiveException {
        RevisionSearch search = new RevisionSearch(replay.replica(), revision);
        advance(replay, search::stopsIn);
        long reached = replay.replica().store().revision();
        if (search.skippedTo() > 0) {
            String option = catalog.option(timeline);
            throw new ArchiveException(
                    ExitCode.BACKUP,
                    "the cluster never had " + goal + "\nthe nearest points:\n  before: --revision " + reached + option
                            + "\n  after:  --revision " + search.skippedTo() + option);
        } else if (reached < revision) { // the range's last revision was an upper bound
            Nearest nearest = new Nearest(catalog, goal);
            nearest.before(timeline, replay.reached());
            timeline.bases().stream()
                    .filter(base -> base.after() > replay.reached().index())
                    .forEach(base -> nearest.after(timeline, base.end()));
            throw nearest.refusal(goal + " is not in the archive", null);
        }
    }

    /** Deletes the replica once it is written, because the target needs as much room to verify the backup. */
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

package io.trivet.server.archive.replay;

import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.Fork;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Stamp;
import io.trivet.server.archive.Timeline;
import io.trivet.server.archive.TimelineId;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The only place that hides from readers the data that a copy of the cluster has archived. Not thread-safe.
 *
 * <ol>
 *   <li>A timeline with a {@link Fork} ends with its last common object.
 *   <li>The successor of a fork also has the objects of the old timeline that its cluster has claimed. If the successor
 *       has forked too, they end at that fork, like its own.
 *   <li>Of several timelines, one is read only if the operator names it, or if all others have forked from it. An idle cluster uploads
 *       nothing, and retention deletes a timeline's beginning. So any two timelines may overlap, whatever their objects show.
 * </ol>
 */
public final class ArchiveView {
    /** Lists an archive, and discards any state from an earlier listing. */
    public interface Lister {
        Catalog list(Predicate<ObjectName> shown) throws ArchiveException;
    }

    private final Catalog catalog;
    private final @Nullable TimelineId chosen;
    private final boolean ignoresFork;

    private ArchiveView(Catalog catalog, TimelineChoice choice) throws ArchiveException {
        String wanted = choice.timeline();
        this.catalog = catalog;
        this.chosen = wanted == null ? null : catalog.find(wanted);
        this.ignoresFork = choice.ignoresFork();
    }

    /** Lists once, and again if there are forks: their records come after the objects that they concern. */
    public static ArchiveView read(TimelineChoice choice, Lister lister) throws ArchiveException {
        ArchiveView view = new ArchiveView(lister.list(name -> true), choice);
        List<Fork> applied = List.of();
        while (!view.catalog.forks().equals(applied)) {
            applied = view.catalog.forks();
            view = new ArchiveView(lister.list(view::shows), choice);
        }
        return view;
    }

    private boolean shows(ObjectName name) {
        List<Fork> forks = inherited()
                .filter(fork -> fork.timeline().equals(name.timeline()))
                .toList();
        return (reaches(name.timeline(), name) || forks.stream().anyMatch(fork -> fork.claims(name)))
                && forks.stream().allMatch(fork -> reaches(fork.successor(), name));
    }

    /** Whether the readable part of a timeline reaches the index at which an object ends. */
    private boolean reaches(TimelineId timeline, ObjectName name) {
        return isReadWhole(timeline) || name.end().index() <= Fork.common(catalog.forks(), timeline);
    }

    private boolean isReadWhole(TimelineId timeline) {
        return ignoresFork && timeline.equals(chosen);
    }

    private Stream<Fork> inherited() {
        return catalog.forks().stream().filter(fork -> fork.successor().equals(chosen));
    }

    public Catalog catalog() {
        return catalog;
    }

    /** The chosen timeline and those that it succeeds, or all timelines if none is chosen. */
    List<Timeline> timelines() {
        return catalog.timelines().stream()
                .filter(timeline -> chosen == null
                        || timeline.id().equals(chosen)
                        || inherited().anyMatch(fork -> fork.timeline().equals(timeline.id())))
                .toList();
    }

    /** A timeline, and the chosen one if that succeeds it. */
    List<Timeline> from(Timeline timeline) {
        return chosen == null || chosen.equals(timeline.id())
                ? List.of(timeline)
                : List.of(timeline, catalog.timeline(chosen));
    }

    /** Whether the points after a timeline's fork are hidden. */
    boolean endsAtFork(Timeline timeline) {
        return !isReadWhole(timeline.id()) && !catalog.successors(timeline.id()).isEmpty();
    }

    /**
     * Whether the cluster may have written between the last entry before a fork and a time. An object's time does not
     * rule that out, as an idle copy may have uploaded it. A successor that begins with the same entry does rule it
     * out.
     */
    boolean mayLackWrites(Timeline timeline, Instant time) {
        Stamp last = Objects.requireNonNull(timeline.end()).stamp();
        return endsAtFork(timeline)
                && time.isAfter(Instant.ofEpochMilli(last.wallMillis()))
                && from(timeline).stream()
                        .skip(1)
                        .flatMap(successor -> successor.bases().stream())
                        .noneMatch(base -> base.end().stamp().equals(last));
    }

    /** Fails if there are several timelines, and none is chosen. */
    void requireOne() throws ArchiveException {
        if (chosen == null && timelines().size() > 1) {
            throw Catalog.choice(timelines().size() + " timelines could be meant", timelines());
        }
    }

    /**
     * The timelines to read, newest first. All belong to one cluster.
     *
     * @param candidates the timelines that contain what was requested, at least one
     * @param what completes "2 timelines"
     */
    List<Timeline> choose(List<Timeline> candidates, String what) throws ArchiveException {
        Timeline first = candidates.get(0);
        if (chosen != null) {
            return candidates.stream()
                    .sorted(Comparator.comparingInt(timeline -> -timeline.id().number()))
                    .toList();
        } else if (candidates.size() > 1) {
            throw Catalog.choice(candidates.size() + " timelines " + what, candidates);
        } else if (!catalog.whole().stream().allMatch(other -> isHistoryOf(first.id(), other.id()))) {
            throw Catalog.choice(
                    "that is only in " + first.id()
                            + ", which may be the timeline of a copy of the cluster; an idle original's timeline ends at its last write",
                    catalog.whole());
        }
        return candidates;
    }

    /** Whether the readable part of a timeline is also the history of the other. */
    private boolean isHistoryOf(TimelineId timeline, TimelineId other) {
        return timeline.equals(other) || catalog.successors(timeline).contains(other);
    }

    /** Whether the other timeline has an object from after the first base of this one. */
    private static boolean overlaps(Timeline timeline, Timeline other) {
        return Points.time(Objects.requireNonNull(other.end()))
                .isAfter(Points.time(timeline.bases().get(0).end()));
    }

    /**
     * Warns if the last writes of a timeline are read although a cluster has left it, or if it began while another was
     * still being archived.
     */
    void warn(Timeline timeline, ReplaySession session) {
        List<TimelineId> recorded =
                catalog.forks().stream().map(Fork::successor).toList();
        boolean isLeft = !catalog.successors(timeline.id()).isEmpty()
                || catalog.whole().stream()
                        .map(Timeline::id)
                        .anyMatch(other -> other.succeeds(timeline.id()) && !recorded.contains(other));
        if (isLeft && !endsAtFork(timeline)) {
            session.notes()
                    .accept(
                            "WARNING: a cluster has left the timeline " + timeline.id()
                                    + ", so its last writes may be rolled back, or those of a copy; compare it with the timeline in trivet status");
        }
        for (Timeline other : catalog.whole()) {
            if (timeline.id().succeeds(other.id()) && !recorded.contains(timeline.id()) && overlaps(timeline, other)) {
                session.notes()
                        .accept("WARNING: the timeline " + timeline.id() + " may be a copy's, as " + other.id()
                                + " was archived after its start; compare it with the timeline in trivet status");
            }
        }
    }

    /** The options that select a timeline, with a leading space. Empty if none is needed. */
    String option(Timeline timeline) {
        if (catalog.whole().size() == 1 && catalog.forks().isEmpty()) {
            return "";
        }
        return " --timeline " + Objects.requireNonNullElse(chosen, timeline.id())
                + (ignoresFork ? " --ignore-fork" : "");
    }

    /** Adds hints to an error on how to reach the points of earlier timelines, and those after each fork. */
    ArchiveException explained(ArchiveException refusal) {
        StringBuilder message = new StringBuilder(String.valueOf(refusal.getMessage()));
        List<Timeline> searched = timelines();
        if (catalog.timelines().stream()
                .anyMatch(other -> chosen != null && chosen.succeeds(other.id()) && !searched.contains(other))) {
            message.append("\nolder points may be in an earlier timeline; archive list shows them");
        }
        for (Timeline timeline : catalog.whole()) {
            TimelineId id = timeline.id();
            if (endsAtFork(timeline) && (chosen == null || id.equals(chosen))) {
                message.append("\n" + id + " has forked, so its later points may be those of a copy of the cluster;"
                        + " choose the timeline that trivet status or the archiver's log shows for yours:");
                catalog.successors(id).forEach(next -> message.append("\n  --timeline " + next));
                message.append("\nif it is none of these, or you want writes that were rolled back, use --timeline "
                        + id + " --ignore-fork, and check the data with archive changes");
            }
        }
        return new ArchiveException(refusal.exitCode(), message.toString(), refusal.getCause());
    }
}

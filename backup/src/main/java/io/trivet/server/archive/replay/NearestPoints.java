package io.trivet.server.archive.replay;

import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.Timeline;
import io.trivet.server.archive.Timeline.Range;
import io.trivet.server.failure.ExitCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The restorable points on both sides of one that is not restorable. */
final class NearestPoints {
    private record Candidate(Timeline timeline, Point point) {}

    private final ArchiveView view;
    private final Comparator<Candidate> order;
    private final List<Candidate> before = new ArrayList<>();
    private final List<Candidate> after = new ArrayList<>();

    NearestPoints(ArchiveView view, ExtractionGoal goal) {
        this.view = view;
        this.order = Comparator.comparingLong((Candidate candidate) -> goal.positionOf(candidate.point()))
                .thenComparing(candidate -> Points.time(candidate.point()));
    }

    /** Finds the nearest points to a goal that lies in no range of these timelines. */
    static NearestPoints outside(ArchiveView view, ExtractionGoal goal, List<Timeline> timelines) {
        NearestPoints nearest = new NearestPoints(view, goal);
        for (Timeline timeline : timelines) {
            for (Range range : timeline.ranges()) {
                if (goal.positionOf(range.start()) > goal.position()) {
                    nearest.after(timeline, range.start());
                } else {
                    nearest.before(timeline, Points.end(range));
                }
            }
        }
        return nearest;
    }

    void before(Timeline timeline, Point point) {
        before.add(new Candidate(timeline, point));
    }

    void after(Timeline timeline, Point point) {
        after.add(new Candidate(timeline, point));
    }

    /** Adds the points to a message, as options of {@code extract}. */
    ArchiveException refusal(String problem, @Nullable UnusableObjectException cause) {
        ExitCode code = cause == null ? ExitCode.BACKUP : cause.exitCode();
        if (code != ExitCode.BACKUP && before.isEmpty() && after.isEmpty()) {
            return new ArchiveException(code, problem, cause); // the right key or permission may fix it all
        }
        String points = before.isEmpty() && after.isEmpty()
                ? "\nno other point can be restored"
                : "\nthe nearest points that can be restored:"
                        + line("before:", before.stream().max(order))
                        + line("after: ", after.stream().min(order));
        return new ArchiveException(code, problem + points, cause);
    }

    private String line(String side, Optional<Candidate> nearest) {
        return "\n  " + side + " " + nearest.map(this::options).orElse("none");
    }

    /** The options that select a point. A revision is preferred, because a wrong clock cannot make it ambiguous. */
    private String options(Candidate candidate) {
        Point point = candidate.point();
        String time = Points.text(Points.time(point));
        String timeline = view.option(candidate.timeline());
        return point.isExact()
                ? "--revision " + point.revision() + timeline + " (" + time + ")"
                : "--at " + time + timeline;
    }
}

package io.trivet.server.monitor;

import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The last hour: the figures of all members at each round of the {@link Monitor}, and the changes of the leader. It takes about
 * 40 KB for each member. Not thread-safe.
 */
public final class FigureHistory {
    /** The time between two points. */
    public static final Duration INTERVAL = Duration.ofSeconds(10);

    static final Duration LENGTH = Duration.ofHours(1);
    private static final long MAX_POINTS = LENGTH.dividedBy(INTERVAL);
    private static final List<Figure> FIGURES = List.of(Figure.values());

    private final Deque<Point> points = new ArrayDeque<>();
    private final Deque<LeaderChange> leaders = new ArrayDeque<>();
    private long term;

    /** @param members by their id */
    public record Point(Instant time, Map<String, Figures> members) {}

    /** @param time when this node noticed it */
    public record LeaderChange(Instant time, String leader, long term) {}

    /** The figures of one member at one point. */
    public static final class Figures {
        private final boolean hasResponded;
        private final float[] values = new float[FIGURES.size()];

        private Figures(Observation now, MemberView member) {
            hasResponded = Observation.isReachable(member);
            for (int i = 0; i < values.length; i++) {
                values[i] = (float) FIGURES.get(i).of(now, member);
            }
        }

        public boolean hasResponded() {
            return hasResponded;
        }

        /** Returns NaN if the figure is missing. */
        public float get(Figure figure) {
            return values[FIGURES.indexOf(figure)];
        }
    }

    FigureHistory() {}

    void addPoint(Observation now) {
        Map<String, Figures> members = new HashMap<>();
        now.status().members().forEach(member -> members.put(member.member().id(), new Figures(now, member)));
        append(points, new Point(now.time(), Map.copyOf(members)), Point::time);
    }

    /** Notes the leader if its term is new. The first leader that this node sees is no change. */
    void noteLeader(Observation now) {
        ClusterStatus status = now.status();
        String leader = status.leader();
        if (leader != null && status.term() > term) {
            if (term > 0) {
                append(leaders, new LeaderChange(now.time(), leader, status.term()), LeaderChange::time);
            }
            term = status.term();
        }
    }

    /**
     * Appends an item and drops expired ones. Also drops later ones, so that times stay ordered after the clock was set
     * back.
     */
    private static <T> void append(Deque<T> all, T next, Function<T, Instant> time) {
        Instant now = time.apply(next);
        all.removeIf(old -> time.apply(old).isAfter(now) || time.apply(old).isBefore(now.minus(LENGTH)));
        if (all.size() == MAX_POINTS) {
            all.removeFirst();
        }
        all.add(next);
    }

    List<Point> pointsAfter(Instant time) {
        return points.stream().filter(point -> point.time().isAfter(time)).toList();
    }

    List<LeaderChange> leadersAfter(Instant time) {
        return leaders.stream().filter(change -> change.time().isAfter(time)).toList();
    }
}

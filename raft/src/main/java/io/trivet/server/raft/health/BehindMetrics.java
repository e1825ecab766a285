package io.trivet.server.raft.health;

import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.status.RaftContext;
import io.trivet.server.raft.status.TimeBehind;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Keeps a gauge of {@link TimeBehind} for this node, and on the leader for each member. Other gauges are removed and
 * not left at NaN, which means that the lag is unknown and raises an alert. Used by one thread at a time.
 */
final class BehindMetrics implements Runnable {
    private static final String NAME = "trivet.raft.behind.seconds";
    private static final String LABEL = "member";

    private final RaftContext context;
    private final Metrics metrics;
    private Set<String> shown = Set.of();

    BehindMetrics(RaftContext context, Metrics metrics) {
        this.context = context;
        this.metrics = metrics;
    }

    @Override
    public void run() {
        Set<String> wanted = new HashSet<>(Set.of(context.self()));
        if (context.leadership().isEstablished()) {
            context.members().current().members().forEach(member -> wanted.add(member.id()));
        }
        shown.stream().filter(id -> !wanted.contains(id)).forEach(id -> metrics.remove(NAME, LABEL, id));
        wanted.stream().filter(id -> !shown.contains(id)).forEach(this::add);
        shown = wanted;
    }

    private void add(String member) {
        metrics.gauge(
                NAME,
                "Seconds of acknowledged writes that a member may lack; NaN when that is unknown",
                context.behind(),
                behind -> seconds(behind, member),
                LABEL,
                member);
    }

    private static double seconds(TimeBehind behind, String member) {
        Duration known = behind.known().get(member);
        return known == null ? Double.NaN : known.toMillis() / 1000.0;
    }
}

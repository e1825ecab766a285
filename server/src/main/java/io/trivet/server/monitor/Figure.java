package io.trivet.server.monitor;

import io.trivet.server.metrics.Selector;
import io.trivet.server.monitor.Measure.Kind;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import java.time.Duration;
import java.util.List;

/**
 * The values that the {@link FigureHistory} records for each member at each point. The API has the same names in lower case.
 */
public enum Figure {
    REQUESTS_PER_SECOND(recent(Kind.FREQUENCY, Selectors.OF_CLIENTS)),
    READ_SECONDS(recent(Kind.PERCENTILE, Selectors.READS)),
    WRITE_SECONDS(recent(Kind.PERCENTILE, Selectors.WRITES)),
    SYNC_SECONDS(recent(Kind.PERCENTILE, Selectors.SYNCS)),
    SYNCS_PER_SECOND(recent(Kind.FREQUENCY, Selectors.SYNCS)),
    /** Only Linux reports the resident memory. */
    MEMORY_BYTES(Measure.gauge("process.resident.memory.bytes"), Measure.gauge("jvm.memory.committed")),
    FREE_BYTES(Measure.gauge("trivet.disk.free.bytes")),
    /** Taken from the cluster's status, so it is also known for an unreachable member. */
    BEHIND_SECONDS;

    @SuppressWarnings("ImmutableEnumChecker") // List.of
    private final List<Measure> measures;

    /** @param measures alternatives; the first one that a member reports is used */
    Figure(Measure... measures) {
        this.measures = List.of(measures);
    }

    private static Measure recent(Kind kind, Selector selector) {
        return new Measure(kind, selector, Duration.ZERO);
    }

    List<Measure> measures() {
        return measures;
    }

    /** Returns NaN if there is no figure, such as for a member that has not reported in this round. */
    double of(Observation now, MemberView member) {
        if (this == BEHIND_SECONDS) {
            return now.behindSeconds(member);
        }
        MemberMetrics metrics = now.metrics(member);
        if (metrics.last() == null || metrics.time() != now.nanoTime()) {
            return Double.NaN;
        }
        return measures.stream()
                .mapToDouble(measure -> measure.of(metrics, now.nanoTime()))
                .filter(Double::isFinite)
                .findFirst()
                .orElse(Double.NaN);
    }
}

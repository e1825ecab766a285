package io.trivet.server.raft.health;

import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.Repair;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.check.ReplicaCheck;
import io.trivet.server.raft.check.Scrubber;
import io.trivet.server.raft.peer.Integrity;
import org.jspecify.annotations.Nullable;

/** Metrics of the checks and repairs of a node's data. */
public final class RepairMetrics {
    private RepairMetrics() {}

    /** Registers the metrics that exist from the start, and so also while the node repairs itself. */
    public static void register(Metrics metrics, DataDirectory directory) {
        metrics.gauge(
                "trivet.data.damaged",
                "1 from when this node has found corruption until it is repaired",
                directory.corruptionNote(),
                note -> note.exists() ? 1 : 0);
    }

    public static void register(Metrics metrics, Scrubber scrubber, ReplicaCheck check, @Nullable Repair last) {
        metrics.gauge(
                "trivet.scrub.last.timestamp.seconds",
                "Unix time at which this node had last read all its files; 0 before that",
                scrubber,
                known -> known.finishedMillis() / 1000.0);
        metrics.gauge(
                "trivet.check.index",
                "The log index at which the replicas were last compared",
                check,
                known -> known.state().index());
        metrics.gauge(
                "trivet.check.differs",
                "1 while this replica differs from another, and no quorum has its digest",
                check,
                known -> known.state().verdict() == Integrity.Verdict.DIFFERENT ? 1 : 0);
        String kind = last == null ? "none" : last.corruption().kind().apiName();
        metrics.gauge(
                "trivet.repair.last.timestamp.seconds",
                "Unix time of this node's last repair; 0 without one",
                last == null ? 0 : last.repaired().toEpochMilli(),
                millis -> millis / 1000.0,
                "damage",
                kind);
        metrics.gauge(
                "trivet.repair.last.duration.seconds",
                "How long that took, from when the corruption was found",
                last == null ? 0 : last.duration().toMillis(),
                millis -> millis / 1000.0,
                "damage",
                kind);
    }
}

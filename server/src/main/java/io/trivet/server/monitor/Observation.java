package io.trivet.server.monitor;

import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;

/**
 * What this node knows of the cluster at one moment. Alerts and the history are derived from it.
 *
 * @param nanoTime the moment by {@link io.trivet.server.concurrent.Scheduler#nanoTime}
 * @param metrics has each member of the status
 */
record Observation(Instant time, long nanoTime, ClusterStatus status, Map<String, MemberMetrics> metrics) {

    MemberMetrics metrics(MemberView member) {
        return Objects.requireNonNull(metrics.get(member.member().id()));
    }

    static boolean isReachable(MemberView member) {
        return member.status().role() != Role.UNREACHABLE;
    }

    /** How many seconds a member is behind; NaN if unknown. */
    double behindSeconds(MemberView member) {
        Duration behind = status.behind(member);
        return behind == null ? Double.NaN : behind.toMillis() / 1000.0;
    }
}

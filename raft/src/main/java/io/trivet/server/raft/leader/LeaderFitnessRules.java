package io.trivet.server.raft.leader;

import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.storage.DiskHealth;
import java.time.Duration;
import java.util.Comparator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Which followers could take the leader's place now, without a cost to any client. */
public final class LeaderFitnessRules {
    /** A new leader accepts no write until it has applied all earlier ones. */
    private static final Duration MAX_BEHIND = Duration.ofMillis(500);

    private LeaderFitnessRules() {}

    /** Why a member should not lead, as a phrase to follow its name; empty if it is fit. */
    static String objection(ClusterStatus cluster, MemberView member) {
        MemberStatus status = member.status();
        MemberView leader = cluster.member(cluster.leader());
        Duration behind = cluster.behind(member);
        if (status.role() != Role.FOLLOWER || leader == null || status.term() != cluster.term()) {
            return "does not follow the leader";
        } else if (!status.fault().isEmpty() || status.isSuspect()) {
            return "has a hanging disk or corrupt data";
        } else if (!status.shortage().isEmpty()) {
            return "is out of space";
        } else if (DiskHealth.isSlow(status.syncTime(), leader.status().syncTime())) {
            return "has a slow disk";
        } else if (!status.canAcknowledge()
                || (member.lag() > 0 && (behind == null || behind.compareTo(MAX_BEHIND) > 0))) {
            return "has not caught up";
        }
        for (String id : status.candidacy().unreachable()) {
            MemberView other = cluster.member(id);
            if (other != null && other.status().role() != Role.UNREACHABLE) {
                return "does not reach " + id;
            }
        }
        return "";
    }

    /**
     * The best successor for a leader that has to step down: one that can acknowledge entries and has an intact disk,
     * then a fit one with the highest priority, then the one that has applied the most. Null if none has responded.
     */
    public static @Nullable MemberView successor(ClusterStatus cluster) {
        return successor(cluster, member -> true);
    }

    /** Like {@link #successor(ClusterStatus)}, but only among the eligible members. */
    public static @Nullable MemberView successor(ClusterStatus cluster, Predicate<MemberView> isEligible) {
        return cluster.members().stream()
                .filter(member -> member.status().role() == Role.FOLLOWER && isEligible.test(member))
                .max(Comparator.comparing((MemberView member) -> member.status().canAcknowledge())
                        .thenComparing(member -> member.status().fault().isEmpty())
                        .thenComparingInt(member -> objection(cluster, member).isEmpty() ? member.priority() : -1)
                        .thenComparingLong(member -> member.status().appliedIndex()))
                .orElse(null);
    }
}

package io.trivet.client.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/**
 * The main metrics of all members for up to an hour. A node keeps them in memory, so it has none from before its start.
 *
 * <pre>{@code
 * for (ClusterHistory.Member member : client.history().members()) {
 *     member.samples().forEach(sample -> System.out.println(member.id() + " " + sample.requestsPerSecond()));
 * }
 * }</pre>
 *
 * @param node the id of the node that responded; all times are by its clock
 * @param interval the time between two samples
 */
public record ClusterHistory(
        String node, Instant now, Duration interval, List<LeaderChange> leaders, List<Member> members) {
    /** Creates the record, with copies of the collections. */
    public ClusterHistory {
        Objects.requireNonNull(node, "node");
        Objects.requireNonNull(now, "now");
        Objects.requireNonNull(interval, "interval");
        leaders = List.copyOf(leaders);
        members = List.copyOf(members);
    }

    /** A new leader, with the time at which the node saw it. */
    public record LeaderChange(Instant time, String leader, long term) {
        /** Creates the record. Only components that are {@code @Nullable} may be null. */
        public LeaderChange {
            Objects.requireNonNull(time, "time");
            Objects.requireNonNull(leader, "leader");
        }
    }

    /**
     * A current member.
     *
     * @param samples oldest first; there are none for times when it was not a member
     */
    public record Member(String id, List<Sample> samples) {
        /** Creates the record, with copies of the collections. */
        public Member {
            Objects.requireNonNull(id, "id");
            samples = List.copyOf(samples);
        }
    }

    /**
     * A member's metrics for one interval. A missing value is NaN, such as the write latency of an interval without writes.
     *
     * @param answered whether the member was reachable
     * @param readSeconds the p99 latency of reads
     * @param writeSeconds the p99 latency of writes
     * @param syncSeconds the p99 latency of disk syncs
     * @param freeBytes its free disk space
     * @param behindSeconds its replication lag
     */
    public record Sample(
            Instant time,
            boolean answered,
            double requestsPerSecond,
            double readSeconds,
            double writeSeconds,
            double syncSeconds,
            double syncsPerSecond,
            double memoryBytes,
            double freeBytes,
            double behindSeconds) {
        /** Creates the record. Only components that are {@code @Nullable} may be null. */
        public Sample {
            Objects.requireNonNull(time, "time");
        }
    }
}

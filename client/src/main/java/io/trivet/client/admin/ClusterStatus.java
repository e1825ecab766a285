package io.trivet.client.admin;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as one node finds it.
 *
 * <pre>{@code
 * for (ClusterStatus.Member member : client.status().members()) {
 *     System.out.println(member.id() + " is " + member.role() + ", " + member.lag() + " entries behind");
 * }
 * }</pre>
 *
 * @param node that was asked
 * @param leader the id of its node, null when there is none
 * @param revision of the node that was asked
 * @param level what all members understand; 0 from a node of the first release, which does not say
 * @param takeover the last one, from which this cluster has come; null if there was none
 * @param alerts what is wrong, the worst first
 * @param archive null if no member knows of one
 */
public record ClusterStatus(
        URI node,
        String clusterId,
        @Nullable String leader,
        long term,
        long revision,
        int level,
        List<Member> members,
        @Nullable Takeover takeover,
        List<Alert> alerts,
        @Nullable Archive archive) {

    /** A cluster without an archiver. */
    public ClusterStatus(
            URI node,
            String clusterId,
            @Nullable String leader,
            long term,
            long revision,
            int level,
            List<Member> members,
            @Nullable Takeover takeover,
            List<Alert> alerts) {
        this(node, clusterId, leader, term, revision, level, members, takeover, alerts, null);
    }

    /** A cluster without alerts. */
    public ClusterStatus(
            URI node,
            String clusterId,
            @Nullable String leader,
            long term,
            long revision,
            int level,
            List<Member> members,
            @Nullable Takeover takeover) {
        this(node, clusterId, leader, term, revision, level, members, takeover, List.of());
    }

    /** A cluster that has not come from a takeover. */
    public ClusterStatus(
            URI node,
            String clusterId,
            @Nullable String leader,
            long term,
            long revision,
            int level,
            List<Member> members) {
        this(node, clusterId, leader, term, revision, level, members, null);
    }

    /**
     * What archivers have reported.
     *
     * @param complete every write that was acknowledged until then can be restored; null if no archiver vouches for the archive
     * @param age the time since it was last complete, or else since the first report
     */
    public record Archive(@Nullable Instant complete, Duration age) {}

    /**
     * Something that is wrong now.
     *
     * @param name of its rule in {@code conf/alerts.yaml}
     * @param severity {@code critical} or {@code warning}
     * @param firing whether it has lasted as long as its rule demands
     * @param since when the node first saw the condition
     * @param member the id of the member that it concerns; null for the whole cluster
     * @param title the heading of its section
     * @param section the anchor in {@code docs/troubleshooting.md} that says what to do
     */
    public record Alert(
            String name,
            String severity,
            boolean firing,
            Instant since,
            @Nullable String member,
            String title,
            String summary,
            String section) {}

    /**
     * A node. Of one that is unreachable the numbers are 0, and the version is empty.
     *
     * @param raft its address for the others
     * @param http its address for clients
     * @param role {@code leader}, {@code follower}, {@code learner}, {@code observer} or {@code unreachable}
     * @param lag how many entries of the log it has not applied yet
     * @param level what it understands; 0 if that is not known
     * @param shortage why it has no space for more data; empty when it has
     * @param observer whether it never votes
     * @param loadedBytes how much of its data has arrived, while the leader sends it
     * @param totalBytes how much data the leader sends it; 0 if it sends none
     * @param behind the age of the oldest acknowledged write that it may lack, also while it is unreachable; null if that is unknown
     * @param fault that its disk hangs, or its data is damaged; empty otherwise
     * @param votes whether it is a voter, even while it is unreachable
     * @param leaderPriority its {@code raft.leader_priority}; null if it is unreachable, or the asked node is older than 0.7.0
     * @param leadsBecause why this leader does not hand over to a voter with a higher priority; empty otherwise
     */
    public record Member(
            String id,
            String raft,
            String http,
            String role,
            long appliedIndex,
            long committedIndex,
            long lag,
            String version,
            int level,
            String shortage,
            boolean observer,
            long loadedBytes,
            long totalBytes,
            @Nullable Duration behind,
            String fault,
            Integrity integrity,
            boolean votes,
            @Nullable Integer leaderPriority,
            String leadsBecause) {

        /** One whose priority is unknown. */
        public Member(
                String id,
                String raft,
                String http,
                String role,
                long appliedIndex,
                long committedIndex,
                long lag,
                String version,
                int level,
                String shortage,
                boolean observer,
                long loadedBytes,
                long totalBytes,
                @Nullable Duration behind,
                String fault,
                Integrity integrity,
                boolean votes) {
            this(
                    id,
                    raft,
                    http,
                    role,
                    appliedIndex,
                    committedIndex,
                    lag,
                    version,
                    level,
                    shortage,
                    observer,
                    loadedBytes,
                    totalBytes,
                    behind,
                    fault,
                    integrity,
                    votes,
                    null,
                    "");
        }

        /** One without a fault. */
        public Member(
                String id,
                String raft,
                String http,
                String role,
                long appliedIndex,
                long committedIndex,
                long lag,
                String version,
                int level,
                String shortage,
                boolean observer,
                long loadedBytes,
                long totalBytes,
                @Nullable Duration behind) {
            this(
                    id,
                    raft,
                    http,
                    role,
                    appliedIndex,
                    committedIndex,
                    lag,
                    version,
                    level,
                    shortage,
                    observer,
                    loadedBytes,
                    totalBytes,
                    behind,
                    "",
                    Integrity.UNKNOWN,
                    !observer && !role.equals("learner"));
        }

        /** One of which it is unknown how far it is behind in time. */
        public Member(
                String id,
                String raft,
                String http,
                String role,
                long appliedIndex,
                long committedIndex,
                long lag,
                String version,
                int level,
                String shortage,
                boolean observer,
                long loadedBytes,
                long totalBytes) {
            this(
                    id,
                    raft,
                    http,
                    role,
                    appliedIndex,
                    committedIndex,
                    lag,
                    version,
                    level,
                    shortage,
                    observer,
                    loadedBytes,
                    totalBytes,
                    null);
        }

        /** One to which the leader sends no data. */
        public Member(
                String id,
                String raft,
                String http,
                String role,
                long appliedIndex,
                long committedIndex,
                long lag,
                String version,
                int level,
                String shortage,
                boolean observer) {
            this(id, raft, http, role, appliedIndex, committedIndex, lag, version, level, shortage, observer, 0, 0);
        }

        /** One that votes. */
        public Member(
                String id,
                String raft,
                String http,
                String role,
                long appliedIndex,
                long committedIndex,
                long lag,
                String version,
                int level,
                String shortage) {
            this(id, raft, http, role, appliedIndex, committedIndex, lag, version, level, shortage, false);
        }
    }
}

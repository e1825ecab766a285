package io.trivet.client.admin;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The status of the cluster, as one node sees it.
 *
 * <pre>{@code
 * for (ClusterStatus.Member member : client.status().members()) {
 *     System.out.println(member.id() + " is " + member.role() + ", " + member.lag() + " entries behind");
 * }
 * }</pre>
 *
 * @param node the URL of the responding node
 * @param leader the leader's ID; null if there is no leader
 * @param revision the revision of the responding node
 * @param level the feature level that all members support
 * @param takeover the takeover that created this cluster; null if there was none
 * @param alerts the current problems, the most severe first
 * @param archive the archive's status; null if no member knows of an archive
 * @param auth which members require tokens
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
        @Nullable Archive archive,
        AuthStatus auth) {
    /** Creates the record, with copies of the collections. */
    public ClusterStatus {
        Objects.requireNonNull(node, "node");
        Objects.requireNonNull(clusterId, "clusterId");
        Objects.requireNonNull(auth, "auth");
        members = List.copyOf(members);
        alerts = List.copyOf(alerts);
    }

    /**
     * The status that archivers have reported.
     *
     * @param complete every write that was acknowledged until then can be restored; null if no archiver guarantees that
     * @param age the time since it was last complete, or else since the first report
     * @param timeline the timeline that an archiver has last reported to the responding node; null if none has
     */
    public record Archive(
            @Nullable Instant complete,
            Duration age,
            @Nullable String timeline) {
        /** Creates the record. Only components that are {@code @Nullable} may be null. */
        public Archive {
            Objects.requireNonNull(age, "age");
        }
    }

    /**
     * A current problem.
     *
     * @param name the name of its rule in {@code conf/alerts.yaml}
     * @param severity {@code critical} or {@code warning}
     * @param firing whether it has lasted as long as its rule demands
     * @param since when the node first saw the condition
     * @param member the id of the member that it concerns; null for the whole cluster
     * @param title the heading of its section in {@code docs/troubleshooting.md}
     * @param section the anchor of that section, which says what to do
     */
    public record Alert(
            String name,
            String severity,
            boolean firing,
            Instant since,
            @Nullable String member,
            String title,
            String summary,
            String section) {
        /** Creates the record. Only components that are {@code @Nullable} may be null. */
        public Alert {
            Objects.requireNonNull(name, "name");
            Objects.requireNonNull(severity, "severity");
            Objects.requireNonNull(since, "since");
            Objects.requireNonNull(title, "title");
            Objects.requireNonNull(summary, "summary");
            Objects.requireNonNull(section, "section");
        }
    }

    /**
     * A member. If it is unreachable, its numbers are 0 and its version is empty.
     *
     * @param raft its address for the other members
     * @param http its address for clients
     * @param role {@code leader}, {@code follower}, {@code learner}, {@code observer} or {@code unreachable}
     * @param lag the number of log entries that it has not applied yet
     * @param level the feature level that it supports; 0 if that is unknown
     * @param shortage why it lacks space for more data; empty if it has space
     * @param observer whether it never votes
     * @param loadedBytes the received bytes of the snapshot that the leader is sending it
     * @param totalBytes the size of that snapshot; 0 if there is none
     * @param behind the age of the oldest acknowledged write that it may lack, also while it is unreachable; null if that is unknown
     * @param fault a description of its hung disk or corrupt data; empty otherwise
     * @param votes whether it is a voter, even while it is unreachable
     * @param leaderPriority its {@code raft.leader_priority}; null if it is unreachable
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
        /** Creates the record. Only components that are {@code @Nullable} may be null. */
        public Member {
            Objects.requireNonNull(id, "id");
            Objects.requireNonNull(raft, "raft");
            Objects.requireNonNull(http, "http");
            Objects.requireNonNull(role, "role");
            Objects.requireNonNull(version, "version");
            Objects.requireNonNull(shortage, "shortage");
            Objects.requireNonNull(fault, "fault");
            Objects.requireNonNull(integrity, "integrity");
            Objects.requireNonNull(leadsBecause, "leadsBecause");
        }
    }
}

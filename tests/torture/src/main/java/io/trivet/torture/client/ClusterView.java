package io.trivet.torture.client;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The cluster as one node sees it: the response of {@code GET /v1/cluster}. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record ClusterView(
        @JsonProperty("cluster_id") String clusterId,
        @JsonProperty("leader") @Nullable String leader,
        @JsonProperty("term") long term,
        @JsonProperty("revision") long revision,
        @JsonProperty("level") int level,
        @JsonProperty("members") List<Member> members,
        @JsonProperty("takeover") @Nullable Takeover takeover) {

    /** Whether this response comes from the given node, and says that the node is the leader. */
    public boolean isLedBy(String node) {
        return node.equals(leader)
                && members.stream()
                        .anyMatch(member ->
                                member.id().equals(node) && member.role().equals("leader"));
    }

    /**
     * The takeover that created this cluster.
     *
     * @param revision the old and the new cluster have the same history up to this revision
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Takeover(
            @JsonProperty("id") String id,
            @JsonProperty("revision") long revision) {}

    /** One member; the numbers are 0 when the member is unreachable. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Member(
            @JsonProperty("id") String id,
            @JsonProperty("role") String role,
            @JsonProperty("applied_index") long appliedIndex,
            @JsonProperty("committed_index") long committedIndex,
            @JsonProperty("level") int level,
            @JsonProperty("shortage") @Nullable String shortage) {}
}

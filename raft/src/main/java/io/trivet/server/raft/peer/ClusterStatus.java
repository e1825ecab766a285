package io.trivet.server.raft.peer;

import io.trivet.server.config.NodeConfig.Member;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of the cluster, as one node knows it after it has asked every member.
 *
 * @param leader the node id of the leader, null when the members that responded know none
 * @param term the latest term seen by any member that responded
 * @param revision the revision of the asked node's own store
 * @param level the cluster's level, the highest that any member knows of
 * @param members all members, with their status
 */
public record ClusterStatus(@Nullable String leader, long term, long revision, int level, List<MemberView> members) {

    /** A member's lag in time, as the leader reports it, or else the member itself; null if neither does. */
    public @Nullable Duration behind(MemberView view) {
        String id = view.member().id();
        Duration own = view.status().behind().get(id);
        MemberView leading = member(leader);
        return leading == null ? own : leading.status().behind().getOrDefault(id, own);
    }

    /** The ids of the members that have reported this. */
    public List<String> membersWith(RootToken rootToken) {
        return members.stream()
                .filter(view -> view.status().rootToken() == rootToken)
                .map(view -> view.member().id())
                .toList();
    }

    /** Whether every member, voter or not, has responded that it has a root token. */
    public boolean allHaveRootTokens() {
        return membersWith(RootToken.PRESENT).size() == members.size();
    }

    /** The member with an id, or null if there is none. */
    public @Nullable MemberView member(@Nullable String id) {
        return members.stream()
                .filter(view -> view.member().id().equals(id))
                .findFirst()
                .orElse(null);
    }

    /**
     * The status of one member.
     *
     * @param member its id and addresses
     * @param status what it reported
     * @param observer whether it never votes
     * @param lag how many committed log entries it has yet to apply, measured against the highest committed index seen
     */
    public record MemberView(Member member, boolean observer, MemberStatus status, long lag) {
        public int priority() {
            return status.candidacy().priority();
        }
    }
}

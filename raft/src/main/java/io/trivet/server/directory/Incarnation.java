package io.trivet.server.directory;

import io.trivet.statemachine.command.Member;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A cluster incarnation. It is created once, by all members of the first configuration together, or by a takeover.
 * Nodes of different incarnations never exchange a Raft message, even if the cluster id and the addresses are the same.
 *
 * @param id random, part of the Raft group's name
 * @param members the members that formed it, each with its instance
 * @param takeover null for a cluster whose log began with this incarnation
 * @param firstRevision the revision that its members were raised to by their {@link AgeBump}; 0 without one
 */
public record Incarnation(
        String id, List<Member> members, @Nullable Takeover takeover, long firstRevision) {
    public Incarnation {
        members = List.copyOf(members);
    }

    /** Whether a data directory was one of those that formed the cluster. */
    public boolean hasFounder(String instance) {
        return members.stream().anyMatch(member -> member.instance().equals(instance));
    }

    /** Whether this incarnation comes from a takeover in which the given member had the newest log. */
    public boolean hasSource(String nodeId) {
        return takeover != null && takeover.source().equals(nodeId);
    }

    /**
     * Whether this incarnation replaces that of a member. It does if it has taken over from that one, directly or
     * through others. It also does if it has left the member out, without knowing of the member's own takeover.
     *
     * @param instance the instance of the member's data directory
     */
    public boolean succeeds(Incarnation other, String instance) {
        return takeover != null
                && !id.equals(other.id())
                && (takeover.predecessors().contains(other.id())
                        || takeover.removed().contains(instance));
    }

    /**
     * The term of this incarnation's first entry. Entries of lower terms belong to its predecessors, and so do the
     * members that they name.
     */
    public long firstTerm() {
        return takeover == null ? 0 : takeover.term() - 1;
    }

    /**
     * The Raft group's name. Each pair of cluster id and incarnation has its own, and JRaft refuses messages of other
     * groups. So members of two clusters, or of one cluster before and after a restore, never mix, even at the same
     * addresses.
     */
    public String groupId(String clusterId) {
        StringBuilder name = new StringBuilder("trivet-").append(id).append('-');
        for (int i = 0; i < clusterId.length(); i++) {
            char c = clusterId.charAt(i);
            boolean plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-';
            name.append(plain ? String.valueOf(c) : String.format(Locale.ROOT, "_%02X", (int) c));
        }
        return name.toString();
    }

    /** The ids of the members, for people. */
    public String names() {
        return members.stream().map(Member::id).collect(Collectors.joining(", "));
    }
}

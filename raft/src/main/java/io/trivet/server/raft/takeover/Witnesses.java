package io.trivet.server.raft.takeover;

import io.trivet.server.folder.Incarnation;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a claimed takeover counts for this node, which then leaves its cluster for good. Only members have a say in that. A node
 * that the cluster has removed may take over by itself, as in a drill; and at the address of a member that was just added, any node may
 * run.
 *
 * @param own the cluster incarnation of this node
 * @param instance identifies its data directory
 * @param known the members as its log has them
 */
record Witnesses(Incarnation own, String instance, Membership known) {

    /** The incarnation that has taken over, according to some members' responses; null if no claim counts. */
    @Nullable Incarnation successor(Map<Member, Presence> responses) {
        Set<String> removed = new HashSet<>(known.removed());
        responses.values().stream()
                .filter(presence -> presence.identity().isOf(own)) // this node may have missed a removal
                .forEach(presence -> removed.addAll(presence.removed()));
        for (Map.Entry<Member, Presence> response : responses.entrySet()) {
            Incarnation claimed = response.getValue().successorOf(own, instance);
            if (claimed != null
                    && hasJoined(response.getKey())
                    && !removed.contains(response.getValue().identity().instance())
                    && !claimed.members().stream().map(Member::instance).allMatch(removed::contains)) {
                return claimed;
            }
        }
        return null;
    }

    /**
     * Whether a member has joined. A new node assumes so, as it has only its configuration, which names no instances.
     */
    private boolean hasJoined(Member member) {
        return !member.instance().isEmpty() || known.index() == 0;
    }
}

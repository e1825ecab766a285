package io.trivet.server.raft.takeover;

import io.trivet.server.folder.Formation;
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
 * @param own the formation of this node
 * @param instance its data folder
 * @param known the members as its log has them
 */
record Witnesses(Formation own, String instance, Membership known) {

    /** The formation that has taken over, by what some members have answered; null when none counts. */
    @Nullable Formation successor(Map<Member, Presence> answers) {
        Set<String> removed = new HashSet<>(known.removed());
        answers.values().stream()
                .filter(presence -> presence.identity().isOf(own)) // this node may have missed a removal
                .forEach(presence -> removed.addAll(presence.removed()));
        for (Map.Entry<Member, Presence> answer : answers.entrySet()) {
            Formation claimed = answer.getValue().successorOf(own, instance);
            if (claimed != null
                    && hasJoined(answer.getKey())
                    && !removed.contains(answer.getValue().identity().instance())
                    && !claimed.members().stream().map(Member::instance).allMatch(removed::contains)) {
                return claimed;
            }
        }
        return null;
    }

    /** A new node has only its configuration, which names no instances. */
    private boolean hasJoined(Member member) {
        return !member.instance().isEmpty() || known.index() == 0;
    }
}

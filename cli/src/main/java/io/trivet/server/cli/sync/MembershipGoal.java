package io.trivet.server.cli.sync;

import io.trivet.server.config.NodeConfig.Member;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The desired membership of a cluster.
 *
 * @param voters the members in the configuration
 * @param previous the members in the configuration that it replaces; empty if that is unknown
 */
record MembershipGoal(String clusterId, List<Member> voters, List<Member> previous, Scope scope) {

    /** Which kinds of changes are allowed. */
    enum Scope {
        /** Every change. */
        ALL,
        /** Members are only added as observers and demoted, so that their nodes can then start and stop. */
        PREPARATION,
        /** No member is added or removed; only the set of voters changes. */
        VOTES
    }

    boolean isPreparation() {
        return scope == Scope.PREPARATION;
    }

    Optional<Member> voter(String id) {
        return voters.stream().filter(voter -> voter.id().equals(id)).findAny();
    }

    /**
     * Whether both configurations list the same members. A preparation changes no HTTP addresses, so it ignores them.
     */
    boolean isUnchanged() {
        return isPreparation()
                ? identities(voters).equals(identities(previous))
                : Set.copyOf(voters).equals(Set.copyOf(previous));
    }

    private static Set<String> identities(List<Member> members) {
        return members.stream().map(member -> member.id() + "=" + member.raft()).collect(Collectors.toSet());
    }

    /**
     * Whether an unlisted observer is to be removed. The cluster does not record whether it became an observer through
     * a preparation or through an operator, whose observers need not be in any configuration. So it stays, unless the
     * previous configuration has it or it is a surplus pod.
     */
    boolean drops(String id, String raft) {
        return identities(previous).contains(id + "=" + raft) || isPod(id, raft);
    }

    /**
     * Whether a member is a pod of the voters' StatefulSet. Its pods are {@code NAME-N} at {@code NAME-N.SERVICE}, and
     * the last to be removed is {@code NAME-0}.
     */
    private boolean isPod(String id, String raft) {
        String first = id.replaceFirst("-[0-9]+$", "-0");
        return raft.startsWith(id + ".")
                && identities(voters).contains(first + "=" + first + raft.substring(id.length()));
    }
}

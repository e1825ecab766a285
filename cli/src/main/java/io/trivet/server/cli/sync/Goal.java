package io.trivet.server.cli.sync;

import io.trivet.server.config.NodeConfig.Member;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a cluster is to become.
 *
 * @param voters the members in the configuration
 * @param previous the members in the configuration that it replaces; empty if that is unknown
 */
record Goal(String clusterId, List<Member> voters, List<Member> previous, Scope scope) {

    /** Which changes may lead there. */
    enum Scope {
        /** Every change. */
        ALL,
        /** Members are only added as observers and demoted, so that their nodes can then start and stop. */
        PREPARATION,
        /** All members stay, and only their votes move. */
        VOTES
    }

    boolean isPreparation() {
        return scope == Scope.PREPARATION;
    }

    Optional<Member> voter(String id) {
        return voters.stream().filter(voter -> voter.id().equals(id)).findAny();
    }

    /** Whether both configurations list the same members. A preparation changes no address for clients, so it ignores these. */
    boolean isUnchanged() {
        return isPreparation()
                ? identities(voters).equals(identities(previous))
                : Set.copyOf(voters).equals(Set.copyOf(previous));
    }

    private static Set<String> identities(List<Member> members) {
        return members.stream().map(member -> member.id() + "=" + member.raft()).collect(Collectors.toSet());
    }

    /**
     * Whether an unlisted observer is to be removed. The cluster does not record whether a preparation has made it one, or an operator,
     * whose observers no configuration has to list. So it stays, unless the previous configuration has it or it is a surplus pod.
     */
    boolean drops(String id, String raft) {
        return identities(previous).contains(id + "=" + raft) || isPod(id, raft);
    }

    /** The pods of a StatefulSet are {@code NAME-N} at {@code NAME-N.SERVICE}, and the last to go is {@code NAME-0}. */
    private boolean isPod(String id, String raft) {
        String first = id.replaceFirst("-[0-9]+$", "-0");
        return raft.startsWith(id + ".")
                && identities(voters).contains(first + "=" + first + raft.substring(id.length()));
    }
}

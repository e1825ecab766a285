package io.trivet.server.cli.sync;

import io.trivet.server.config.MemberList;
import io.trivet.server.config.NodeConfig.Member;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The desired membership of a cluster.
 *
 * @param wanted what the configuration lists
 * @param previous what the configuration that it replaces lists; nothing if that is unknown
 * @param promotes whether a listed voter that is an observer already gets a vote. The cluster does not record whether an operator has made
 *     it one, or an unfinished sync
 */
record MembershipGoal(String clusterId, MemberList wanted, MemberList previous, Scope scope, boolean promotes) {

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

    Optional<Member> member(String id) {
        return wanted.members().stream()
                .filter(member -> member.id().equals(id))
                .findAny();
    }

    boolean isVoter(String id) {
        return member(id).isPresent() && !isObserver(id);
    }

    boolean isObserver(String id) {
        return wanted.observers().contains(id);
    }

    /**
     * Whether both configurations list the same members in the same roles. A preparation changes no HTTP addresses, so it ignores them.
     */
    boolean isUnchanged() {
        return wanted.observers().equals(previous.observers())
                && (isPreparation()
                        ? identities(wanted).equals(identities(previous))
                        : Set.copyOf(wanted.members()).equals(Set.copyOf(previous.members())));
    }

    private static Set<String> identities(MemberList list) {
        return list.members().stream()
                .map(member -> member.id() + "=" + member.raft())
                .collect(Collectors.toSet());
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
                && identities(wanted).contains(first + "=" + first + raft.substring(id.length()));
    }
}

package io.trivet.server.raft.peer;

import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.statemachine.command.Membership;

/**
 * What a node reports about itself and its cluster, before two nodes exchange any Raft message.
 *
 * @param identity the identity of its data directory
 * @param membership the members; for a node that is not part of a cluster yet, those that are to form it
 * @param level the level of that cluster
 * @param confirmed whether a quorum has confirmed the membership, and only its members vote; otherwise it may be outdated
 * @param term the term of the last entry that it has applied, read after the membership
 * @param leader the id of the member that it follows, or its own; empty for none
 * @param requiresTokens whether it requires tokens by its own configuration only, which other nodes do not follow
 * @param hasFormingOrder whether {@code trivet init} has just ordered it to form a cluster
 */
public record Introduction(
        NodeIdentity identity,
        Membership membership,
        int level,
        boolean confirmed,
        long term,
        String leader,
        boolean requiresTokens,
        boolean hasFormingOrder) {

    public boolean isMember() {
        return identity.state() == NodeIdentity.State.MEMBER;
    }

    public boolean hasRemoved(String instance) {
        return membership.removed().contains(instance);
    }

    /** Whether a quorum of a cluster incarnation has confirmed that it removed an instance. */
    public boolean confirmsRemoval(Incarnation of, String instance) {
        return confirmed && identity.isOf(of) && hasRemoved(instance);
    }
}

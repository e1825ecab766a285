package io.trivet.server.raft.belonging;

import io.trivet.server.directory.Incarnation;
import io.trivet.statemachine.command.Membership;

/** What {@link BelongingRules} concludes for this node. */
public sealed interface BelongingVerdict {
    /** The node keeps taking part: it is a member, or a quorum may still need it. */
    record Stays() implements BelongingVerdict {}

    /**
     * The node was removed, and no quorum will ever need it.
     *
     * @param remaining the members, as a quorum has confirmed them
     */
    record Removed(Membership remaining) implements BelongingVerdict {}

    /** Members have taken over, with this node or without it. */
    record TakenOver(Incarnation successor) implements BelongingVerdict {}
}

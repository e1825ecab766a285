package io.trivet.server.raft.belonging;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.Introduction;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import org.jspecify.annotations.Nullable;

/**
 * One node's response to a {@link BelongingPoll}.
 *
 * @param introduction null unless the node was asked to confirm a removal, and has responded to that too
 */
public record BelongingReport(
        Peer from, PresenceReport presence, @Nullable Introduction introduction) {
    /**
     * A node to ask.
     *
     * @param hasJoined whether it is known as a member. Any node may run at the address of one that was only added
     */
    public record Peer(Address address, boolean hasJoined) {
        /** @param known without a list from the log, a node has only its configuration, which names no instances */
        public static Peer of(Member member, Membership known) {
            return new Peer(Members.raft(member), !member.instance().isEmpty() || known.index() == 0);
        }
    }
}

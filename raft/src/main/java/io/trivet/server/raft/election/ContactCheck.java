package io.trivet.server.raft.election;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.membership.RaftContext;
import io.trivet.server.raft.node.Voter;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.Role;
import io.trivet.statemachine.command.Member;
import java.util.List;

/** Finds out this node's {@link Contact}. Used by one thread. */
final class ContactCheck {
    private final RaftContext context;
    private final Voter voter;

    /** What this node had applied at the last check. */
    private long applied = -1;

    ContactCheck(RaftContext context, Voter voter) {
        this.context = context;
        this.voter = voter;
    }

    /** Blocks for up to a second for each other voter. */
    Contact check() {
        Address leader = voter.leader();
        if (leader == null) {
            return mayHaveMajority() ? Contact.CUT_OFF : Contact.NO_MAJORITY;
        }
        long before = applied;
        applied = context.raftState().appliedIndex();
        return leader.equals(voter.self()) || follows(context.ask().join(), before, applied)
                ? Contact.LEADER
                : Contact.CUT_OFF;
    }

    /**
     * To hear the leader is not enough: this node's own messages may be lost, or it may apply nothing, because its disk hangs or it
     * waits for a snapshot.
     *
     * @param before what it had applied at the last check
     */
    static boolean follows(ClusterStatus status, long before, long applied) {
        return status.members().stream()
                .map(ClusterStatus.MemberView::status)
                .anyMatch(member ->
                        member.role() == Role.LEADER && (applied > before || applied >= member.appliedIndex()));
    }

    private boolean mayHaveMajority() {
        String self = context.self();
        Member own = context.members().current().member(self);
        List<Address> others = context.members().otherVoters(self);
        int all = others.size() + (own == null || own.observer() ? 0 : 1);
        long running =
                others.stream().filter(other -> !ProcessCheck.hasEnded(other)).count();
        return running > all / 2;
    }
}

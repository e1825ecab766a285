package io.trivet.server.raft.membership;

import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;

/** The members and their status, for {@link VoterReconciler}. Implemented by {@code ClusterProbe}, and faked in tests. */
public interface MemberSource {
    /** The members in the log or, while it has none, those that formed the cluster. */
    Membership current();

    /** A member's status, or {@link MemberStatus#UNREACHABLE}; blocks for half a second at most. */
    MemberStatus statusOf(Member member);
}

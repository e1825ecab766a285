package io.trivet.server.raft.peer;

/** The cluster refuses to change its members, and nothing was changed. */
public final class MembershipException extends RuntimeException {

    /** Why the change is refused. */
    public enum Reason {
        /** There is already a member with that id. */
        MEMBER_EXISTS,
        /** Another member has that address. */
        ADDRESS_TAKEN,
        /** The cluster has the maximum number of members. */
        TOO_MANY_MEMBERS,
        /** The node's build does not understand the cluster's log. */
        NODE_TOO_OLD,
        /** There is no member with that id. */
        UNKNOWN_MEMBER,
        /** Another change has not finished. */
        CHANGE_UNDER_WAY,
        /** Too few of the members that would be left answer, so the cluster could lose its quorum. */
        QUORUM_AT_RISK
    }

    private final Reason reason;

    public MembershipException(Reason reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}

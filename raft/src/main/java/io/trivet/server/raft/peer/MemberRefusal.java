package io.trivet.server.raft.peer;

import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import java.util.Locale;

/** Why the cluster refuses to change its members. Members send each other these names, and clients get them as codes. */
public enum MemberRefusal {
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
    /** Too few of the remaining members respond, so the cluster could lose its quorum. */
    QUORUM_AT_RISK,
    /**
     * The client's token has expired, or was revoked or changed, or the client has none and needs one. Sent from level
     * 10 on.
     */
    TOKEN_CHANGED;

    /** The failure for a refused change, which has had no effect. */
    public FailureException because(String detail) {
        String code = name().toLowerCase(Locale.ROOT);
        return new FailureException(
                switch (this) {
                    case UNKNOWN_MEMBER -> new Failure.Missing(code, detail);
                    case TOKEN_CHANGED -> new Failure.Unauthenticated(detail);
                    default -> new Failure.Conflict(code, detail);
                });
    }
}

package io.trivet.server.raft.peer;

/**
 * A request from one node to another, apart from JRaft's own messages. The receiver never forwards it: that is the hop
 * limit.
 *
 * @param kind what is asked for
 * @param group the sender's cluster id if {@link Kind#isBeforeAdmission}, otherwise its Raft group; a node of another
 *     one refuses
 * @param timeoutMillis how long the sender will wait from now on, at least 1
 * @param body the content, which depends on the kind
 */
public record PeerRequest(Kind kind, String group, long timeoutMillis, byte[] body) {

    public enum Kind {
        /** Propose the commands in the body; only for the leader. */
        PROPOSE,
        /**
         * Return the index that a follower must reach to serve a read. The body is the follower's {@link TermConfirmation};
         * only for the leader.
         */
        READ_INDEX,
        /** Return your term, as a {@link TermConfirmation}. */
        CONFIRM,
        /** Return your status. */
        STATUS,
        /** Transfer the leadership to the member named in the body; only for the leader. */
        TRANSFER,
        /** Introduce yourself, and list the members. With a body, see {@link MemberHandshake}. */
        INTRODUCE,
        /** Accept the sender, whose identity is in the body, as the member with its id; only for the leader. */
        JOIN,
        /** Add the member in the body; only for the leader. */
        ADD_MEMBER,
        /** Remove the member named in the body; only for the leader. */
        REMOVE_MEMBER,
        /** Make the member named in the body a voter; only for the leader. */
        PROMOTE_MEMBER,
        /** Make the member named in the body an observer; only for the leader. */
        DEMOTE_MEMBER,
        /** Set the client address of the member in the body; only for the leader. */
        UPDATE_MEMBER,
        /**
         * Carry out the {@link AdminRequest} in the body, if its token is valid; only for the leader. It wraps {@link #TRANSFER} and
         * the changes of members, which are not sent by themselves.
         */
        ADMINISTER,
        /** Return the identity of your data directory, and whether you have a leader. */
        PRESENCE,
        /** Report where your log ends. */
        REPORT_LOG,
        /**
         * Continue in the cluster incarnation in the body, unless you have followed another one; return your presence.
         */
        TAKE_OVER,
        /** Return your metrics and your load, for the sender's monitor. */
        METRICS,
        /** Accept the acknowledged positions in the body, and return yours. */
        MARKS,
        /** Report what you have for the repair of the instance in the body. */
        REPORT_FOR_REPAIR,
        /** Return records of your log, from the index in the body on. */
        READ_LOG,
        /** Let the sender copy your newest snapshot, and return its URI. */
        OFFER_SNAPSHOT;

        /** Whether this request is also sent between nodes that are not in the same cluster incarnation. */
        public boolean isBeforeAdmission() {
            return this == INTRODUCE || this == JOIN || this == PRESENCE || this == REPORT_LOG || this == TAKE_OVER;
        }

        /** Whether a node may send this although its certificate names no member. Such a request changes nothing, and returns no data. */
        boolean isOpenToOutsiders() {
            return this == INTRODUCE || this == PRESENCE;
        }

        /** Whether this request is part of a repair. Only members may send those; see {@link Recipient}. */
        public boolean isOfRepair() {
            return this == REPORT_FOR_REPAIR || this == READ_LOG || this == OFFER_SNAPSHOT;
        }
    }
}

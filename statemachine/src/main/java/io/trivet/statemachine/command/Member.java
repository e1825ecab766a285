package io.trivet.statemachine.command;

/**
 * One member of the cluster, as every replica knows it. The store keeps it without interpreting it.
 *
 * @param id the name of the node
 * @param instance identifies the member's data directory; empty until a node with an empty directory has joined as this
 *     member
 * @param raft the address at which the other members reach it
 * @param http the address at which clients reach it
 * @param observer whether it has all data and never votes
 */
public record Member(String id, String instance, String raft, String http, boolean observer) {
    /** Creates a voter, or a member that will vote once it has caught up. */
    public Member(String id, String instance, String raft, String http) {
        this(id, instance, raft, http, false);
    }

    /** Returns a copy that has joined with this instance. */
    public Member joined(String newInstance) {
        return new Member(id, newInstance, raft, http, observer);
    }

    /** Returns a copy that is an observer, or a voter. */
    public Member observing(boolean now) {
        return new Member(id, instance, raft, http, now);
    }
}

package io.trivet.server.raft.membership;

/** This node was removed from the cluster before it was started. */
public final class RemovedException extends RuntimeException {
    /** @param message one sentence for the operator */
    public RemovedException(String message) {
        super(message);
    }

    public static RemovedException of(String nodeId) {
        return new RemovedException(nodeId + " was removed from the cluster");
    }
}

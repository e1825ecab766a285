package io.trivet.server.raft;

/** This node's data must not be used, and the node may not repair it. The message says why, and what to do. */
public final class NotRepairedException extends Exception {
    private static final long serialVersionUID = 1;

    NotRepairedException(String message) {
        super(message, null, false, false);
    }
}

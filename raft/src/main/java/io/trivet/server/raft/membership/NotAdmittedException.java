package io.trivet.server.raft.membership;

/** This node must not take part in the cluster as it is. The message says why, and what to do about it. */
public final class NotAdmittedException extends RuntimeException {
    NotAdmittedException(String message) {
        super(message);
    }
}

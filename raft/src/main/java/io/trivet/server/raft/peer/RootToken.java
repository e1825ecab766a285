package io.trivet.server.raft.peer;

/** Whether a member's configuration has a root token, and so demands tokens of its clients. */
public enum RootToken {
    PRESENT,
    ABSENT,
    /** The member does not respond, or is repairing itself. */
    UNKNOWN;

    public static RootToken of(boolean isPresent) {
        return isPresent ? PRESENT : ABSENT;
    }
}

package io.trivet.server.raft.peer;

/** Whether a member's configuration has a root token, and so demands tokens of its clients. */
public enum RootToken {
    PRESENT,
    ABSENT,
    /** The member does not respond, is repairing itself, or runs a build before 0.10.0 (Remove at floor 11: that case). */
    UNKNOWN;

    public static RootToken of(boolean isPresent) {
        return isPresent ? PRESENT : ABSENT;
    }
}

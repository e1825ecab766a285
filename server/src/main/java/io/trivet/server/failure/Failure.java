package io.trivet.server.service;

/** All the ways in which an operation of this package can fail, and what the caller may do in each case. */
public sealed interface Failure {

    /** One sentence for people. */
    String detail();

    /**
     * Nothing has happened and nothing will: it is safe to try again.
     *
     * @param cause why
     */
    record Unavailable(Cause cause, String detail) implements Failure {}

    /** Why nothing happened. */
    enum Cause {
        NO_LEADER,
        OVERLOADED,
        OUT_OF_SPACE,
        STARTING,
        STOPPING,
        TRANSFER_FAILED,
        UPGRADE_ALL_MEMBERS,
        MEMBER_UNREACHABLE,
        TOO_STALE
    }

    /**
     * A write may have happened, may still happen or never will. It is safe to try again only if it may happen twice.
     */
    record Unknown(String detail) implements Failure {}

    /** A read did not get what it was waiting for in time. It is safe to try again. */
    record Late(String detail) implements Failure {}

    /**
     * The requested revision has been compacted.
     *
     * @param compactedRevision the oldest revision that can still be read
     */
    record Compacted(long compactedRevision, String detail) implements Failure {}

    /** The request conflicts with the current state. Nothing has happened. */
    record Conflict(String code, String detail) implements Failure {}

    /** What the request would change does not exist. */
    record Missing(String code, String detail) implements Failure {}

    /** The request asks for something that this cluster does not have: a future revision, an unknown member. */
    record Invalid(String code, String detail) implements Failure {}

    /** The client is not known: there is no valid token. Nothing has happened. */
    record Unauthenticated(String detail) implements Failure {}

    /** The caller may not do this. Nothing has happened. */
    record Forbidden(String detail) implements Failure {}

    /** The node is doing this for another client; it is safe to try again later. */
    record Busy(String code, String detail) implements Failure {}

    /** The node could not do it, for a reason of its own; another node may be able to. */
    record Failed(String code, String detail) implements Failure {}
}

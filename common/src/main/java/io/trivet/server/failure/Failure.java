package io.trivet.server.failure;

import io.trivet.server.concurrent.Threads;
import org.jspecify.annotations.Nullable;

/** All the ways in which an operation can fail, and what the caller may do in each case. */
public sealed interface Failure {

    /** One sentence for people. */
    String detail();

    /** The failure that a future has ended with; null for any other exception, which is an error in the program. */
    static @Nullable Failure of(Throwable thrown) {
        return Threads.unwrap(thrown) instanceof FailureException e ? e.failure() : null;
    }

    /** Why nothing happened; null unless a future has ended with {@link Unavailable}. */
    static @Nullable Cause causeOf(Throwable thrown) {
        return of(thrown) instanceof Unavailable unavailable ? unavailable.cause() : null;
    }

    /**
     * Nothing has happened and nothing will: it is safe to try again.
     *
     * @param cause why
     */
    record Unavailable(Cause cause, String detail) implements Failure {}

    /**
     * Why nothing happened. Members send each other these names, so they stay. Only services fail with {@link #OUT_OF_SPACE} and
     * {@link #TOO_STALE}; these are never sent, and older builds could not read them.
     */
    enum Cause {
        /** No leader is known, or the known one is gone and nothing was sent to it. */
        NO_LEADER,
        /** A queue or a limit is full. */
        OVERLOADED,
        /** A member has no space for more data. */
        OUT_OF_SPACE,
        /** This node does not serve requests yet. */
        STARTING,
        /** This node is shutting down. */
        STOPPING,
        /** The member that was to take over the leadership did not. */
        TRANSFER_FAILED,
        /** A member's build does not know what the request needs. */
        UPGRADE_ALL_MEMBERS,
        /** A member whose build may be too old for the request does not answer. */
        MEMBER_UNREACHABLE,
        /** This node cannot tell that its data is as fresh as the read demands. */
        TOO_STALE,
        /** A copy of etcd is not whole yet. It is never sent. */
        MIGRATING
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

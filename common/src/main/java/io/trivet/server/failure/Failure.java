package io.trivet.server.failure;

import io.trivet.server.concurrent.Threads;
import org.jspecify.annotations.Nullable;

/** All the ways in which an operation can fail, and what the caller may do in each case. */
public sealed interface Failure {

    /** A human-readable sentence. */
    String detail();

    /** The failure with which a future has failed; null for any other exception, which is a bug. */
    static @Nullable Failure of(Throwable thrown) {
        return Threads.unwrap(thrown) instanceof FailureException e ? e.failure() : null;
    }

    /** Why nothing happened; null unless a future has failed with {@link Unavailable}. */
    static @Nullable Cause causeOf(Throwable thrown) {
        return of(thrown) instanceof Unavailable unavailable ? unavailable.cause() : null;
    }

    /** Nothing has happened and nothing will: it is safe to retry. */
    record Unavailable(Cause cause, String detail) implements Failure {}

    /**
     * Why nothing happened. Members send each other these names, so they must not change. Only services fail with
     * {@link #OUT_OF_SPACE} and {@link #TOO_STALE}; these are never sent.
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
        /** The target of a leadership transfer did not become the leader. */
        TRANSFER_FAILED,
        /** The cluster's level is too low for the request. */
        UPGRADE_ALL_MEMBERS,
        /** The request needs a member that does not respond. */
        MEMBER_UNREACHABLE,
        /** This node cannot confirm that its data is as fresh as the read demands. */
        TOO_STALE,
        /** The copy from etcd is not complete yet. This cause is never sent to members. */
        MIGRATING
    }

    /**
     * A write may have been applied, may be applied later, or never will be. A retry is safe only if the write is
     * idempotent.
     */
    record Unknown(String detail) implements Failure {}

    /** A read timed out. It is safe to retry. */
    record Late(String detail) implements Failure {}

    /**
     * The requested revision has been compacted.
     *
     * @param compactedRevision the oldest revision that can still be read
     */
    record Compacted(long compactedRevision, String detail) implements Failure {}

    /** A write would have grown a prefix beyond its quota. Nothing has happened. */
    record OverQuota(byte[] prefix, String detail) implements Failure {}

    /** The request conflicts with the current state. Nothing has happened. */
    record Conflict(String code, String detail) implements Failure {}

    /** The target of the request does not exist. */
    record Missing(String code, String detail) implements Failure {}

    /** The request asks for something that this cluster does not have: a future revision, an unknown member. */
    record Invalid(String code, String detail) implements Failure {}

    /** The client is not known: there is no valid token. Nothing has happened. */
    record Unauthenticated(String detail) implements Failure {}

    /** The caller may not do this. Nothing has happened. */
    record Forbidden(String detail) implements Failure {}

    /** The node is doing this for another client; it is safe to retry later. */
    record Busy(String code, String detail) implements Failure {}

    /** The node could not do it, for a reason of its own; another node may be able to. */
    record Failed(String code, String detail) implements Failure {}
}

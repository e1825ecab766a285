package io.trivet.server.failure;

import io.trivet.server.failure.Failure.Cause;

/** Carries a {@link Failure} through futures. It has no stack trace, since it is an expected result and not a bug. */
public final class FailureException extends RuntimeException {
    /** The detail for an overloaded node that has no memory for a large response. */
    public static final String UNREAD_RESPONSES =
            "this node has no memory for the response until clients have read others";

    private final transient Failure failure;

    public FailureException(Failure failure) {
        super(failure.detail(), null, false, false);
        this.failure = failure;
    }

    /** Nothing has happened and nothing will. */
    public static FailureException unavailable(Cause cause, String detail) {
        return new FailureException(new Failure.Unavailable(cause, detail));
    }

    /** Nothing has happened, because no leader took the request. */
    public static FailureException noLeader(String detail) {
        return unavailable(Cause.NO_LEADER, detail);
    }

    /** Nothing has happened, because this node is shutting down. */
    public static FailureException stopping() {
        return unavailable(Cause.STOPPING, "this node is shutting down");
    }

    /** Nothing has happened, because this node has no memory for more than small requests. */
    public static FailureException heapFull() {
        return unavailable(Cause.OVERLOADED, "this node's heap is nearly full, so it admits only small requests");
    }

    /** A write may have been applied, may be applied later, or never will be. */
    public static FailureException unknown(String detail) {
        return new FailureException(new Failure.Unknown(detail));
    }

    /** A read timed out. */
    public static FailureException late(String detail) {
        return new FailureException(new Failure.Late(detail));
    }

    /** The failure of a request whose token has expired, or was revoked or changed meanwhile. Nothing was done. */
    public static FailureException tokenInvalidated() {
        return new FailureException(new Failure.Unauthenticated("the token has expired, or was revoked or changed"));
    }

    public Failure failure() {
        return failure;
    }

    /** Whether a read failed because the cluster had no leader, or none that responded in time. It may be retried. */
    public static boolean isForLackOfLeader(Throwable failure) {
        return Failure.of(failure) instanceof Failure.Late || Failure.causeOf(failure) == Cause.NO_LEADER;
    }
}

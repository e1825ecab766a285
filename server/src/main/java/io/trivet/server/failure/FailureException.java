package io.trivet.server.service;

import io.trivet.server.concurrent.Threads;
import io.trivet.server.raft.peer.MembershipException;
import io.trivet.server.raft.peer.UnavailableException;
import io.trivet.server.raft.peer.UnknownOutcomeException;
import java.util.Locale;

/**
 * Carries a {@link Failure} through futures. It has no stack trace, since it is an answer and not an error in the
 * program.
 */
public final class FailureException extends RuntimeException {
    private final transient Failure failure;

    public FailureException(Failure failure) {
        super(failure.detail(), null, false, false);
        this.failure = failure;
    }

    /** The failure of a request whose token has ended or was changed meanwhile. Nothing was done. */
    public static FailureException tokenEnded() {
        return new FailureException(new Failure.Unauthenticated("the token has ended, or was revoked or changed"));
    }

    public Failure failure() {
        return failure;
    }

    /** Whether a read failed because the cluster had no leader, or none that answered in time. It may be repeated. */
    public static boolean isForLackOfLeader(Throwable failure) {
        return Threads.unwrap(failure) instanceof FailureException e
                && (e.failure() instanceof Failure.Late
                        || (e.failure() instanceof Failure.Unavailable unavailable
                                && unavailable.cause() == Failure.Cause.NO_LEADER));
    }

    /**
     * Translates a failure of the raft package into one of this package.
     *
     * @return a {@link FailureException}, or the failure itself if the raft package does not document it
     */
    static Throwable of(Throwable cause) {
        if (cause instanceof UnavailableException e) {
            return new FailureException(unavailable(e.reason(), String.valueOf(e.getMessage())));
        } else if (cause instanceof MembershipException e) {
            return new FailureException(membership(e.reason(), String.valueOf(e.getMessage())));
        } else if (cause instanceof UnknownOutcomeException) {
            return new FailureException(new Failure.Unknown(String.valueOf(cause.getMessage())));
        }
        return cause;
    }

    private static Failure membership(MembershipException.Reason reason, String detail) {
        String code = reason.name().toLowerCase(Locale.ROOT);
        return reason == MembershipException.Reason.UNKNOWN_MEMBER
                ? new Failure.Missing(code, detail)
                : new Failure.Conflict(code, detail);
    }

    private static Failure unavailable(UnavailableException.Reason reason, String detail) {
        return switch (reason) {
            case NO_LEADER -> new Failure.Unavailable(Failure.Cause.NO_LEADER, detail);
            case OVERLOADED -> new Failure.Unavailable(Failure.Cause.OVERLOADED, detail);
            case STARTING -> new Failure.Unavailable(Failure.Cause.STARTING, detail);
            case STOPPING -> new Failure.Unavailable(Failure.Cause.STOPPING, detail);
            case TRANSFER_FAILED -> new Failure.Unavailable(Failure.Cause.TRANSFER_FAILED, detail);
            case UPGRADE_ALL_MEMBERS -> new Failure.Unavailable(Failure.Cause.UPGRADE_ALL_MEMBERS, detail);
            case MEMBER_UNREACHABLE -> new Failure.Unavailable(Failure.Cause.MEMBER_UNREACHABLE, detail);
            case BEHIND -> new Failure.Late(detail);
        };
    }
}

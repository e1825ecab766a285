package io.trivet.server.raft.peer;

import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import java.util.Locale;

/**
 * A member's response to a {@link PeerRequest}.
 *
 * @param result whether the request was carried out
 * @param reason why it was not, for {@link Result#UNAVAILABLE} and for a refused change of members; otherwise empty
 * @param message one readable sentence, possibly empty
 * @param body the content, which depends on the kind of request
 */
public record PeerResponse(Result result, String reason, String message, byte[] body) {

    public enum Result {
        /** Done; the body has the result. */
        OK,
        /** Certainly not done. */
        UNAVAILABLE,
        /** Perhaps done. */
        UNKNOWN,
        /** Not done, and never will be: the request is wrong. */
        REFUSED
    }

    /** The reason that stands for {@link Failure.Late} on the wire. */
    static final String LATE = "BEHIND";

    private static final byte[] NOTHING = {};

    public static PeerResponse ok(byte[] body) {
        return new PeerResponse(Result.OK, "", "", body);
    }

    public static PeerResponse refused(String message) {
        return new PeerResponse(Result.REFUSED, "", message, NOTHING);
    }

    /**
     * The response that reports a failure to another member. A failure without a name on the wire becomes
     * {@link Result#UNKNOWN}. The code of a {@code Conflict} or {@code Missing} must be that of a
     * {@link MemberRefusal}.
     */
    public static PeerResponse failed(Throwable thrown) {
        Failure failure = Failure.of(thrown);
        String message = String.valueOf(thrown.getMessage());
        return switch (failure) {
            case Failure.Unavailable unavailable ->
                new PeerResponse(Result.UNAVAILABLE, unavailable.cause().name(), message, NOTHING);
            case Failure.Late _ -> new PeerResponse(Result.UNAVAILABLE, LATE, message, NOTHING);
            case Failure.Conflict conflict ->
                new PeerResponse(Result.REFUSED, conflict.code().toUpperCase(Locale.ROOT), message, NOTHING);
            case Failure.Missing missing ->
                new PeerResponse(Result.REFUSED, missing.code().toUpperCase(Locale.ROOT), message, NOTHING);
            case Failure.Unauthenticated _ ->
                new PeerResponse(Result.REFUSED, MemberRefusal.TOKEN_CHANGED.name(), message, NOTHING);
            case null, default -> new PeerResponse(Result.UNKNOWN, "", message, NOTHING);
        };
    }

    /**
     * The inverse of {@link #failed}. Returns this response if it is OK or REFUSED.
     *
     * @throws FailureException what the member has failed with
     */
    PeerResponse orThrow() {
        return switch (result) {
            case OK, REFUSED -> this;
            case UNAVAILABLE ->
                throw reason.equals(LATE)
                        ? FailureException.late(message)
                        : FailureException.unavailable(Cause.valueOf(reason), message);
            case UNKNOWN -> throw FailureException.unknown(message);
        };
    }
}

package io.trivet.server.raft.takeover;

import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import java.util.Locale;

/** Why there is no takeover. Clients get these names as codes. */
enum TakeoverRefusal {
    /** The members that answer can elect a leader. */
    MAJORITY_ANSWERS,
    /** A member has a leader, is starting, or could not restart now. This may pass by itself. */
    NOT_SETTLED,
    /** The members that do not answer are others than the operator has named. */
    LOST_DIFFERS,
    /** A member's build knows no takeover. */
    NODE_TOO_OLD,
    /** A member has no space for more data. */
    NO_SPACE,
    /** No member that answers has received any data, or the asked node lacks the tokens. */
    NO_DATA,
    /** The asked node is no member any more. */
    LEFT_OUT;

    /** The failure of the takeover, of which nothing has happened. */
    FailureException because(String detail) {
        return new FailureException(new Failure.Conflict(code(), detail));
    }

    /** Whether a takeover has failed for this reason. */
    boolean is(FailureException failed) {
        return failed.failure() instanceof Failure.Conflict conflict
                && conflict.code().equals(code());
    }

    private String code() {
        return name().toLowerCase(Locale.ROOT);
    }
}

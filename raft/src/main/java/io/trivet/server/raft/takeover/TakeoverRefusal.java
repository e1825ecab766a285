package io.trivet.server.raft.takeover;

import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import java.util.Locale;

/** Why there is no takeover. Clients get these names as codes. */
enum TakeoverRefusal {
    /** The members that respond can elect a leader. */
    MAJORITY_ANSWERS,
    /** A member has a leader, is starting, or could not restart now. This may pass by itself. */
    NOT_SETTLED,
    /** The members that do not respond differ from those that the operator has named. */
    LOST_DIFFERS,
    /** A member has no space for more data. */
    NO_SPACE,
    /** No member that responds has received any data, or the asked node lacks the tokens. */
    NO_DATA,
    /** The asked node is no member any more. */
    LEFT_OUT;

    /** The failure for a refused takeover, which has had no effect. */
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

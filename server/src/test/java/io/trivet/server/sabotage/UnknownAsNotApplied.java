package io.trivet.server.sabotage;

import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import net.bytebuddy.asm.Advice;

/** A write whose outcome is not known is answered as one that was not applied. */
final class UnknownAsNotApplied {
    private UnknownAsNotApplied() {}

    @Advice.OnMethodExit
    static void claim(@Advice.Return(readOnly = false) FailureException failure) {
        failure = FailureException.unavailable(Cause.OVERLOADED, failure.getMessage());
    }
}

package io.trivet.server.sabotage;

import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.implementation.bytecode.assign.Assigner;

/** A write whose outcome is not known is answered as one that was not applied. */
final class UnknownAsNotApplied {
    private UnknownAsNotApplied() {}

    /** The parameter is an object, as the agent must not load the class before it changes it. */
    @Advice.OnMethodExit
    static void claim(
            @Advice.Argument(0) String detail,
            @Advice.Return(readOnly = false, typing = Assigner.Typing.DYNAMIC) Object failure) {
        failure = FailureException.unavailable(Cause.OVERLOADED, detail);
    }
}

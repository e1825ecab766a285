package io.trivet.server.sabotage;

import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import net.bytebuddy.asm.Advice;

/** A write whose outcome is not known goes back into the queue, as if the leader had refused it. */
final class SentTwice {
    private SentTwice() {}

    @Advice.OnMethodExit
    static void repeat(
            @Advice.Argument(0) FailureException failure, @Advice.Return(readOnly = false) boolean isRepeated) {
        isRepeated = isRepeated || failure.failure() instanceof Failure.Unknown;
    }
}

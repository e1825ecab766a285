package io.trivet.server.sabotage;

import io.trivet.statemachine.command.Membership;
import net.bytebuddy.asm.Advice;

/** A candidate counts the vote of a removed instance until it has applied the removal. */
final class RemovedVoter {
    private RemovedVoter() {}

    @Advice.OnMethodEnter
    @SuppressWarnings("UnusedVariable") // Byte Buddy inlines the assignment
    static void applied(@Advice.Argument(value = 0, readOnly = false) Membership inLog) {
        inLog = Membership.NONE;
    }
}

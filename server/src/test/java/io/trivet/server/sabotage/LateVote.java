package io.trivet.server.sabotage;

import net.bytebuddy.asm.Advice;

/** The leader lets a member catch up and gives it a vote, although it has appended the member's removal meanwhile. */
final class LateVote {
    private LateVote() {}

    @Advice.OnMethodExit
    @SuppressWarnings("UnusedVariable") // Byte Buddy inlines the assignment
    static void always(@Advice.Return(readOnly = false) boolean isVoter) {
        isVoter = true;
    }
}

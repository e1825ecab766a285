package io.trivet.server.sabotage;

import net.bytebuddy.asm.Advice;

/** A newcomer takes part in Raft with members that have missed its rejoin. */
final class NoFence {
    private NoFence() {}

    @Advice.OnMethodEnter
    @SuppressWarnings("UnusedVariable") // Byte Buddy inlines the assignment
    static void none(
            @Advice.Argument(value = 0, readOnly = false) long index,
            @Advice.Argument(value = 1, readOnly = false) long term) {
        index = 0;
        term = 0;
    }
}

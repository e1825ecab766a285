package io.trivet.server.sabotage;

import net.bytebuddy.asm.Advice;

/** A node whose log has lost applied entries does not notice that at its start, and votes. */
final class UnnoticedLoss {
    private UnnoticedLoss() {}

    @Advice.OnMethodExit
    static void none(@Advice.Return(readOnly = false) String proof) {
        proof = null;
    }
}

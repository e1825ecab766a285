package io.trivet.server.sabotage;

import java.util.ArrayList;
import java.util.List;
import net.bytebuddy.asm.Advice;

/** A node that has forgotten its promises repairs itself from the voters that respond, and does not wait for the others. */
final class VotesTooEarly {
    private VotesTooEarly() {}

    @Advice.OnMethodExit
    static void none(@Advice.Return(readOnly = false) List<?> silent) {
        silent = new ArrayList<>();
    }
}

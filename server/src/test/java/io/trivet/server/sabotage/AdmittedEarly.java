package io.trivet.server.sabotage;

import net.bytebuddy.asm.Advice;

/** The leader accepts a newcomer while the earlier instance at its address still has its vote. */
final class AdmittedEarly {
    private AdmittedEarly() {}

    @Advice.OnMethodExit
    @SuppressWarnings("UnusedVariable") // Byte Buddy inlines the assignment
    static void never(@Advice.Return(readOnly = false) boolean countsOn) {
        countsOn = false;
    }
}

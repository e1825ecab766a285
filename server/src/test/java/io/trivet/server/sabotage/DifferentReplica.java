package io.trivet.server.sabotage;

import net.bytebuddy.asm.Advice;

/** The second node stores another content type than the others. No client looks at that. */
final class DifferentReplica {
    private DifferentReplica() {}

    @Advice.OnMethodEnter
    static void change(@Advice.Argument(value = 1, readOnly = false) String contentType) {
        if (System.getProperty("sun.java.command").contains("node2.yaml")) {
            contentType = "text/different";
        }
    }
}

package io.trivet.testing;

import java.util.Map;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.PreInterruptCallback;
import org.junit.jupiter.api.extension.PreInterruptContext;

/**
 * Prints what all threads are doing when a test takes too long. JUnit can do so too, but on a thread of all tests, whose log is not that
 * of the test.
 */
public final class ThreadDump implements PreInterruptCallback {
    @Override
    public void beforeThreadInterrupt(PreInterruptContext interrupt, ExtensionContext test) {
        test.getTestClass().ifPresent(type -> TestLogs.enter(type.getName()));
        StringBuilder dump = new StringBuilder("too late: " + test.getDisplayName() + "\n");
        for (Map.Entry<Thread, StackTraceElement[]> thread :
                Thread.getAllStackTraces().entrySet()) {
            dump.append(thread.getKey())
                    .append(' ')
                    .append(thread.getKey().getState())
                    .append('\n');
            for (StackTraceElement call : thread.getValue()) {
                dump.append("    at ").append(call).append('\n');
            }
        }
        System.out.println(dump);
    }
}

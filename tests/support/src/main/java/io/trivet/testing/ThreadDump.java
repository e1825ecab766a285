package io.trivet.testing;

import java.util.Map;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.PreInterruptCallback;
import org.junit.jupiter.api.extension.PreInterruptContext;

/**
 * Prints a thread dump when a test times out. JUnit can do so too, but on a thread shared by all tests, so its dump
 * would not be in the test's log.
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

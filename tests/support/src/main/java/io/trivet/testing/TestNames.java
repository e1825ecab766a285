package io.trivet.testing;

import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/** How output and reports name classes and tests. */
final class TestNames {
    private TestNames() {}

    /** The name of a test, such as {@code io.trivet.client.LockTest.when_…}. */
    static String of(TestIdentifier test) {
        boolean isMethod =
                test.getSource().filter(MethodSource.class::isInstance).isPresent();
        String name = test.getLegacyReportingName().replace("()", "");
        return isMethod ? className(test) + "." + name : name;
    }

    /** The name of a test's class; null if it is neither a class nor a method. */
    static @Nullable String className(TestIdentifier test) {
        TestSource source = test.getSource().orElse(null);
        if (source instanceof MethodSource method) {
            return method.getClassName();
        }
        return source instanceof ClassSource type ? type.getClassName() : null;
    }

    /** Whether the identifier is that of a top-level class. */
    static boolean isWholeClass(TestPlan plan, TestIdentifier test) {
        return test.getSource().isPresent()
                && plan.getParent(test).flatMap(TestIdentifier::getSource).isEmpty();
    }
}

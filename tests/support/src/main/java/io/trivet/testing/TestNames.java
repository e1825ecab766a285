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

    /** Such as {@code io.trivet.client.LockTest.when_…}. */
    static String of(TestIdentifier test) {
        boolean isMethod =
                test.getSource().filter(MethodSource.class::isInstance).isPresent();
        String name = test.getLegacyReportingName().replace("()", "");
        return isMethod ? className(test) + "." + name : name;
    }

    /** Null for what is neither a class nor a method. */
    static @Nullable String className(TestIdentifier test) {
        TestSource source = test.getSource().orElse(null);
        if (source instanceof MethodSource method) {
            return method.getClassName();
        }
        return source instanceof ClassSource type ? type.getClassName() : null;
    }

    /** Whether it is a class that stands in no other one. */
    static boolean isWholeClass(TestPlan plan, TestIdentifier test) {
        return test.getSource().isPresent()
                && plan.getParent(test).flatMap(TestIdentifier::getSource).isEmpty();
    }
}

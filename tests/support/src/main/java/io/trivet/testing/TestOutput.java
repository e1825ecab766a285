package io.trivet.testing;

import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestExecutionResult.Status;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Prints a line for each test that fails, with the file of its log, and at the end how many tests of the module have passed. All else
 * that tests and their nodes print goes to {@link TestLogs}. JUnit makes each call on the thread that runs the test.
 */
final class TestOutput implements TestExecutionListener {
    private static final int MAX_REASON_LENGTH = 300;

    private final Path module;
    private final String title;
    private final boolean isQuiet;
    private final TestLogs logs;

    /** Held by the running class while failed tests are rerun, so that they run one class at a time. */
    private final Semaphore repeat = new Semaphore(1);

    private @Nullable TestPlan plan;
    private boolean isRepeat;
    private TestCounts counts = new TestCounts();
    private PrintStream out = System.out;
    private PrintStream err = System.err;

    /**
     * @param module the directory of the module
     * @param tests names this run of its tests; empty if there is only one run
     * @param isQuiet whether to print only the failures
     */
    TestOutput(Path module, String tests, boolean isQuiet) {
        this.module = module;
        this.title = "Tests of " + module.getFileName() + (tests.isEmpty() ? "" : " (" + tests + ")");
        this.isQuiet = isQuiet;
        this.logs = new TestLogs(module, tests);
    }

    /** Called a second time for the tests that failed, if Surefire reruns them. */
    @Override
    public void testPlanExecutionStarted(TestPlan started) {
        isRepeat = plan != null;
        plan = started;
        counts = new TestCounts();
        out = System.out;
        err = System.err;
        System.setOut(logs.stream());
        System.setErr(logs.stream());
    }

    @Override
    public void testPlanExecutionFinished(TestPlan finished) {
        System.setOut(out);
        System.setErr(err);
        if (!isQuiet && !counts.isEmpty()) {
            out.println(title + ": " + counts);
        }
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (isRepeat && isWholeClass(test)) {
            repeat.acquireUninterruptibly();
        }
        enter(test);
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        enter(test);
        skip(test, reason);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        try {
            finish(test, result);
        } finally {
            if (isRepeat && isWholeClass(test)) {
                repeat.release();
            }
        }
    }

    private void finish(TestIdentifier test, TestExecutionResult result) {
        String reason = result.getThrowable().map(Throwable::toString).orElse("");
        if (result.getStatus() == Status.FAILED) {
            counts.failed.incrementAndGet();
            out.println(
                    "FAILED " + TestNames.of(test) + ": " + brief(reason) + "; its log is " + fromProject(logs.file()));
            result.getThrowable().ifPresent(Throwable::printStackTrace);
            logs.keepLogsOfProcesses();
        } else if (result.getStatus() == Status.ABORTED) {
            skip(test, reason);
        } else if (test.isTest()) {
            counts.passed.incrementAndGet();
        }
    }

    /**
     * Counts the descendants of a skipped test, which do not run and are not reported. Parameterized tests are not
     * expanded yet: they count as one.
     */
    private void skip(TestIdentifier test, String reason) {
        System.out.println("skipped: " + reason);
        long below = Objects.requireNonNull(plan).getDescendants(test).stream()
                .filter(TestIdentifier::isTest)
                .count();
        counts.skipped.addAndGet(Math.max(1, below));
    }

    /** Begins a section of the log, if the identifier is that of a class or a method. */
    private void enter(TestIdentifier test) {
        String testClass = TestNames.className(test);
        if (testClass != null) {
            TestLogs.enter(testClass);
            System.out.println("--- " + TestNames.of(test));
        }
    }

    private boolean isWholeClass(TestIdentifier test) {
        return TestNames.isWholeClass(Objects.requireNonNull(plan), test);
    }

    private static String brief(String reason) {
        String line = reason.lines().findFirst().orElse("");
        return line.length() > MAX_REASON_LENGTH ? line.substring(0, MAX_REASON_LENGTH) + "…" : line;
    }

    private Path fromProject(Path file) {
        Path project = module.getParent();
        while (project != null && !Files.exists(project.resolve("pom.xml"))) {
            project = project.getParent();
        }
        return project == null ? file : project.relativize(file);
    }
}

package io.trivet.testing;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Appends lines to a file, for {@code .ci/report}. Their three fields are separated by tabs:
 *
 * <pre>
 * passed   TEST           TIER
 * skipped  TEST or CLASS  REASON
 * took     CLASS          SECONDS
 * </pre>
 *
 * <p>Safe for use by many threads.
 */
final class TestReport implements TestExecutionListener {
    private final Path file;
    private final Map<TestIdentifier, Long> started = new ConcurrentHashMap<>();
    private @Nullable TestPlan plan;

    TestReport(Path file) {
        this.file = file;
    }

    @Override
    public void testPlanExecutionStarted(TestPlan begun) {
        plan = begun;
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (TestNames.isWholeClass(Objects.requireNonNull(plan), test)) {
            started.put(test, System.nanoTime());
        }
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        append("skipped", test, reason);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
            append(
                    "skipped",
                    test,
                    result.getThrowable().map(Throwable::getMessage).orElse(""));
        } else if (result.getStatus() == TestExecutionResult.Status.SUCCESSFUL && test.isTest()) {
            append("passed", test, tier(test));
        }
        Long start = started.remove(test);
        if (start != null) {
            append("took", test, Long.toString((System.nanoTime() - start) / 1_000_000_000));
        }
    }

    /**
     * The tier of a test, from its tags or else its parent's: a dynamic test does not inherit the tags of its factory.
     */
    private String tier(TestIdentifier test) {
        if (test.getTags().isEmpty()) {
            return Objects.requireNonNull(plan).getParent(test).map(this::tier).orElse("1");
        }
        return test.getTags().stream().anyMatch(tag -> tag.getName().startsWith("gate")) ? "2" : "3";
    }

    private synchronized void append(String event, TestIdentifier test, String detail) {
        String line = event + "\t" + TestNames.of(test) + "\t" + detail.replaceAll("\\s+", " ") + "\n";
        // Not a channel, which would be closed if the test is interrupted.
        try (OutputStream report = new FileOutputStream(file.toFile(), true)) {
            report.write(line.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package io.trivet.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Exchanger;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class TestOutputTest {
    private static final String LOGS = "tests/module/target/test-logs/";
    private static final String LOG = LOGS + TestOutputTest.class.getName() + ".txt";

    @TempDir
    private Path project;

    @BeforeEach
    void createProject() throws Exception {
        Files.createFile(project.resolve("pom.xml"));
    }

    @Test
    void when_testsPass_then_oneLineSaysSo() {
        assertEquals("Tests of module: 3 passed, 2 skipped, in N s\n", run(output("", false), Passing.class));
        assertEquals(
                "Tests of module (some): 3 passed, 2 skipped, in N s\n", run(output("some", false), Passing.class));
    }

    @Test
    void when_onlyFailuresAreAskedFor_then_testsThatPassPrintNothing() {
        assertEquals("", run(output("", true), Passing.class));
    }

    @Test
    void when_aTestFails_then_itsLineHasTheReasonAndTheLog() throws Exception {
        String name = Failing.class.getName();
        String reason = "org.opentest4j.AssertionFailedError: expected this";
        assertEquals(
                "FAILED " + name + ".fails: " + reason + "; its log is " + LOG + "\n",
                run(output("", true), Failing.class));
        assertEquals(
                List.of("--- " + name, "--- " + name + ".fails", "before", reason, "and that"),
                Files.readAllLines(project.resolve(LOG)).subList(0, 5));
    }

    @Test
    void when_aClassFailsBeforeItsTests_then_itIsNamed() throws Exception {
        String name = NeverBegun.class.getName();
        String reason = "java.lang.IllegalStateException: no such thing";
        assertEquals(
                "FAILED " + name + ": " + reason + "; its log is " + LOG
                        + "\nTests of module: 1 failed, 0 passed, in N s\n",
                run(output("", false), NeverBegun.class));
        assertEquals(
                List.of("--- " + name, reason),
                Files.readAllLines(project.resolve(LOG)).subList(0, 2));
    }

    @Test
    void when_testsAreRepeated_then_theLogOfTheFirstRunStays() throws Exception {
        TestOutput output = output("", true);
        run(output, Passing.class);
        run(output, Passing.class);
        assertEquals(2, linesOfTheThread());
        run(output("", true), Passing.class);
        assertEquals(1, linesOfTheThread(), "a new build begins anew");
    }

    private long linesOfTheThread() throws Exception {
        return Files.readAllLines(project.resolve(LOG)).stream()
                .filter("of a thread"::equals)
                .count();
    }

    @Test
    void when_testsAreRepeated_then_eachClassIsAlone() {
        TestOutput output = output("", true);
        isRepeat = false;
        assertEquals("", run(output, One.class, Other.class));
        isRepeat = true;
        assertEquals("", run(output, One.class, Other.class));
    }

    /** JUnit interrupts it from a thread that all tests share. */
    @Test
    void when_aTestTakesTooLong_then_itsLogHasAllThreads() throws Exception {
        run(output("", true), Late.class);
        String log = Files.readString(project.resolve(LOG));
        assertTrue(log.contains("too late: waits()") && log.contains("Late.waits("), log);
    }

    /** The next cluster of the same name deletes what this one has logged. */
    @Test
    void when_aTestFails_then_theLogsOfItsProcessesAreKept() throws Exception {
        cluster = Files.createDirectories(project.resolve("tests/module/target/it/cluster"));
        Path old = Files.writeString(cluster.resolve("old.log"), "of an earlier class");
        assertTrue(old.toFile().setLastModified(0));
        run(output("", true), WithProcess.class);
        Path copies = project.resolve(LOGS + TestOutputTest.class.getName());
        try (Stream<Path> kept = Files.walk(copies).filter(Files::isRegularFile)) {
            assertEquals(List.of(copies.resolve("failure-1/cluster/node1.log")), kept.toList());
        }
    }

    @Test
    void when_aReportIsWanted_then_itHasEachTierAndEachKindOfSkip() throws Exception {
        Path report = project.resolve("report.tsv");
        run(new TestReport(report), Passing.class, Tagged.class, WithoutItsTool.class, Failing.class);
        assertEquals(
                List.of(
                        "passed Passing.passes 1",
                        "passed Passing.passesTwice(int)[1] 1",
                        "passed Passing.passesTwice(int)[2] 1",
                        "passed Tagged.inASlice[1] 3",
                        "passed Tagged.inTheGate 2",
                        "passed Tagged.inTheGateAndASlice 2",
                        "skipped Passing.isLeftOut left out",
                        "skipped Passing.isLeftOutTwice(int) left out",
                        "skipped Tagged.givesUp no root here",
                        "skipped WithoutItsTool no tool",
                        "took Failing N",
                        "took Passing N",
                        "took Tagged N",
                        "took WithoutItsTool N"),
                Files.readAllLines(report).stream()
                        .map(line -> line.replace(TestOutputTest.class.getName() + "$", "")
                                .replaceFirst("^(took\t.*\t)[0-9]+$", "$1N")
                                .replace('\t', ' '))
                        .sorted()
                        .toList());
    }

    private TestOutput output(String tests, boolean isQuiet) {
        return new TestOutput(project.resolve("tests/module"), tests, isQuiet);
    }

    /** Returns what the console gets, without the time. */
    private static String run(TestExecutionListener output, Class<?>... tests) {
        Launcher launcher = LauncherFactory.create(LauncherConfig.builder()
                .enableLauncherSessionListenerAutoRegistration(false)
                .build());
        PrintStream before = System.out;
        ByteArrayOutputStream console = new ByteArrayOutputStream();
        System.setOut(new PrintStream(console, true, StandardCharsets.UTF_8));
        try {
            launcher.execute(
                    LauncherDiscoveryRequestBuilder.request()
                            .selectors(Stream.of(tests)
                                    .map(DiscoverySelectors::selectClass)
                                    .toList())
                            .configurationParameters(Map.of(
                                    "junit.jupiter.extensions.autodetection.enabled", "true",
                                    "junit.jupiter.execution.parallel.enabled", "true",
                                    "junit.jupiter.execution.parallel.mode.classes.default", "concurrent",
                                    "junit.jupiter.execution.parallel.config.strategy", "fixed",
                                    "junit.jupiter.execution.parallel.config.fixed.parallelism", "2"))
                            .build(),
                    output);
        } finally {
            System.setOut(before);
        }
        return console.toString(StandardCharsets.UTF_8).replaceAll("in [0-9]+ s", "in N s");
    }

    static class Passing {
        @Test
        void passes() throws Exception {
            Thread thread = new Thread(() -> System.err.println("of a thread"));
            thread.start();
            thread.join();
        }

        @ParameterizedTest
        @ValueSource(ints = {1, 2})
        void passesTwice(int time) {
            assertTrue(time > 0);
        }

        @Test
        @Disabled("left out")
        void isLeftOut() {}

        @Disabled("left out")
        @ParameterizedTest
        @ValueSource(ints = {1, 2})
        void isLeftOutTwice(int time) {}
    }

    static class Tagged {
        @Test
        @Tag("gate")
        void inTheGate() {}

        @Test
        @Tag("gate:raft")
        void inTheGateAndASlice() {}

        @TestFactory
        @Tag("another")
        DynamicTest inASlice() {
            return dynamicTest("made", () -> {});
        }

        @Test
        void givesUp() {
            abort("no root\nhere");
        }
    }

    static class WithoutItsTool {
        @BeforeAll
        static void givesUp() {
            abort("no tool");
        }

        @Test
        void isNotReached() {}
    }

    static class Failing {
        @Test
        void fails() {
            System.out.println("before");
            fail("expected this\nand that");
        }
    }

    static class NeverBegun {
        @BeforeAll
        static void fails() {
            throw new IllegalStateException("no such thing");
        }

        @Test
        void isNotReached() {}
    }

    static class Late {
        @Test
        @Timeout(value = 100, unit = TimeUnit.MILLISECONDS)
        void waits() throws Exception {
            new CountDownLatch(1).await();
        }
    }

    private static Path cluster;

    static class WithProcess {
        @Test
        void fails() throws Exception {
            Files.writeString(cluster.resolve("node1.log"), "of this class");
            fail();
        }
    }

    private static final Exchanger<String> MEETING = new Exchanger<>();
    private static volatile boolean isRepeat;

    /** Two that run at the same time meet each other. */
    private static void meet() throws Exception {
        try {
            MEETING.exchange("", isRepeat ? 100 : 60_000, TimeUnit.MILLISECONDS);
            assertTrue(!isRepeat, "another class runs at the same time");
        } catch (TimeoutException e) {
            assertTrue(isRepeat, "no other class runs at the same time");
        }
    }

    static class One {
        @Test
        void meets() throws Exception {
            meet();
        }
    }

    static class Other {
        @Test
        void meets() throws Exception {
            meet();
        }
    }
}

package io.trivet.aging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.testing.JavaProcess;
import io.trivet.testing.TestDirectories;
import io.trivet.torture.cluster.Clock;
import io.trivet.torture.cluster.ProjectRoot;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster uses no more of anything at the end of a year than in its middle. */
@Execution(ExecutionMode.CONCURRENT)
class AgingIT {
    private static final int MONTH = 30;

    private record Result(int exitCode, List<String> log) {
        List<String> lines(String text) {
            return log.stream().filter(line -> line.contains(text)).toList();
        }

        void assertFlat() {
            assertEquals(List.of(), lines(Aging.GROWN));
            assertEquals(0, exitCode, () -> String.join("\n", log.subList(Math.max(0, log.size() - 40), log.size())));
            assertEquals(List.of(), lines(" ERROR "));
        }
    }

    @TempDir(factory = TestDirectories.class)
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"quiet", "busy"})
    @Tag("gate:aging")
    void when_aMonthPasses_then_nothingGrows(String profile) throws Exception {
        age(profile, MONTH, false).assertFlat();
    }

    @ParameterizedTest
    @ValueSource(strings = {"quiet", "busy"})
    @Tag("release:aging")
    void when_aYearPasses_then_nothingGrows(String profile) throws Exception {
        age(profile, Calendar.YEAR, false).assertFlat();
    }

    @Test
    @Tag("release:aging")
    void when_leaksArePlanted_then_aMonthFindsEach() throws Exception {
        Result result = age("quiet", MONTH, true);

        assertEquals(1, result.exitCode());
        for (String figure : Leaks.FIGURES) {
            assertFalse(
                    result.lines(Aging.GROWN + figure).isEmpty(), figure + " is not in " + result.lines(Aging.GROWN));
        }
    }

    private Result age(String profile, int days, boolean leaks) throws Exception {
        assumeTrue(Clock.missing().isEmpty(), () -> Clock.missing().orElseThrow());
        Clock clock = new Clock(directory.resolve(Calendar.FILE));
        Path log = Path.of("target", profile + "-" + days + (leaks ? "-leaks" : "") + ".log");
        ProcessBuilder jvm = JavaProcess.of(
                options(profile, days),
                Aging.class,
                profile,
                String.valueOf(days),
                directory.toString(),
                String.valueOf(leaks));
        jvm.environment().putAll(clock.environment(directory));
        jvm.environment().put("LD_PRELOAD", clock.library().toString());
        Process process = jvm.redirectOutput(log.toFile()).start();
        try {
            return new Result(process.waitFor(), Files.readAllLines(log));
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private static List<String> options(String profile, int days) {
        return List.of(
                "-XX:ActiveProcessorCount=" + (profile.equals("busy") ? 64 : 2),
                "-XX:TieredStopAtLevel=" + (days > MONTH ? 4 : 1),
                "-XX:CICompilerCount=2",
                "-XX:-UseDynamicNumberOfCompilerThreads", // CpuTime subtracts their time
                "-XX:SoftRefLRUPolicyMSPerMB=0",
                "-XX:MarkSweepDeadRatio=0",
                "-XX:+UseSerialGC",
                "-Xmx2g",
                "-Djdk.httpclient.keepalive.timeout=3", // the clients close their spare connections during a census
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dcom.google.protobuf.use_unsafe_pre22_gencode=true",
                "-Dlogback.configurationFile=" + ProjectRoot.find().directory().resolve("conf/logback.xml"));
    }
}

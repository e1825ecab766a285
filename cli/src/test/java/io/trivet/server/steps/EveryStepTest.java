package io.trivet.server.steps;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.testing.JavaProcess;
import java.io.BufferedReader;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Every file operation can be the last, and every one can fail. Runs {@link Search} in a JVM that has {@code filesteps.c}. */
@EnabledOnOs(OS.LINUX)
@Timeout(value = 1, unit = TimeUnit.DAYS) // for all steps; each trial has a timeout of its own
class EveryStepTest {
    @TempDir
    private Path folder;

    @Test
    @Tag("release:repair")
    void when_aStepOfANodeFailsOrIsTheLast_then_noDataIsLostOrWrong() throws Exception {
        search("repair", "download", "service");
    }

    @Test
    @Tag("release:backup")
    void when_aStepOfACommandFailsOrIsTheLast_then_theNodeHasTheOldStateOrTheNew() throws Exception {
        search("takeover", "restore", "restore-etcd", "migrate");
    }

    private void search(String... scenarios) throws Exception {
        long seed = Long.getLong("trivet.seed", Long.getLong("trivet.commit.seed", 0));
        List<String> options = new ArrayList<>(List.of("-ea", "-XX:TieredStopAtLevel=1", "-Dtrivet.seed=" + seed));
        for (String name : List.of("trivet.steps", "trivet.rounds")) {
            if (System.getProperty(name) != null) {
                options.add("-D" + name + "=" + System.getProperty(name));
            }
        }
        ProcessBuilder builder = JavaProcess.of(Search.class, scenarios);
        builder.command().addAll(1, options);
        builder.environment().put("LD_PRELOAD", library().toString());
        builder.environment()
                .put("TRIVET_FILESTEPS", folder.toRealPath().resolve("homes").toString());

        Process search = builder.start();
        StringBuilder report = new StringBuilder("seed " + seed);
        String last = "";
        try (BufferedReader output = search.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                System.out.println(line);
                last = line.startsWith(Search.TRIAL) ? line : last;
                if (line.startsWith(Search.REPORT)) {
                    report.append('\n').append(line);
                }
            }
            assertEquals(0, search.waitFor(), report + "\nthe last trial: " + last);
        } finally {
            search.destroyForcibly();
        }
    }

    /** Not in the temporary directory, which may forbid programs. */
    private static Path library() throws Exception {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                        .anyMatch(directory -> Files.isExecutable(Path.of(directory, "gcc"))),
                "there is no gcc to build filesteps.c with");
        Path library = Path.of("target", "libfilesteps.so").toAbsolutePath();
        Path headers = Path.of(System.getProperty("java.home"), "include");
        Process gcc = new ProcessBuilder(
                        "gcc",
                        "-O2",
                        "-Wall",
                        "-Werror",
                        "-fPIC",
                        "-shared",
                        "-I" + headers,
                        "-I" + headers.resolve("linux"),
                        "-o" + library,
                        "../tests/torture/src/main/c/filesteps.c",
                        "-ldl")
                .redirectErrorStream(true)
                .start();
        String output = new String(gcc.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, gcc.waitFor(), output);
        return library;
    }
}

package io.trivet.statemachine.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link RowCacheStress}. */
class RowCacheStressTest {
    private static final Path FOLDER = Path.of("target", "jcstress").toAbsolutePath();

    /** One JVM for each test, in which C2 compiles everything. */
    private static final String QUICK = "-m quick -iters 3 -sc false -jvmArgs -XX:-TieredCompilation";

    @Test
    @Tag("release:store")
    void when_actorsRunAtTheSameTime_then_noOutcomeIsForbidden() throws Exception {
        Files.createDirectories(FOLDER);
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:-RestrictContended", // which jcstress does not find out by itself where classes lie in folders
                "-Djava.io.tmpdir=" + FOLDER,
                "-Djna.tmpdir=" + FOLDER,
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                "org.openjdk.jcstress.Main",
                "-v",
                "-strideSize", // short, because the threads meet mostly at the start of a stride
                "16",
                "-strideCount", // jcstress bounds the states by their heap, and caches are outside
                "160"));
        command.addAll(List.of(System.getProperty("trivet.jcstress", QUICK).split(" ")));
        Path output = FOLDER.resolve("output.txt");
        int exitCode = new ProcessBuilder(command)
                .directory(FOLDER.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start()
                .waitFor();
        String report = Files.readString(output);
        assertEquals(0, exitCode, report);
        assertTrue(report.contains("RUN RESULTS"), report); // without two processors nothing runs
    }
}

package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.cluster.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cache of {@code .ci/build-release}, with a fake Maven and JDK. */
@Tag("gate:tools")
class BuildReleaseIT {
    private static final String BUILD = ".ci/build-release jars HEAD";

    @TempDir
    private Path work;

    @BeforeEach
    void createFakes() throws IOException {
        script("jdk/bin/java", "");
        Files.writeString(work.resolve("jdk/release"), "JAVA_VERSION=\"25.0.1\"\n");
        maven("touch built");
    }

    @Test
    void when_aCommitIsBuilt_then_itIsReused_untilTheJdkChanges() throws IOException {
        Path first = build();
        assertTrue(Files.exists(first.resolve("pom.xml")) && Files.exists(first.resolve("built")));
        assertEquals(first, build());
        assertEquals(1, builds());

        Files.writeString(work.resolve("jdk/release"), "JAVA_VERSION=\"25.0.2\"\n");
        assertNotEquals(first, build());
        assertEquals(2, builds());
    }

    @Test
    void when_aBuildFails_then_theNextOneStartsAfresh() throws IOException {
        maven("touch partial; exit 1");
        Tool failed = bash(BUILD);
        assertEquals(1, failed.exitCode());
        assertEquals("", failed.output());

        maven("touch built");
        Path directory = build();
        assertTrue(Files.exists(directory.resolve("built")));
        assertFalse(Files.exists(directory.resolve("partial")));
    }

    @Test
    void when_twoNeedABuildAtOnce_then_oneBuilds_andBothWaitForIt() throws IOException {
        maven("sleep 1; touch built");
        String user = "test -e \"$(" + BUILD + ")/built\"";
        bash(user + " & " + user + " && wait $!").checked();
        assertEquals(1, builds());
    }

    private Path build() {
        return Path.of(bash(BUILD).checked().output().strip());
    }

    private int builds() throws IOException {
        return Files.readAllLines(work.resolve("builds")).size();
    }

    private void maven(String commands) throws IOException {
        script("bin/mvn", "echo started | tee -a \"$WORK/builds\"; " + commands);
    }

    private void script(String name, String commands) throws IOException {
        Path file = work.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + commands + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private Tool bash(String command) {
        Map<String, String> environment = Map.of(
                "WORK", work.toString(),
                "TRIVET_RELEASE_CACHE", work.resolve("cache").toString(),
                "JAVA_HOME", work.resolve("jdk").toString(),
                "PATH", work.resolve("bin") + ":" + System.getenv("PATH"));
        return Tool.run(Clusters.PATIENCE, environment, List.of("bash", "-c", command));
    }
}

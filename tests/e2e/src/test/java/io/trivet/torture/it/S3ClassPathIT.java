package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.cluster.Tool;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only {@code trivet archive} can load the S3 SDK. */
@Tag("gate:backup")
class S3ClassPathIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @Test
    void when_aNodeOrAKeyCommandStarts_then_theSdkIsNotOnItsClassPath() throws IOException {
        try (JarFile jar = new JarFile("../../cli/target/lib/trivet.jar")) {
            String others = jar.getManifest().getMainAttributes().getValue("Class-Path");
            assertTrue(others.contains("picocli") && !others.contains("sdk-core"), others);
        }
        for (String command : List.of("server", "get")) {
            Map<String, String> environment = Map.of("TRIVET_JAVA_OPTS", "-XshowSettings:properties");
            Tool started = Tool.run(LIMIT, environment, List.of("bin/trivet", command, "--help"))
                    .checked();
            assertTrue(started.messages().contains("lib/trivet.jar"), started::toString);
            assertFalse(started.messages().contains("lib/s3"), started::toString);
        }
    }

    /** These describe the archive's commands too. */
    @Test
    void when_allCommandsAreDescribed_then_theSdkIsNotNeeded() {
        assertTrue(Tool.project(LIMIT, "bin/trivet", "completion")
                .checked()
                .output()
                .contains("--s3-endpoint"));
    }

    @Test
    void when_theArchiverStarts_then_itHasTheSdk_whichLogsNothing(@TempDir Path home) {
        Map<String, String> environment = Map.of(
                "HOME",
                home.toString(),
                "AWS_ACCESS_KEY_ID",
                "",
                "AWS_SECRET_ACCESS_KEY",
                "",
                "AWS_WEB_IDENTITY_TOKEN_FILE",
                "");
        Tool started = Tool.run(
                LIMIT,
                environment,
                List.of(
                        "bin/trivet",
                        "archive",
                        "run",
                        "s3://bucket",
                        "--unencrypted",
                        "--endpoint=127.0.0.1:1",
                        "--s3-endpoint=http://127.0.0.1:1"));
        assertEquals(2, started.exitCode(), started::toString);
        assertTrue(started.messages().matches("trivet: there are no credentials for S3.*\n"), started::toString);
    }
}

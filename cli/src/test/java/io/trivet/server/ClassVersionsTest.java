package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The build's step that rewrites picocli's JAR, which every package contains. */
@Tag("gate:tools")
class ClassVersionsTest {
    @Test
    void when_theJarIsRewritten_then_itSaysSo_andIsTheSameInAnyTimeZone(@TempDir Path folder) throws Exception {
        Path original = Path.of(CommandLine.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Path here = rewrite(Files.copy(original, folder.resolve("here.jar")), "UTC");
        Path there = rewrite(Files.copy(original, folder.resolve("there.jar")), "Asia/Tokyo");
        assertEquals(-1, Files.mismatch(here, there));
        try (ZipFile jar = new ZipFile(here.toFile())) {
            assertNotNull(jar.getEntry("META-INF/NOTICE-trivet"));
        }
    }

    private static Path rewrite(Path jar, String zone) throws Exception {
        String java = System.getProperty("java.home") + "/bin/java";
        Process step = new ProcessBuilder(
                        java, "-Duser.timezone=" + zone, "src/build/ClassVersions.java", jar.toString())
                .redirectErrorStream(true)
                .start();
        String output = step.inputReader(StandardCharsets.UTF_8).readAllAsString();
        assertEquals(0, step.waitFor(), output);
        return jar;
    }
}

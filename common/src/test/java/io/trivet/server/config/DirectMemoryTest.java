package io.trivet.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DirectMemoryTest {
    /** For the JVM that a test starts. */
    public static void main(String[] arguments) {
        System.out.print(DirectMemory.limit());
    }

    @Test
    void when_noLimitIsSet_then_itIsThatOfTheHeap() {
        assertEquals(Runtime.getRuntime().maxMemory(), DirectMemory.limit());
    }

    @Test
    @Tag("gate")
    void when_aLimitIsSet_then_itCounts() throws Exception {
        Process jvm = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:MaxDirectMemorySize=96m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        DirectMemoryTest.class.getName())
                .start();
        assertEquals(Long.toString(96 << 20), new String(jvm.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
    }
}

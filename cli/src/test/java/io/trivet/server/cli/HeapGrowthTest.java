package io.trivet.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.testing.JavaProcess;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** In a JVM of its own, with a node's collector and heap. */
@Tag("gate:limits")
class HeapGrowthTest {

    @Test
    void when_garbageOutlivesYoungCollections_then_itIsCollectedLongBeforeTheHeapIsFull() throws Exception {
        Process jvm = JavaProcess.of(List.of("-XX:+UseSerialGC", "-Xms64m", "-Xmx512m"), Garbage.class)
                .start();
        String output = new String(jvm.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, jvm.waitFor(), output);
    }

    /** Makes 256 MiB of arrays, of which 16 MiB are in use at a time, and waits until the heap has lost most of them. */
    static final class Garbage {
        private static final byte[][] IN_USE = new byte[256][];

        public static void main(String[] arguments) throws InterruptedException {
            HeapGrowth.limit();
            for (int i = 0; i < 16 * IN_USE.length; i++) {
                IN_USE[i % IN_USE.length] = new byte[64 << 10];
            }
            long end = System.nanoTime() + Duration.ofSeconds(20).toNanos();
            while (usedMib() > 128) {
                if (System.nanoTime() - end > 0) {
                    throw new AssertionError("the heap still has " + usedMib() + " MiB");
                }
                Thread.sleep(10);
            }
        }

        private static long usedMib() {
            return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20;
        }
    }
}

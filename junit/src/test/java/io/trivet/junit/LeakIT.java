package io.trivet.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.trivet.client.Range;
import io.trivet.client.TrivetClient;
import io.trivet.testing.Poll;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("it counts what the JVM holds")
@Tag("release:api")
class LeakIT {
    private record Held(long threads, long descriptors, long heapKiB, long directKiB) {
        static Held now() throws IOException {
            System.gc();
            try (Stream<Path> descriptors = Files.list(Path.of("/dev/fd"))) {
                return new Held(
                        // The sizes of JRaft's two shared pools depend on the CPUs.
                        Thread.getAllStackTraces().keySet().stream()
                                .filter(thread ->
                                        !thread.getName().matches("(Append-Entries-Thread|JRaft-Rpc-Closure).*"))
                                .count(),
                        descriptors.count(),
                        ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 10,
                        ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                                        .mapToLong(BufferPoolMXBean::getMemoryUsed)
                                        .sum()
                                >> 10);
            }
        }

        /** The margins are for the JVM's  own pools. They are far less than a hundred nodes need. */
        boolean isAbout(Held before) {
            return threads < before.threads + 10
                    && descriptors < before.descriptors + 10
                    && heapKiB < before.heapKiB + 4096
                    && directKiB < before.directKiB + 4096;
        }
    }

    @Test
    void when_aHundredNodesHaveRun_then_nothingIsLeft() throws Exception {
        use(3);
        awaitThreadsOfNodes();
        Held before = Held.now();
        for (int i = 0; i < 10; i++) {
            IntStream.of(3, 3, 1, 1, 1, 1).forEach(LeakIT::use);
        }
        awaitThreadsOfNodes();
        Poll.until("no more is held than " + before, Duration.ofSeconds(20), () -> {
            Held after = Held.now();
            System.out.println(after);
            return after.isAbout(before);
        });
    }

    /** Sooner than a pool's idle threads would end by themselves. */
    private static void awaitThreadsOfNodes() {
        Poll.until(
                "the nodes' threads have ended",
                Duration.ofSeconds(20),
                () -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().matches("trivet-(?!deadlines).*")));
    }

    private static void use(int nodes) {
        Path data;
        try (TrivetCluster trivet = TrivetCluster.nodes(nodes);
                TrivetClient client = TrivetClient.builder(trivet.endpoints()).build()) {
            data = trivet.leader().dataDirectory();
            client.put("key", "value");
            assertEquals(1, client.stream(Range.all(), options -> {}).count());
        }
        assertFalse(Files.exists(data.getParent()));
    }
}

package io.trivet.bench.crowd;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.trivet.testing.Poll;
import io.trivet.torture.cluster.ProcessFigures;
import io.trivet.torture.cluster.Unchecked;
import io.trivet.torture.it.Clusters;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a node's process holds: its heap after a full collection, its threads, and its descriptors other than for files. */
record Footprint(long heapMib, int threads, long sockets) {
    private static final Pattern TOTAL = Pattern.compile("Total +\\d+ +(\\d+)");

    /** Each measurement costs a full collection. */
    private static final Duration INTERVAL = Duration.ofSeconds(3);

    static Footprint of(long pid) {
        return Unchecked.get(
                () -> new Footprint(heapBytes(pid) >> 20, ProcessFigures.of(pid).threads(), sockets(pid)));
    }

    /** Waits until the process holds about as little as this. A failure names the classes that fill its heap. */
    void awaitReturn(long pid) throws IOException {
        long start = System.nanoTime();
        for (Footprint now = of(pid); !now.isBackAt(this); now = of(pid)) {
            if (System.nanoTime() - start > Clusters.PATIENCE.toNanos()) {
                fail(this + " has grown to " + now + "\n"
                        + histogram(pid).lines().limit(30).collect(Collectors.joining("\n")));
            }
            Poll.pause(INTERVAL);
        }
    }

    /** Pools start their threads when they are first used, and classes and caches stay. */
    private boolean isBackAt(Footprint before) {
        return heapMib <= before.heapMib + 12 && threads <= before.threads + 40 && sockets <= before.sockets + 10;
    }

    static long heapBytes(long pid) throws IOException {
        String histogram = histogram(pid);
        Matcher total = TOTAL.matcher(histogram);
        assertTrue(total.find(), histogram);
        return Long.parseLong(total.group(1));
    }

    private static String histogram(long pid) throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process histogram = new ProcessBuilder(jcmd, String.valueOf(pid), "GC.class_histogram").start();
        return new String(histogram.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    /** Files do not count, as the store has grown. */
    private static long sockets(long pid) throws IOException {
        try (Stream<Path> open = Files.list(Path.of("/proc/" + pid + "/fd"))) {
            return open.filter(descriptor -> !Files.isRegularFile(descriptor)).count();
        }
    }
}

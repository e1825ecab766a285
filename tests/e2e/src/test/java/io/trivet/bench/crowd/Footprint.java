package io.trivet.bench.crowd;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.ProcessFigures;
import io.trivet.torture.cluster.Unchecked;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What a node's process holds: its heap after a full collection, its threads, and its descriptors other than for files. */
record Footprint(long heapMib, int threads, long sockets) {
    private static final Pattern TOTAL = Pattern.compile("Total +\\d+ +(\\d+)");

    static Footprint of(NodeProcess node) {
        return Unchecked.get(() -> new Footprint(
                heap(node.pid()) >> 20, ProcessFigures.of(node.pid()).threads(), sockets(node.pid())));
    }

    /** Pools start their threads when they are first used, and classes and caches stay. */
    boolean isBackAt(Footprint before) {
        return heapMib <= before.heapMib + 12 && threads <= before.threads + 40 && sockets <= before.sockets + 10;
    }

    private static long heap(long pid) throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process histogram = new ProcessBuilder(jcmd, String.valueOf(pid), "GC.class_histogram").start();
        String output = new String(histogram.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher total = TOTAL.matcher(output);
        assertTrue(total.find(), output);
        return Long.parseLong(total.group(1));
    }

    /** Files do not count, as the store has grown. */
    private static long sockets(long pid) throws IOException {
        try (Stream<Path> open = Files.list(Path.of("/proc/" + pid + "/fd"))) {
            return open.filter(descriptor -> !Files.isRegularFile(descriptor)).count();
        }
    }
}

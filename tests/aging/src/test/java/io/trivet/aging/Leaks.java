package io.trivet.aging;

import io.trivet.server.Node;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.metrics.Metrics;
import io.trivet.statemachine.HeldView;
import io.trivet.testing.RawHttp2;
import io.trivet.torture.cluster.Unchecked;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Plants a small leak of each resource in a node, once a day. */
final class Leaks implements Runnable {
    /** What a census must report. */
    static final List<String> FIGURES = Stream.concat(
                    Stream.of(Resource.values()).map(resource -> resource.label + ", "),
                    Stream.of("objects, " + HeldView.class.getName()))
            .toList();

    private final Cluster cluster;
    private final List<Object> kept = new ArrayList<>();

    Leaks(Cluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void run() {
        Unchecked.run(() -> plant(cluster.first(), "leak" + kept.size()));
    }

    private void plant(Node node, String name) throws IOException {
        for (int i = 0; i < 12; i++) {
            Files.write(node.config().dataDir().resolveSibling(name + "-" + i), new byte[100 << 10]);
            kept.add(Cluster.store(node).hold());
        }
        kept.add(new short[200][2_000]);
        Arena.global().allocate(3 << 20);
        Internals.find(node, Metrics.class).counter("trivet.leak", "A planted leak", "name", name);
        RawHttp2 watcher = RawHttp2.connect(node.endpoint(), Cluster.ROOT_TOKEN);
        watcher.get("/v1/watch?prefix=leak");
        kept.add(watcher);
        new TimerThread("leak").every(Duration.ofMillis(100), () -> {
            long end = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() + 1_000_000;
            while (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() < end) {
                Thread.onSpinWait();
            }
        });
    }
}

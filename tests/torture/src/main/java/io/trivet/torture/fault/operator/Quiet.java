package io.trivet.torture.fault.operator;

import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Operator;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * Pauses the writes, leaves one kind of entry as the last of the log, restarts a voter and the observers, and compares the replicas.
 * Under load, the next write would hide what a restart makes of that entry. Further kinds follow while there is time.
 */
public final class Quiet {

    public static final String NAME = "quiet";

    /** The variant that begins with etcd's compaction. */
    public static final Variant AFTER_COMPACTION = variant(LastEntry.COMPACTION);

    public static final Fault FAULT = Fault.of(
                    NAME,
                    Quiet::strike,
                    Stream.of(LastEntry.values()).map(Quiet::variant).toList())
            .recoveringIn(Duration.ofSeconds(7));

    private Quiet() {}

    private static Variant variant(LastEntry first) {
        return Variant.of(Target.ALL, "after " + first, 0, 10_000);
    }

    private static void strike(Injection injection) {
        if (injection.take().size() < injection.cluster().nodes().size()) {
            throw new Injection.Skipped("it needs all nodes");
        }
        List<LastEntry> entries = new ArrayList<>(List.of(LastEntry.values()));
        Collections.shuffle(entries, injection.random());
        LastEntry first = entries.stream()
                .filter(entry -> variant(entry).equals(injection.variant()))
                .findAny()
                .orElseThrow();
        Collections.swap(entries, 0, entries.indexOf(first));
        try {
            injection.clients().pause();
            long start = System.nanoTime();
            for (LastEntry entry : entries) {
                restartAfter(entry, injection);
                if (injection.stopping()
                        || System.nanoTime() - start >= injection.lasting().toNanos()) {
                    break;
                }
            }
        } finally {
            injection.clients().resume();
        }
    }

    private static void restartAfter(LastEntry entry, Injection injection) {
        LocalCluster cluster = injection.cluster();
        List<NodeProcess> nodes = new ArrayList<>(cluster.observers());
        nodes.add(cluster.nodes().get(injection.random().nextInt(cluster.voters())));
        Collections.shuffle(nodes, injection.random());
        // After SIGTERM the store is on disk. After SIGKILL it is rebuilt from the log.
        int killed = injection.random().nextInt(Math.max(2, nodes.size()));

        entry.write(injection);
        cluster.operator().awaitApplied(nodes);
        List<String> signals = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            NodeProcess node = nodes.get(i);
            if (i == killed) {
                node.kill9();
            } else {
                Operator.stop(node);
            }
            signals.add((i == killed ? "SIGKILL to " : "SIGTERM to ") + node);
        }
        injection.note(entry + ", then " + String.join(" and ", signals));
        nodes.forEach(NodeProcess::start);
        nodes.forEach(Operator::awaitReady);
        cluster.operator().compare(nodes);
    }
}

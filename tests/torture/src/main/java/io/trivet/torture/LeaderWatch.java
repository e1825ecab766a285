package io.trivet.torture;

import io.trivet.testing.Poll;
import io.trivet.torture.client.ClusterView;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Repeatedly asks every node which one leads. Each node has its own thread, so that one that does not respond delays no
 * other. A partitioned leader may still believe that it leads while its successor, with a higher term, already does.
 */
final class LeaderWatch implements AutoCloseable {

    private static final Duration INTERVAL = Duration.ofMillis(100);

    /**
     * A time during which a node reported that it leads.
     *
     * @param start when the first response said so, by {@link System#nanoTime()}
     * @param end when the last response said so
     */
    record LeaderSpan(String node, long term, long start, long end) {}

    private final Map<String, LeaderSpan> current = new HashMap<>();
    private final List<LeaderSpan> ended = new ArrayList<>();
    private volatile boolean closed;

    LeaderWatch(LocalCluster cluster) {
        for (NodeProcess node : cluster.nodes()) {
            Thread thread = new Thread(() -> watch(node), "leader-watch-" + node);
            thread.setDaemon(true);
            thread.start();
        }
    }

    private void watch(NodeProcess node) {
        while (!closed) {
            Optional<ClusterView> view = node.responsive() ? node.client().cluster() : Optional.empty();
            saw(node.id(), view.filter(cluster -> cluster.isLedBy(node.id())).map(ClusterView::term));
            Poll.pause(INTERVAL);
        }
    }

    private synchronized void saw(String node, Optional<Long> term) {
        long now = System.nanoTime();
        LeaderSpan before = current.get(node);
        if (before != null && term.isPresent() && term.get() == before.term()) {
            current.put(node, new LeaderSpan(node, before.term(), before.start(), now));
            return;
        }
        if (before != null) {
            ended.add(before);
            current.remove(node);
        }
        term.ifPresent(value -> current.put(node, new LeaderSpan(node, value, now, now)));
    }

    /** The current leaders, in words. */
    synchronized String now() {
        return current.isEmpty() ? "no leader" : "leader " + String.join(" and ", current.keySet());
    }

    /** All spans so far, including those that are still open. */
    synchronized List<LeaderSpan> leaderSpans() {
        List<LeaderSpan> all = new ArrayList<>(ended);
        all.addAll(current.values());
        return all;
    }

    @Override
    public void close() {
        closed = true;
    }
}

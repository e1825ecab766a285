package io.trivet.torture.fault;

import io.trivet.torture.cluster.NodeProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;

/** Finds the log lines in which a node says that its data is damaged, although no fault has damaged it. Safe for use by many threads. */
public final class Alarms {
    private static final Pattern ALARM =
            Pattern.compile("repairs itself|data is damaged|replica differs|has forgotten what");

    /** The lines of a node's log from one on, and before another. */
    private record Excuse(NodeProcess node, int from, int before) {}

    private final Queue<Excuse> excuses = new ConcurrentLinkedQueue<>();

    /** Excuses the lines of a node's log from one on, up to its present end. */
    void excuse(NodeProcess node, int from) {
        excuses.add(new Excuse(node, from, node.logLines().size()));
    }

    /** Those of these nodes that nothing excuses. */
    public List<String> unexcused(List<NodeProcess> nodes) {
        List<String> alarms = new ArrayList<>();
        for (NodeProcess node : nodes) {
            List<String> lines = node.logLines();
            for (int i = 0; i < lines.size(); i++) {
                if (ALARM.matcher(lines.get(i)).find() && !isExcused(node, i)) {
                    alarms.add(node + ": " + lines.get(i));
                }
            }
        }
        return alarms;
    }

    private boolean isExcused(NodeProcess node, int line) {
        return excuses.stream()
                .anyMatch(excuse -> excuse.node() == node && excuse.from() <= line && line < excuse.before());
    }
}

package io.trivet.torture.fault;

import io.trivet.torture.cluster.NodeProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;

/**
 * Finds the nodes that report corruption or have repaired themselves, although no fault has touched their data. Safe for use by many
 * threads.
 */
public final class Alarms {
    private static final Pattern ALARM = Pattern.compile(
            "repairs itself|repaired itself|data is (damaged|corrupt)|replica differs|has forgotten what");

    /** This file shows that a node has repaired itself, whatever its log says. */
    private static final String REPAIRS = "raft/repairs.json";

    /** A range of lines in a node's log: {@code from} is inclusive, and {@code before} exclusive. */
    private record Excuse(NodeProcess node, int from, int before) {}

    private final Queue<Excuse> excuses = new ConcurrentLinkedQueue<>();

    /** Excuses the lines of a node's log from line {@code from} up to its current end. */
    void excuse(NodeProcess node, int from) {
        excuses.add(new Excuse(node, from, node.logLines().size()));
    }

    /** The alarms of these nodes that no fault excuses. */
    public List<String> unexcused(List<NodeProcess> nodes) {
        List<String> alarms = new ArrayList<>();
        for (NodeProcess node : nodes) {
            List<String> lines = node.logLines();
            for (int i = 0; i < lines.size(); i++) {
                if (ALARM.matcher(lines.get(i)).find() && !isExcused(node, i)) {
                    alarms.add(node + ": " + lines.get(i));
                }
            }
            Path repairs = node.dataDir().resolve(REPAIRS);
            if (Files.exists(repairs) && excuses.stream().noneMatch(excuse -> excuse.node() == node)) {
                alarms.add(node + " has a record of repairs: " + repairs);
            }
        }
        return alarms;
    }

    private boolean isExcused(NodeProcess node, int line) {
        return excuses.stream()
                .anyMatch(excuse -> excuse.node() == node && excuse.from() <= line && line < excuse.before());
    }
}

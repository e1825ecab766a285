package io.trivet.torture.fault.disk;

import io.trivet.testing.Poll;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.IntegrityProbe;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.fault.Injection;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Does for corrupt nodes what systemd does, and no more: it starts them again when they exit with the code for failed
 * storage. It also kills them now and then while they repair themselves. Used by one thread.
 */
final class Supervisor {
    static final int STORAGE_FAILED = 6;
    private static final String BEGUN = " repairs itself: ";
    private static final String DONE = " has repaired itself";
    private static final int MAX_KILLS = 2;
    private static final int LONGEST_LIFE_MILLIS = 400;

    /** The timeout of a repair. Other faults may leave the cluster without a quorum for a long time. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Injection injection;
    private final List<NodeProcess> nodes;
    private final Map<NodeProcess, Long> seen = new HashMap<>();
    private int kills;

    private Supervisor(Injection injection, List<NodeProcess> nodes) {
        this.injection = injection;
        this.nodes = nodes;
        this.kills = injection.random().nextInt(MAX_KILLS + 1);
    }

    /** Raises the limit of repairs: these nodes are corrupted far more often than a disk that is worth keeping. */
    static ClusterSpec prepare(ClusterSpec spec) {
        return spec.with("storage.max_repairs_per_day", "1000");
    }

    /**
     * Waits until the nodes pass a check.
     *
     * @param restart whether they have to pass another after a restart: a running node does not read all that it needs at its start
     */
    static void awaitRepair(Injection injection, List<NodeProcess> nodes, boolean restart) {
        Supervisor supervisor = new Supervisor(injection, nodes);
        if (supervisor.awaitIntact() && restart) {
            nodes.forEach(NodeProcess::kill9);
            nodes.forEach(NodeProcess::start);
            supervisor.awaitIntact();
        }
        for (NodeProcess node : nodes) {
            injection.note(node + (injection.loggedSinceCorruption(node, DONE) > 0 ? DONE : " has logged no repair"));
        }
    }

    private boolean awaitIntact() {
        for (NodeProcess node : nodes) {
            IntegrityProbe probe = new IntegrityProbe(node);
            try {
                Poll.until(node + " is sound", TIMEOUT, () -> {
                    nodes.forEach(this::supervise);
                    return probe.isIntact();
                });
            } catch (IllegalStateException e) {
                injection.violation(node, "has not repaired itself");
                return false;
            }
        }
        nodes.forEach(injection::restored);
        return true;
    }

    private void supervise(NodeProcess node) {
        if (node.exitStatus().stream().anyMatch(status -> status != STORAGE_FAILED)) {
            throw new IllegalStateException("a restart does not help");
        }
        injection.restartIfExited(node, STORAGE_FAILED);
        long begun = injection.loggedSinceCorruption(node, BEGUN);
        if (kills > 0 && begun > seen.getOrDefault(node, 0L)) {
            kills--;
            seen.put(node, begun);
            Poll.pause(Duration.ofMillis(injection.random().nextInt(LONGEST_LIFE_MILLIS)));
            injection.note(
                    injection.loggedSinceCorruption(node, DONE) == 0
                            ? "killed in its repair"
                            : "killed after its repair");
            node.kill9();
            node.start();
        }
    }
}

package io.trivet.torture.fault;

import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * Keeps track of which nodes are held by a fault. It enforces two rules for all faults: only one fault at a time breaks
 * a process, and at most a minority of the voters is ever without the data that it acknowledged. Faults of links and
 * clocks need not ask here. Safe for use by many threads.
 */
final class Casualties {

    private final LocalCluster cluster;
    private final Set<NodeProcess> taken = new LinkedHashSet<>();
    private final Set<NodeProcess> withoutData = new LinkedHashSet<>();

    Casualties(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Takes nodes of the target that no fault holds, and holds them from now on. There may be fewer than the target
     * requires.
     */
    List<NodeProcess> take(Target target, Random random) {
        Optional<NodeProcess> leader = cluster.leader();
        synchronized (this) {
            List<NodeProcess> free = cluster.nodes().stream()
                    .filter(node -> !taken.contains(node))
                    .toList();
            List<NodeProcess> found = choose(target, free, leader, random);
            taken.addAll(found);
            return found;
        }
    }

    /** Nodes of the target, even if a fault holds them. */
    List<NodeProcess> choose(Target target, Random random) {
        return choose(target, cluster.nodes(), cluster.leader(), random);
    }

    /** If there is no leader at the moment, any node is taken as the leader. */
    private static List<NodeProcess> choose(
            Target target, List<NodeProcess> from, Optional<NodeProcess> leader, Random random) {
        List<NodeProcess> nodes = new ArrayList<>(from);
        Collections.shuffle(nodes, random);
        return switch (target) {
            case LEADER ->
                nodes.stream()
                        .filter(node -> leader.isEmpty() || leader.get() == node)
                        .limit(1)
                        .toList();
            case FOLLOWER ->
                nodes.stream()
                        .filter(node -> leader.isEmpty() || leader.get() != node)
                        .limit(1)
                        .toList();
            case TWO -> nodes.subList(0, Math.min(2, nodes.size()));
            case ALL -> nodes;
        };
    }

    /** Whether the node may lose its data now. If so, it counts as being without it until {@link #restored}. */
    synchronized boolean mayLoseData(NodeProcess node) {
        int minority = (cluster.voters() - 1) / 2;
        return withoutData.contains(node) || (withoutData.size() < minority && withoutData.add(node));
    }

    /** The node has all data again. */
    synchronized void restored(NodeProcess node) {
        withoutData.remove(node);
    }

    synchronized void release(List<NodeProcess> nodes) {
        nodes.forEach(taken::remove);
    }

    /** Holds the node if it has exited and no fault holds it. */
    synchronized boolean takeIfDead(NodeProcess node) {
        return node.exitStatus().isPresent() && taken.add(node);
    }
}

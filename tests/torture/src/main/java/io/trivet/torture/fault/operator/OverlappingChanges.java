package io.trivet.torture.fault.operator;

import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Operator;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.FaultRunner;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/**
 * Adds a member, and removes it while it catches up, again and again. Meanwhile a second operator changes the same member, or the leader
 * crashes. Only a bare quorum of the voters runs, so the cluster stops for good if it counts on a node that has exited. Afterwards all have
 * their old roles.
 */
public final class OverlappingChanges {

    /** With fewer than four nodes, this is a single voter too. */
    private static final String SOME_DOWN = "with voters down";

    /** What the plan allows for one addition and removal. On slow links they take longer. */
    private static final Duration ROUND = Duration.ofSeconds(3);

    private static final int LONGEST_DELAY_MILLIS = 400;

    public static final Fault FAULT = Fault.of(
                    "members-overlap",
                    OverlappingChanges::strike,
                    List.of(
                            Variant.of(Target.ALL, "with one voter", 4000, 12000),
                            Variant.of(Target.ALL, SOME_DOWN, 4000, 12000)))
            .takingData()
            .withoutOverlap()
            .recoveringIn(Duration.ofSeconds(6));

    /** What happens beside the removal. */
    private enum Overlap {
        NO_OVERLAP,
        ROLE_CHANGES,
        ADDED_AGAIN,
        LEADER_CRASHES
    }

    private OverlappingChanges() {}

    private static void strike(Injection injection) {
        LocalCluster cluster = injection.cluster();
        Operator operator = cluster.operator();
        int size = cluster.nodes().size();
        if (injection.take().size() < size || size < 2) {
            throw new Injection.Skipped("it needs all nodes, and at least two");
        }
        List<NodeProcess> nodes = new ArrayList<>(cluster.nodes());
        Collections.shuffle(nodes.subList(0, cluster.voters()), injection.random());
        NodeProcess newcomer = nodes.remove(size - 1);
        int voters = Math.min(cluster.voters(), nodes.size());
        int down = injection.variant().detail().equals(SOME_DOWN) ? (voters - 1) / 2 : 0;
        List<NodeProcess> demoted = nodes.subList(2 * down + 1, voters);

        operator.remove(newcomer);
        demoted.forEach(node -> operator.setRole(node, true));
        nodes.subList(0, down).forEach(NodeProcess::kill9);
        for (long left = injection.lasting().dividedBy(ROUND); left > 0 && !injection.stopping(); left--) {
            addAndRemove(
                    injection, newcomer, Overlap.values()[injection.random().nextInt(Overlap.values().length)]);
        }
        nodes.subList(0, down).forEach(NodeProcess::start);
        operator.add(newcomer, cluster.observers().contains(newcomer));
        demoted.forEach(node -> operator.setRole(node, false));
    }

    private static void addAndRemove(Injection injection, NodeProcess node, Overlap overlap) {
        Operator operator = injection.cluster().operator();
        NodeProcess leader =
                injection.cluster().awaitLeader(Operator.TIMEOUT); // later, that would outlast the catch-up
        operator.addUntilCatchUp(node);
        Duration delay = delay(injection);
        CompletableFuture<Void> other = CompletableFuture.runAsync(() -> {
            injection.hold(delay);
            cause(overlap, leader, node);
        });
        injection.hold(delay(injection));
        leader.client().remove(node.id());
        other.join();
        operator.remove(node); // the request may have failed, or the member is listed again
        operator.call(
                "the cluster writes after " + node + " has exited, with " + overlap,
                client -> client.put(FaultRunner.KEYS + "members-overlap", node.id(), WriteOptions.PLAIN));
        injection.note(overlap.name().toLowerCase(Locale.ROOT).replace('_', ' '));
    }

    /** The leader may refuse each request. */
    private static void cause(Overlap overlap, NodeProcess leader, NodeProcess node) {
        KvClient client = leader.client();
        switch (overlap) {
            case NO_OVERLAP -> {}
            case ROLE_CHANGES -> {
                client.demote(node.id());
                client.promote(node.id());
            }
            case ADDED_AGAIN -> {
                client.remove(node.id());
                client.add(node.id(), node.raft(), node.http().getAuthority(), false);
            }
            case LEADER_CRASHES -> {
                leader.kill9();
                leader.start();
            }
        }
    }

    private static Duration delay(Injection injection) {
        return Duration.ofMillis(injection.random().nextInt(LONGEST_DELAY_MILLIS));
    }
}

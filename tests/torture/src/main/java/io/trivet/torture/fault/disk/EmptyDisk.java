package io.trivet.torture.fault.disk;

import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Operator;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.time.Duration;
import java.util.List;

/** Kills a node with SIGKILL, and starts it with an empty data directory. It has to rejoin without an operator. */
public final class EmptyDisk {
    private static final String AGAIN = "again while it rejoins";
    private static final String LEADER_CHANGES = "with a change of the leader";
    private static final String ASKS = "and rejoins the cluster";

    /** The leader waits for three election timeouts. All other steps follow within about a second. */
    private static final Duration BEFORE_FIRST_STEP = Duration.ofMillis(2_800);

    private static final int STEPS_MILLIS = 1_800;

    public static final Fault FAULT = DataFault.of(
                    "empty-disk",
                    EmptyDisk::strike,
                    List.of(
                            Variant.of(Target.LEADER, 0, 1000),
                            Variant.of(Target.FOLLOWER, AGAIN, 0, 1000),
                            Variant.of(Target.FOLLOWER, LEADER_CHANGES, 0, 1000)))
            .recoveringIn(Duration.ofSeconds(20))
            .needing(Fault.Needs.settings(
                    spec -> spec.with("cluster.rejoin", "true").with("cluster.max_rejoins_per_day", "1000")));

    private EmptyDisk() {}

    private static void strike(Injection injection) {
        if (injection.cluster().voters() < 3) {
            throw new Injection.Skipped("it needs three voters");
        }
        NodeProcess node = injection.takeWithData();
        long asked = node.logged(ASKS);
        startEmpty(injection, node);
        if (!injection.variant().detail().isEmpty()) {
            injection.hold(Operator.TIMEOUT, () -> node.logged(ASKS) > asked);
            injection.hold(BEFORE_FIRST_STEP.plusMillis(injection.random().nextInt(STEPS_MILLIS)));
            if (injection.variant().detail().equals(AGAIN)) {
                startEmpty(injection, node);
            } else {
                changeLeader(injection.cluster(), node);
            }
        }
        List<String> roles =
                injection.cluster().observers().contains(node) ? List.of("observer") : List.of("follower", "leader");
        try {
            Operator.awaitReady(node);
            Operator.await(
                    node,
                    "has its role",
                    () -> roles.contains(
                            node.client().member(node.id()).path("role").asText()));
            injection.restored(node);
        } catch (IllegalStateException e) {
            injection.violation(node, "has not rejoined");
        }
    }

    private static void startEmpty(Injection injection, NodeProcess node) {
        node.kill9();
        node.destroyData();
        injection.hold();
        node.start();
    }

    /** The leader may refuse, as the voters change. */
    private static void changeLeader(LocalCluster cluster, NodeProcess newcomer) {
        cluster.leader()
                .ifPresent(leader -> cluster.others(leader).stream()
                        .filter(other -> !other.id().equals(newcomer.id()))
                        .findFirst()
                        .ifPresent(other -> leader.client().transferLeader(other.id())));
    }
}

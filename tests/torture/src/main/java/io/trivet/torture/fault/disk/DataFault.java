package io.trivet.torture.fault.disk;

import io.trivet.testing.Poll;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Variant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * Shared code of the faults that cost a node its data. The node then repairs itself, or is replaced in the documented
 * way.
 */
final class DataFault {

    private static final int VOTERS = 3;
    private static final Duration COMMAND = Duration.ofMinutes(2);

    /** The timeout of each of the two steps. Other faults may leave the cluster without a quorum for a long time. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final Duration RECOVERY = Duration.ofSeconds(9);

    private DataFault() {}

    static Fault of(String name, Consumer<Injection> strike, List<Variant> variants) {
        return Fault.of(name, strike, variants).takingData().recoveringIn(RECOVERY);
    }

    /**
     * Takes all nodes, and returns the voters in random order.
     *
     * @throws Injection.Skipped unless there are three
     */
    static List<NodeProcess> takeThreeVoters(Injection injection) {
        List<NodeProcess> all = injection.cluster().nodes();
        if (injection.cluster().voters() != VOTERS || injection.take().size() < all.size()) {
            throw new Injection.Skipped("it needs three voters, and all nodes");
        }
        List<NodeProcess> voters = new ArrayList<>(all.subList(0, VOTERS));
        Collections.shuffle(voters, injection.random());
        return voters;
    }

    /**
     * Does what docs/members.md says for a node that has lost its disk: {@code bin/trivet member replace}, then start
     * it. While the cluster has no quorum because of other faults, the command is retried, as an operator would.
     */
    static void replace(Injection injection, NodeProcess node) {
        replace(injection, node, () -> {});
    }

    /** @param meanwhile runs once the node has been started, while it loads its data */
    static void replace(Injection injection, NodeProcess node, Runnable meanwhile) {
        node.destroyData();
        Poll.until(node + " is replaced", TIMEOUT, () -> replaced(injection, node));
        node.start();
        meanwhile.run();
        try {
            Poll.until(
                    node + " has caught up",
                    TIMEOUT,
                    () -> node.requireAlive().client().ready());
            injection.restored(node);
        } catch (IllegalStateException e) {
            injection.violation(node, "has not caught up after it was replaced");
        }
    }

    private static boolean replaced(Injection injection, NodeProcess node) {
        NodeProcess other = injection.cluster().leader().orElse(node);
        if (other == node) {
            return false;
        }
        List<String> arguments = new ArrayList<>(List.of("member", "replace", node.id(), "--raft", node.raft()));
        arguments.addAll(List.of("--http", node.http().getAuthority(), "--wait", "0"));
        arguments.addAll(other.endpoint());
        Tool command = Tool.project(COMMAND, "bin/trivet", arguments.toArray(String[]::new));
        if (command.exitCode() != 0) {
            System.out.println(
                    "  member replace is repeated: " + command.messages().strip());
        }
        return command.exitCode() == 0;
    }
}

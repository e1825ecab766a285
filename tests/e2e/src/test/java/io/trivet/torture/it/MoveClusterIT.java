package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.client.Reply;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Operator;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three nodes hand everything over to three others by the commands of docs/members.md, while a client writes. */
@Tag("release:raft")
class MoveClusterIT {

    private static final Page COMMANDS = Page.section("docs/members.md", "Move the whole cluster");
    private static final int ADD = 0;
    private static final int SWAP = 1;
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int SIZE = 3;

    @Test
    void when_aClusterMovesToOtherMachines_then_noWriteFails_andNothingIsLost() throws IOException {
        assertEquals(2, COMMANDS.blocks().size(), "blocks of commands in the section");
        try (LocalCluster cluster =
                Clusters.layOut(ClusterSpec.of("move", 2 * SIZE).steady())) {
            List<NodeProcess> before = cluster.nodes().subList(0, SIZE);
            List<NodeProcess> after = cluster.nodes().subList(SIZE, 2 * SIZE);
            cluster.form(SIZE, LIMIT);
            for (NodeProcess node : after) {
                listOnly(node, List.of(before.get(0), before.get(1), before.get(2), node));
                node.start();
                COMMANDS.run(ADD, variables(node, before.get(0), before.get(0)));
            }
            after.forEach(Operator::awaitReady);

            AtomicBoolean isMoved = new AtomicBoolean();
            NodeProcess client = after.get(0);
            CompletableFuture<Integer> writing =
                    CompletableFuture.supplyAsync(() -> write(client, isMoved), Threads::run);
            for (int i = 0; i < SIZE; i++) {
                COMMANDS.run(SWAP, variables(after.get(i), before.get(i), client));
            }
            isMoved.set(true);
            int last = writing.join();
            for (NodeProcess node : after) {
                Reply found = node.client().get("moving");
                assertTrue(
                        found instanceof Reply.Response answer && answer.text().equals("v" + last), found::toString);
            }
            for (NodeProcess node : before) {
                assertEquals(7, node.awaitExit(LIMIT).orElseThrow(), "the exit code of a removed member");
            }
        }
    }

    /** Writes one value after the other until the cluster has moved, and returns the number of the last. */
    private static int write(NodeProcess node, AtomicBoolean isMoved) {
        int number = 0;
        while (!isMoved.get()) {
            number++;
            Reply reply = node.client().put("moving", "v" + number, WriteOptions.PLAIN);
            assertTrue(reply.ok(), () -> "a write was answered " + reply);
        }
        return number;
    }

    private static Map<String, String> variables(NodeProcess added, NodeProcess old, NodeProcess asked) {
        return Map.of(
                "NEW", added.id(),
                "RAFT", added.raft(),
                "HTTP", added.http().getAuthority(),
                "OLD", old.id(),
                "ENDPOINT", asked.http().toString());
    }

    /** Leaves only some members in a node's configuration. */
    private static void listOnly(NodeProcess node, List<NodeProcess> members) throws IOException {
        List<String> kept = Files.readAllLines(node.config()).stream()
                .filter(line -> !line.startsWith("  - {id: ")
                        || members.stream().anyMatch(member -> line.startsWith("  - {id: " + member.id() + ",")))
                .toList();
        Files.write(node.config(), kept);
    }
}

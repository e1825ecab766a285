package io.trivet.torture.it;

import static io.trivet.torture.it.Steps.assertExits;
import static io.trivet.torture.it.Steps.get;
import static io.trivet.torture.it.Steps.lead;
import static io.trivet.torture.it.Steps.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.fault.disk.DataFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** B is put back to an earlier copy, and forms a quorum with C. Only A has the write that B has forgotten. */
class OlderCopyIT {

    private static final int DIVERGED = 4;
    private static final String ADVICE = "has writes that the cluster has lost";

    /** Stops C, writes, has A go away, and puts B back. */
    private static void forget(LocalCluster cluster, Consumer<NodeProcess> goAway) {
        forget(cluster, List.of(), goAway);
    }

    /** @param leaders the nodes that lead one after the other while C is away; B and C forget their terms */
    private static void forget(LocalCluster cluster, List<NodeProcess> leaders, Consumer<NodeProcess> goAway) {
        NodeProcess a = cluster.nodes().get(0);
        NodeProcess b = cluster.nodes().get(1);
        NodeProcess c = cluster.nodes().get(2);
        lead(leaders.size() % 2 == 0 ? a : b);
        put(a, "owner", "ann");
        assertEquals("ann", get(b, "owner"));
        b.kill9();
        DataFiles.keepCopy(b);
        Clusters.revive(cluster);
        c.kill9();
        DataFiles.loseAcknowledgedPositions(c); // or it would know that B has come further
        leaders.forEach(Steps::lead);
        put(a, "owner", "bob");
        assertEquals("bob", get(a, "owner"));
        goAway.accept(a);
        b.kill9();
        DataFiles.putBack(b);
        b.start();
        c.start();
        assertEquals("ann", get(b, "owner"));
    }

    private static void assertNeverServes(NodeProcess node) {
        Poll.until(node + " exits", () -> {
            assertNotEquals(200, node.client().get("owner").status(), node::logTail);
            return !node.alive();
        });
        assertExits(node, DIVERGED, ADVICE);
    }

    /** A hands over to B before it stops, so B and C elect a second leader of that term, whose log then looks like that of A. */
    @Test
    @Tag("gate:repair")
    void when_theNodeWasStopped_then_itExitsAndTheManualSavesItsWrites(@TempDir Path folder) {
        try (LocalCluster cluster = Clusters.start(ClusterSpec.of("older-copy-stopped", 3))) {
            NodeProcess a = cluster.nodes().get(0);
            NodeProcess b = cluster.nodes().get(1);
            forget(cluster, node -> Restarts.terminate(List.of(node)));
            IntStream.range(0, 3).forEach(i -> put(b, "later", "v" + i));

            a.start();
            assertNeverServes(a);
            a.start();
            assertNeverServes(a);

            String differences = Page.section("docs/backup.md", "A node has writes that the cluster lacks")
                    .replace("lost.", folder + "/lost.")
                    .replace("cluster.ndjson", folder + "/cluster.ndjson")
                    .run(0, Map.of("DATA", a.dataDir(), "ENDPOINT", b.http()));
            assertTrue(differences.contains("bob") && !differences.contains("ann"), differences);
        }
    }

    @Test
    @Tag("gate:repair")
    void when_theNodeWasKilled_then_itExitsAllTheSame() {
        try (LocalCluster cluster = Clusters.start(ClusterSpec.of("older-copy-killed", 3))) {
            NodeProcess a = cluster.nodes().get(0);
            forget(cluster, NodeProcess::kill9);

            a.start();

            assertNeverServes(a);
            assertEquals("ann", get(cluster.nodes().get(2), "owner"));
        }
    }

    @Test
    @Tag("gate:repair")
    void when_theNodeWasFrozen_then_itExitsWhenItWakesUp() {
        try (LocalCluster cluster = Clusters.start(ClusterSpec.of("older-copy-frozen", 3))) {
            NodeProcess a = cluster.nodes().get(0);
            forget(cluster, NodeProcess::pause);

            a.resume();

            assertNeverServes(a);
        }
    }

    /** B and C elect a leader in a term that A had, or in an earlier one. No client writes there. */
    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    @Tag("gate:repair")
    void when_termsAreForgottenToo_then_itIsTheReturningNodeThatExits(int terms) {
        try (LocalCluster cluster = Clusters.start(ClusterSpec.of("older-copy-terms-" + terms, 3))) {
            NodeProcess a = cluster.nodes().get(0);
            List<NodeProcess> leaders = IntStream.range(0, terms)
                    .mapToObj(i -> cluster.nodes().get((terms - 1 - i) % 2))
                    .toList();
            forget(cluster, leaders, NodeProcess::kill9);

            a.start();

            assertNeverServes(a);
            cluster.others(a).forEach(node -> assertEquals("ann", get(node, "owner")));
        }
    }
}

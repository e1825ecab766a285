package io.trivet.torture.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.Links;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Own;
import io.trivet.torture.it.Clusters;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Patroni keeps the leader of two PostgreSQL servers in a cluster of three nodes, with TLS and a token. */
@Tag("release:etcd")
class PatroniIT {
    private static final int KILLS = 2;

    @Test
    void when_serversAndNodesAreKilled_then_postgresqlFailsOverForItsOwnFailuresAlone(@TempDir Path folder)
            throws IOException {
        assumeTrue(Postgres.missing().isEmpty(), () -> Postgres.missing().orElseThrow());
        try (LocalCluster cluster =
                        Clusters.start(ClusterSpec.of("patroni", 3).withTls().withTokens());
                PostgresPair pair = PostgresPair.start(folder, ClientAccess.to(cluster))) {
            pair.order();
            switchOver(pair);
            pair.order();
            failOver(pair);
            pair.order();

            Postgres leader = pair.leader();
            String life = leader.life();
            for (int i = 0; i < KILLS; i++) {
                killNode(cluster, pair);
            }
            assertEquals(life, leader.life(), pair::logs);
            pair.order();
        }
    }

    /** Patroni stays with the node that it has, until that gives no answer. */
    @Test
    void when_aNodeIsCutOffFromTheOthers_then_postgresqlGoesOn(@TempDir Path folder) throws IOException {
        assumeTrue(Postgres.missing().isEmpty(), () -> Postgres.missing().orElseThrow());
        assumeTrue(Own.NETWORK.missing().isEmpty(), () -> Own.NETWORK.missing().orElseThrow());
        try (LocalCluster cluster =
                        Clusters.start(ClusterSpec.of("patroni-cut-off", 3).withOwn(Own.NETWORK));
                PostgresPair pair = PostgresPair.start(folder, ClientAccess.to(cluster))) {
            Postgres leader = pair.leader();
            String life = leader.life();
            for (NodeProcess node : cluster.nodes()) {
                Links.Loss loss = cluster.links().orElseThrow().isolate(node);
                Poll.until("a node is cut off", () -> !node.client().ready());
                pair.awaitContact();
                pair.order();
                loss.heal();
                cluster.awaitReady(Clusters.PATIENCE);
            }
            assertEquals(life, leader.life(), pair::logs);
            assertFalse(pair.logs().contains("demoted"), pair::logs);
        }
    }

    private static void switchOver(PostgresPair pair) {
        Postgres old = pair.leader();
        Postgres next = pair.other(old);
        pair.await(next + " leads after the switchover", () -> {
            if (old.leads()) {
                old.switchOver(next.name());
            }
            return next.leads();
        });
        pair.await(old + " follows after the switchover", old::follows);
    }

    private static void failOver(PostgresPair pair) {
        Postgres old = pair.leader();
        Postgres next = pair.other(old);
        old.kill9();
        pair.await(next + " leads after the failover", next::leads);
        old.start();
        pair.await(old + " follows after the failover", old::follows);
    }

    /** Kills the leader of the nodes, and starts it again once another one leads. */
    private static void killNode(LocalCluster cluster, PostgresPair pair) {
        NodeProcess node = cluster.awaitLeader(Clusters.PATIENCE);
        node.kill9();
        cluster.awaitLeader(Clusters.PATIENCE, other -> other != node);
        pair.awaitContact();
        Clusters.revive(cluster);
        pair.awaitContact();
    }
}

package io.trivet.torture.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.it.Clusters;
import io.trivet.torture.it.Page;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of docs/etcd.md. */
@Tag("release:etcd-clients")
class EtcdPageIT {
    private static final String PAGE = "docs/etcd.md";
    private static final String WRITES =
            "for i in {1..20}; do etcdctl --endpoints=\"$OLD\" put live/$i \"$(date)\" > /dev/null; done\n";

    @BeforeEach
    void requireEtcd() {
        assumeTrue(Etcd.missing().isEmpty(), () -> Etcd.missing().orElseThrow());
    }

    @Test
    void when_thePageIsTried_then_bothApisHaveTheSameRecords() {
        try (LocalCluster cluster =
                Clusters.start(ClusterSpec.of("etcd-page", 3).steady())) {
            Page page = Page.section(PAGE, "Try it").asScript();
            for (int i = 0; i < cluster.nodes().size(); i++) {
                page = page.replace(
                        "127.0.0.1:800" + (i + 1), cluster.nodes().get(i).http().getAuthority());
            }
            assertEquals(
                    "OK\nprimary=db1config/db\nprimary=db2", page.run(0, Map.of(), Clusters.PATIENCE), page::toString);
        }
    }

    @Test
    void when_theClusterIsProtected_then_thePageGivesAccess() throws IOException {
        try (LocalCluster cluster =
                Clusters.start(ClusterSpec.of("etcd-token", 1).withTls().withTokens())) {
            NodeProcess node = cluster.nodes().get(0);
            Map<String, String> variables = Map.of(
                    "NODE", node.http().getAuthority(),
                    "CA", ClientAccess.authority(node),
                    "ROOT", ClientAccess.rootToken(node),
                    "ETCDCTL_DIAL_TIMEOUT", "60s"); // for the login, which a busy node may not answer within 2 s
            assertEquals("OK", Page.section(PAGE, "TLS and tokens").run(0, variables, Clusters.PATIENCE));
        }
    }

    @Test
    void when_recordsMoveFromEtcdAndBack_then_noneIsLost(@TempDir Path folder) throws IOException {
        try (Etcd etcd = Etcd.start(folder);
                LocalCluster cluster =
                        Clusters.start(ClusterSpec.of("etcd-mirror", 3).steady())) {
            URI node = cluster.nodes().get(0).http();
            for (int i = 0; i < 30; i++) {
                Etcd.etcdctl(etcd.address(), "put", "shop/" + i, "etcd " + i);
            }
            mirror(etcd.address(), node);
            assertEquals(records(etcd.address()), records(node));

            Etcd.etcdctl(node, "put", "shop/7", "trivet");
            Etcd.etcdctl(node, "put", "shop/new", "trivet");
            mirror(node, etcd.address());
            assertEquals(records(node), records(etcd.address()));
        }
    }

    @Test
    void when_patroniMovesFromEtcd_then_postgresqlRunsOn(@TempDir Path folder) throws IOException {
        assumeTrue(Postgres.missing().isEmpty(), () -> Postgres.missing().orElseThrow());
        try (Etcd etcd = Etcd.start(folder);
                LocalCluster cluster = Clusters.start(ClusterSpec.of("patroni-moves", 1));
                PostgresPair pair = PostgresPair.start(folder, ClientAccess.open(etcd.address()))) {
            URI node = cluster.nodes().get(0).http();
            Postgres leader = pair.leader();
            String life = leader.life();
            move(pair, etcd.address(), node);
            etcd.kill9();
            pair.order();
            assertEquals(life, leader.life(), pair::logs);
        }
    }

    /** The steps that the page has for Patroni. */
    private static void move(PostgresPair pair, URI from, URI to) throws IOException {
        pair.leader().patronictl("pause", "--wait");
        mirror(from, to);
        for (Postgres server : pair.servers()) {
            server.configure(ClientAccess.open(to));
            server.restartPatroni();
        }
        pair.awaitContact();
        pair.leader().patronictl("resume", "--wait");
        pair.awaitContact();
    }

    /** Runs the page's commands, and writes to the old cluster while the mirror runs. */
    private static void mirror(URI from, URI to) {
        Map<String, String> variables =
                Map.of("OLD", from.getAuthority(), "NEW", to.getAuthority(), "ETCDCTL_API", "3");
        Page.section(PAGE, "Move from etcd")
                .asScript()
                .replace("last=", WRITES + "last=")
                .run(0, variables, Clusters.PATIENCE);
    }

    private static String records(URI address) {
        return Etcd.etcdctl(address, "get", "--prefix", "");
    }
}

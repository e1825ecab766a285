package io.trivet.torture.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.junit.TrivetCluster;
import io.trivet.junit.TrivetNode;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.it.Backups;
import io.trivet.torture.it.Clusters;
import io.trivet.torture.it.InProcess;
import io.trivet.torture.it.Page;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands of docs/etcd.md and docs/move-from-etcd.md. */
@Tag("release:etcd")
class EtcdPageIT {
    private static final String PAGE = "docs/etcd.md";
    private static final String MOVE = "docs/move-from-etcd.md";
    private static final String ROOT = "--user=root:secret";
    private static final String ANN = "--user=ann:annas";

    @BeforeEach
    void requireEtcd() {
        assumeTrue(Tool.installed("etcdctl"), "there is no etcdctl: apt-get install etcd-client");
    }

    @Test
    void when_thePageIsTried_then_bothApisHaveTheSameRecords() {
        try (TrivetCluster cluster = InProcess.cluster(3).start()) {
            Page page = Page.section(PAGE, "Try it").asScript();
            for (int i = 0; i < cluster.nodes().size(); i++) {
                page = page.replace(
                        "127.0.0.1:800" + (i + 1),
                        InProcess.uris(cluster).get(i).getAuthority());
            }
            assertEquals("OK\nprimary=db1config/db\nprimary=db2", page.run(0, Map.of()), page::toString);
        }
    }

    @Test
    void when_theClusterIsProtected_then_thePageGivesAccess(@TempDir Path folder) throws IOException {
        try (TrivetCluster cluster = InProcess.cluster(1)) {
            String authority = ClientAccess.protect(cluster, folder);
            URI node = InProcess.uris(cluster.start()).get(0);
            Map<String, String> variables = Map.of(
                    "NODE",
                    node.getAuthority(),
                    "CA",
                    authority,
                    "ROOT",
                    ClusterSpec.ROOT_TOKEN,
                    "ETCDCTL_DIAL_TIMEOUT",
                    "60s"); // for the login, which a busy node may not answer within 2 s
            assertEquals("OK", Page.section(PAGE, "TLS and tokens").run(0, variables));
        }
    }

    @Test
    void when_recordsMoveFromEtcdAndBack_then_theyKeepRevisionsLeasesAndUsers(@TempDir Path folder) throws IOException {
        try (Etcd etcd = Etcd.start(folder);
                TrivetCluster cluster = InProcess.cluster(3).start()) {
            URI node = InProcess.uris(cluster).get(0);
            fill(etcd.address());
            finish(etcd.address(), node, "root:secret");
            assertEquals(Etcd.content(etcd.address(), ROOT), Etcd.content(node, ROOT));
            Etcd.etcdctl(node, "put", "shop/7", "trivet", ANN);
            Etcd.etcdctl(node, "user", "add", "bob:made-here", ROOT);
            Etcd.etcdctl(node, "user", "grant-role", "bob", "shop", ROOT);
            Etcd.etcdctl(node, "del", "shop/8", ANN);

            Path back = Files.createDirectory(folder.resolve("back"));
            Page.section(MOVE, "Back to etcd")
                    .replace("etcdutl", "etcdctl") // which etcd 3.4 does not have
                    .replace("/var/lib/etcd-new", back + "/etcd")
                    .replace("trivet.db", back + "/trivet.db")
                    .run(
                            0,
                            Map.of(
                                    "NODE",
                                    node,
                                    "ETCDCTL_API",
                                    "3",
                                    "ETCDCTL_USER",
                                    "root:secret",
                                    "ETCDCTL_DIAL_TIMEOUT",
                                    "60s"));
            try (Etcd restored = Etcd.start(back)) {
                assertEquals(Etcd.content(node, ROOT), Etcd.content(restored.address(), ROOT));
                requireUsersAndLease(restored.address());
                Etcd.etcdctl(restored.address(), "put", "shop/bob", "x", "--user=bob:made-here");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"snapshot.db", "etcd/member/snap/db"})
    void when_etcdIsGone_then_itsFileIsRestored(String name, @TempDir Path folder) throws IOException {
        String content;
        try (Etcd etcd = Etcd.start(folder)) {
            fill(etcd.address());
            Etcd.etcdctl(
                    etcd.address(),
                    "snapshot",
                    "save",
                    folder.resolve("snapshot.db").toString(),
                    ROOT); // commits the member's file too
            content = Etcd.content(etcd.address(), ROOT);
        }
        try (TrivetCluster cluster = InProcess.cluster(3).start()) {
            cluster.nodes().forEach(TrivetNode::stop);
            for (TrivetNode node : cluster.nodes()) {
                Backups.restore(
                                folder.resolve(name),
                                node.configFile(),
                                "--move-aside",
                                "--bump-revision=0",
                                "--tokens=keep")
                        .checked();
            }
            cluster.start();
            URI node = InProcess.uris(cluster).get(2);
            assertEquals(content, Etcd.content(node, ROOT));
            requireUsersAndLease(node);
        }
    }

    /** A history that is partly compacted, a lease, and users. */
    private static void fill(URI etcd) {
        for (int i = 0; i < 20; i++) {
            Etcd.etcdctl(etcd, "put", "shop/" + i % 12, "etcd " + i + "x".repeat(500 * i));
        }
        Etcd.etcdctl(etcd, "del", "shop/1");
        Etcd.etcdctl(etcd, "compaction", "--physical", "16");
        Etcd.etcdctl(
                etcd,
                "put",
                "shop/lock",
                "",
                "--lease=" + Etcd.etcdctl(etcd, "lease", "grant", "3600").split(" ", -1)[1]);
        for (String command : List.of(
                "user add root:secret",
                "user add ann:annas",
                "role add shop",
                "role grant-permission shop readwrite --prefix shop/",
                "user grant-role ann shop",
                "auth enable")) {
            Etcd.etcdctl(etcd, command.split(" ", -1));
        }
    }

    private static void requireUsersAndLease(URI address) {
        Etcd.etcdctl(address, "put", "shop/ann", "x", ANN);
        assertThrows(IllegalStateException.class, () -> Etcd.etcdctl(address, "put", "other", "x", ANN));
        assertThrows(IllegalStateException.class, () -> Etcd.etcdctl(address, "get", "shop/ann"));
        Etcd.etcdctl(
                address,
                "lease",
                "revoke",
                Etcd.etcdctl(address, "lease", "list", ROOT).lines().toList().get(1),
                ROOT);
        assertEquals("", Etcd.etcdctl(address, "get", "shop/lock", ROOT));
    }

    /** The steps that the page has for Patroni. */
    @Test
    void when_patroniMovesFromEtcd_then_itKeepsItsLeaderLock(@TempDir Path folder) throws IOException {
        assumeTrue(Postgres.missing().isEmpty(), () -> Postgres.missing().orElseThrow());
        try (Etcd etcd = Etcd.start(folder);
                TrivetCluster cluster = InProcess.cluster(1).start();
                PostgresPair pair =
                        PostgresPair.start(folder, ClientAccess.open(etcd.address()), Clusters.LONG_PATIENCE)) {
            URI node = InProcess.uris(cluster).get(0);
            Postgres leader = pair.leader();
            String life = leader.life();
            String lock = lock(etcd.address());

            leader.patronictl("pause", "--wait");
            pair.servers().forEach(Postgres::stopPatroni);
            finish(etcd.address(), node, "");
            etcd.kill9();
            for (Postgres server : pair.servers()) {
                server.configure(ClientAccess.open(node));
                server.start();
            }
            pair.awaitContact();
            leader.patronictl("resume", "--wait");
            pair.awaitContact();

            pair.order();
            assertEquals(life, leader.life(), pair::logs);
            assertEquals(lock, lock(node), pair::logs);
        }
    }

    /** Its key, when it was taken, and by whom. */
    private static String lock(URI address) {
        Matcher lock = Pattern.compile("\"Key\" : \"/service/[^/]+/leader\"\n(.*)\n.*\n.*\n(.*)")
                .matcher(Etcd.etcdctl(address, "get", "--prefix", "/service/", "-w", "fields"));
        assertTrue(lock.find());
        return lock.group(1) + lock.group(2);
    }

    private static void finish(URI from, URI to, String user) {
        Page.section(MOVE, "Migrate")
                .replace("--finish", user.isEmpty() ? "--finish" : "--finish --allow-open")
                .run(1, Map.of("OLD", from, "NEW", to, "ETCDCTL_USER", user));
    }
}

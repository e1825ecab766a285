package io.trivet.torture.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.it.Clusters;
import io.trivet.torture.it.Page;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two Vault servers keep their secrets and their lock in three nodes, with the token and configuration of docs/etcd.md. */
@Tag("release:etcd")
class VaultIT {
    private static final String PAGE = "docs/etcd.md";

    @Test
    void when_theLeaderAndTheActiveVaultAreKilled_then_theStandbyTakesOverWithAllSecrets() throws IOException {
        assumeTrue(Tool.installed(Vault.COMMAND), "there is no vault: .ci/install vault");
        assumeTrue(Tool.installed("etcdctl"), "there is no etcdctl: apt-get install etcd-client");
        try (LocalCluster cluster =
                Clusters.start(ClusterSpec.of("vault", 3).steady().withTls().withTokens())) {
            ClientAccess access = ClientAccess.to(cluster);
            String storage = storage(access);
            try (Vault active = new Vault("vault-active", storage);
                    Vault standby = new Vault("vault-standby", storage)) {
                Vault.Keys keys = active.initialize();
                active.unseal(keys);
                active.awaitActive();
                standby.unseal(keys);
                Poll.until(
                        "the standby waits for the lock",
                        () -> lockQueue(access).size() == 2);
                List<String> queue = lockQueue(access);

                active.call("sys/mounts/shop", "-d", "{\"type\": \"kv\"}");
                active.call("shop/db", "-d", "{\"password\": \"first\"}");
                active.call("shop/old", "-d", "{\"password\": \"unused\"}");
                active.call("shop/old", "-X", "DELETE");

                NodeProcess leader = cluster.awaitLeader(Clusters.PATIENCE);
                leader.kill9();
                active.await("shop/mail/smtp", "-d", "{\"password\": \"second\"}");
                assertEquals(queue, lockQueue(access), "the election must not move Vault's lock");

                active.kill9();
                standby.awaitActive();
                assertEquals(queue.subList(1, 2), lockQueue(access), "the standby must have kept its lease");
                standby.call("shop/web", "-d", "{\"password\": \"third\"}");
                assertEquals(
                        "first", standby.call("shop/db").at("/data/password").asText());
                assertEquals(
                        "second",
                        standby.call("shop/mail/smtp").at("/data/password").asText());
                assertEquals(
                        "[\"db\",\"mail/\",\"web\"]",
                        standby.call("shop/?list=true").at("/data/keys").toString());
            }
        }
    }

    /** The page's section for Vault, with a new token that may write only below its path. */
    private static String storage(ClientAccess access) {
        String create = Page.section(PAGE, "TLS and tokens").blocks().get(0);
        String secret = new Page(List.of("{\n" + create + "} > /dev/null\necho \"$secret\""))
                .replace("patroni", "vault")
                .replace("/service/", "/vault/")
                .run(
                        0,
                        Map.of(
                                "NODE",
                                access.addresses().get(0).getAuthority(),
                                "CA",
                                access.authority(),
                                "ROOT",
                                ClusterSpec.ROOT_TOKEN,
                                "ETCDCTL_DIAL_TIMEOUT",
                                "60s"));
        return Page.block(PAGE, "hcl")
                .replaceAll("https?://[^\"]+", access.endpoints())
                .replace("/etc/vault.d/trivet-ca.crt", access.authority())
                .replace("SECRET", secret);
    }

    /** The keys of the lock's holder and of its waiters, in order. Each is named after its lease. */
    private static List<String> lockQueue(ClientAccess access) {
        List<String> command = Etcd.command(
                access.endpoints(),
                "--cacert=" + access.authority(),
                "--user=" + ClientAccess.USER + ":" + access.secret(),
                "get",
                "/vault/core/lock/",
                "--prefix",
                "--keys-only",
                "--sort-by=CREATE");
        String keys = Tool.run(Clusters.PATIENCE, Map.of("ETCDCTL_API", "3"), command)
                .checked()
                .output();
        return keys.lines().filter(line -> !line.isEmpty()).toList();
    }
}

package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.config.NodeConfig;
import io.trivet.server.tls.CertificateAuthority;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Members whose Raft ports are on a network, without {@code allowed_names}. Their hosts are loopback, which every certificate has and which
 * opens nothing. So only a certificate's common name counts.
 */
@Tag("gate:raft")
class MemberNamesClusterTest extends ChangingCluster {
    private static final Duration VALID = Duration.ofDays(1);

    private final CertificateAuthority authority = CertificateAuthority.create("members", VALID);

    /** The common names that are not the nodes' IDs. */
    private final Map<String, String> names = new HashMap<>();

    @BeforeEach
    void writeAuthority() throws Exception {
        authority.own().write(folder.resolve("ca.crt"), folder.resolve("ca.key"));
    }

    @Override
    NodeConfig config(String id, String... members) throws Exception {
        Path certificate = folder.resolve(id + ".crt");
        Path key = folder.resolve(id + ".key");
        authority
                .issue(names.getOrDefault(id, id), List.of("localhost", "127.0.0.1"), VALID)
                .write(certificate, key);
        List<String> shared = List.copyOf(settings);
        settings.addAll(List.of(
                "cluster.form=true",
                "raft.listen=0.0.0.0:" + address(id).raftPort(),
                "raft.tls.certificate=" + certificate,
                "raft.tls.key=" + key,
                "raft.tls.ca=" + folder.resolve("ca.crt")));
        NodeConfig config = super.config(id, members);
        settings.clear();
        settings.addAll(shared);
        return config;
    }

    private void addVoter(String id, String... listed) throws Exception {
        start(id, listed);
        assertAdded("a", id);
        await(() -> hasVote("a", id));
    }

    private void lead(String id) throws Exception {
        await(() -> post(id, "/v1/cluster/leader", "{\"to\":\"" + id + "\"}").status() < 300
                && leader(id).equals(id));
    }

    private void assertReads(String id, String value) throws Exception {
        await(() -> get(id, "/v1/kv/k").text().equals(value));
    }

    @Test
    void when_anotherServerOfTheCaTakesAMembersPlace_then_itGetsNoData() throws Exception {
        settings.add("cluster.rejoin=true");
        startAll("a", "b", "c");
        await(() -> put("a", "k", "secret").status() < 300);
        stop("c");
        TestNode.deleteTree(folder.resolve("c"));
        names.put("c", "web");

        start("c", "a", "b", "c");
        await(() -> readyz("c").text().contains("'CN=web' names no member's ID or Raft host"));
        await(() -> "unreachable".equals(roles("a").get("c")));
        assertEquals(503, get("c", "/v1/kv/k?consistency=stale").status());

        names.remove("c");
        start("c", "a", "b", "c");
        assertReads("c", "secret");
    }

    @Test
    void when_theLeaderWasAddedLater_then_nodesThatDoNotKnowItFollowIt() throws Exception {
        startAll("a", "b", "c");
        stop("c");
        start("d", "a", "b", "c", "d");
        await(() -> readyz("d").text().contains("member add d"));
        assertAdded("a", "d");
        await(() -> hasVote("a", "d"));
        lead("d");
        await(() -> put("d", "k", "missed").status() < 300);

        start("c", "a", "b", "c");
        assertReads("c", "missed");

        addVoter("e", "a", "e");
        assertReads("e", "missed");

        stop("b");
        corruptLog("b");
        start("b", "a", "b", "c");
        assertReads("b", "missed");
    }

    @Test
    void when_aMemberHasMissedItsRemoval_then_itLearnsOfIt_andItsCertificateOpensNothing() throws Exception {
        settings.add("cluster.rejoin=true");
        startAll("a", "b");
        addVoter("c", "a", "b", "c");
        addVoter("d", "a", "b", "d");
        awaitReady("c");
        stop("c");
        assertRemoved("a", "c");
        await(() -> !roles("b").containsKey("c") && !roles("d").containsKey("c"));

        settings.clear();
        start("c", "a", "b", "c");
        assertTrue(removed("c").contains("removed"));

        stop("d");
        TestNode.deleteTree(folder.resolve("d"));
        names.put("d", "c");
        settings.add("cluster.rejoin=true");
        start("d", "a", "b", "d");
        await(() -> readyz("d").text().contains("'CN=c' names no member's ID or Raft host"));
        assertFalse(hasVote("a", "d"));
    }

    @Test
    void when_namesAreAllowed_then_theyReplaceTheDefault() throws Exception {
        settings.add("raft.tls.allowed_names=[shared]");
        names.putAll(Map.of("a", "shared", "b", "shared"));
        startAll("a", "b");
        await(() -> put("b", "k", "v").status() < 300);
    }
}

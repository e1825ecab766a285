package io.trivet.torture.it;

import static io.trivet.torture.cluster.Operator.trivet;
import static io.trivet.torture.it.Steps.assertExits;
import static io.trivet.torture.it.Steps.done;
import static io.trivet.torture.it.Steps.get;
import static io.trivet.torture.it.Steps.hasLogged;
import static io.trivet.torture.it.Steps.put;
import static io.trivet.torture.it.Steps.restart;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.trivet.testing.Poll;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.Reply;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.takeover.Sites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A takeover neither stops a cluster that serves, nor lets two serve, also when kill -9 has set the stores back. */
class TakeoverSafetyIT {

    private static final String PLAN = "/v1/cluster/takeover";
    private static final String TOKENS = "/v1/auth/tokens";
    private static final int LEFT_OUT = 7;

    /** The last nodes are observers, which have joined later. */
    private static LocalCluster start(ClusterSpec spec, int voters) {
        LocalCluster cluster = Clusters.layOut(spec);
        try {
            cluster.form(voters, Clusters.PATIENCE);
            cluster.nodes().stream().skip(voters).forEach(node -> cluster.join(node, true, Clusters.PATIENCE));
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private static String takeOver(LocalCluster cluster, NodeProcess node, List<NodeProcess> lost) {
        Poll.until(node + " runs", () -> node.client().cluster().isPresent());
        String output =
                new Sites(cluster, lost, List.of(node)).takeOver(node).checked().output();
        System.out.print(output.indent(2));
        return output;
    }

    /** The response to a plan, once it is neither a failure of the node nor a request to wait. */
    private static Reply.Response plan(KvClient client) {
        return Poll.untilPresent(
                "a plan or a refusal",
                Clusters.PATIENCE,
                () -> client.call("GET", PLAN) instanceof Reply.Response answer
                                && answer.status() < 500
                                && !"not_settled".equals(answer.code())
                        ? Optional.of(answer)
                        : Optional.empty());
    }

    private static JsonNode token(NodeProcess node, Map<String, Object> more) {
        Map<String, Object> body = new HashMap<>(more);
        body.put("allow", List.of(Map.of("access", "operate")));
        return done("a token", () -> node.client().post(TOKENS, body)).json();
    }

    private static KvClient with(JsonNode token, NodeProcess node) {
        return node.client().with(token.path("token").asText());
    }

    @Test
    @Tag("release:takeover")
    void when_aRemovedObserverHasTakenOverAsADrill_andIsAddedAgain_then_theClusterGoesOn() {
        try (LocalCluster cluster = start(ClusterSpec.of("takeover-drill", 3), 2)) {
            NodeProcess drill = cluster.nodes().get(2);
            List<NodeProcess> voters = cluster.others(drill);
            NodeProcess voter = voters.get(0);
            drill.kill9();
            done("the removal", () -> voter.client().remove(drill.id()));
            voters.forEach(NodeProcess::pause);
            drill.start();
            takeOver(cluster, drill, voters);
            voters.forEach(NodeProcess::resume);

            done(
                    "the addition",
                    () -> voter.client()
                            .add(drill.id(), drill.raft(), drill.http().getAuthority(), true));
            assertEquals("majority_answers", plan(voter.client()).code());
            voters.forEach(NodeProcess::kill9);
            voters.forEach(NodeProcess::start);
            put(voter, "k", "v");

            drill.kill9();
            drill.destroyData();
            drill.start();
            assertEquals("v", get(drill, "k"));
        }
    }

    @Test
    @Tag("gate:takeover")
    void when_killedVotersReturnOneByOne_then_noneOfThemStarts_andEachSaysToKeepItsData() {
        try (LocalCluster cluster = start(ClusterSpec.of("takeover-return", 3), 2)) {
            NodeProcess observer = cluster.nodes().get(2);
            List<NodeProcess> voters = cluster.others(observer);
            voters.forEach(NodeProcess::kill9);
            String output = takeOver(cluster, observer, voters);

            for (NodeProcess voter : voters) {
                voter.start();
                assertExits(voter, LEFT_OUT, "trivet snapshot save");
                assertEquals(
                        1,
                        voter.logLines().stream()
                                .filter(line -> line.endsWith(" has started"))
                                .count());
            }
            assertTrue(
                    output.contains("node1: cannot connect to " + voters.get(0).raft()), output);
        }
    }

    /** The new cluster lists the node as removed, and the node asks for that too while it has no leader. */
    @Test
    @Tag("release:takeover")
    void when_aRunningNodeLearnsThatItWasLeftOut_then_eachStartSaysToKeepItsData() {
        try (LocalCluster cluster = start(ClusterSpec.of("takeover-left-out", 3), 2)) {
            NodeProcess old = cluster.nodes().get(0);
            NodeProcess observer = cluster.nodes().get(2);
            cluster.nodes().get(1).kill9();
            Poll.until(old + " asks who was removed", () -> hasLogged(old, "knows no leader"));
            old.pause();
            takeOver(cluster, observer, cluster.others(observer));

            old.resume();
            assertEquals(OptionalInt.of(LEFT_OUT), old.awaitExit(Clusters.PATIENCE));
            old.start();

            assertExits(old, LEFT_OUT, "trivet snapshot save");
            assertFalse(hasLogged(old, "was removed"), old::logTail);
        }
    }

    @Test
    @Tag("release:takeover")
    void when_aTokenWasRevoked_then_itMakesNoTakeover_afterACrashOrAtANodeThatMissedIt() {
        try (LocalCluster cluster = start(ClusterSpec.of("takeover-revoked", 3).withTokens(), 1)) {
            NodeProcess voter = cluster.nodes().get(0);
            NodeProcess crashed = cluster.nodes().get(1);
            NodeProcess behind = cluster.nodes().get(2);
            JsonNode revoked = token(voter, Map.of());
            JsonNode valid = token(voter, Map.of());
            done("it is known", () -> with(valid, behind).call("GET", "/v1/cluster"));
            restart(crashed); // the tokens are on its disk
            Restarts.terminate(List.of(behind));
            done(
                    "the revocation",
                    () -> voter.client()
                            .call("DELETE", TOKENS + "/" + revoked.path("id").asText()));
            put(voter, "k", "v");
            assertEquals("v", get(crashed, "k"));
            cluster.killAll();

            crashed.start();
            assertEquals(200, plan(with(valid, crashed)).status());
            assertFalse(with(revoked, crashed).call("GET", PLAN).ok());

            behind.start();
            assertEquals(200, plan(with(valid, behind)).status());
            assertEquals(401, plan(with(revoked, behind)).status());
            assertEquals(
                    401,
                    with(revoked, behind)
                            .post(PLAN, Map.of("lost", List.of(voter.id())))
                            .status());
        }
    }

    @Test
    @Tag("release:takeover")
    void when_aTokenExpiresDuringTheOutage_then_itStaysExpired() {
        try (LocalCluster cluster = start(ClusterSpec.of("takeover-expired", 2).withTokens(), 1)) {
            NodeProcess voter = cluster.nodes().get(0);
            NodeProcess observer = cluster.nodes().get(1);
            KvClient client = with(token(voter, Map.of("ttl", "10s")), observer);
            done("it is known", () -> client.call("GET", "/v1/cluster"));
            voter.kill9();
            Poll.until("it expires", () -> client.call("GET", "/v1/cluster").status() == 401);

            takeOver(cluster, observer, List.of(voter));

            assertEquals(401, client.call("GET", "/v1/cluster").status());
        }
    }

    @Test
    @Tag("release:takeover")
    void when_certificatesAreWrong_then_aQuorumIsNotLost_andNothingIsDecided(@TempDir Path folder) throws IOException {
        try (LocalCluster cluster =
                start(ClusterSpec.of("takeover-certificates", 2).withTls(), 1)) {
            NodeProcess voter = cluster.nodes().get(0);
            NodeProcess observer = cluster.nodes().get(1);
            Tool.of("bin/trivet", "certs", folder, "--config", observer.config())
                    .checked();
            Path key = folder.resolve(observer.id() + ".key");
            observer.kill9();
            observer.start(List.of(
                    "--set", "raft.tls.certificate=" + folder.resolve(observer.id() + ".crt"),
                    "--set", "raft.tls.key=" + key,
                    "--set", "raft.tls.ca=" + folder.resolve("ca.crt")));

            Reply.Response refused = plan(observer.client());
            assertTrue(refused.text().contains("these members run, but cannot be asked: node1 ("), refused::text);

            voter.kill9();
            assertEquals(200, plan(observer.client()).status());
            Files.copy(folder.resolve(voter.id() + ".key"), key, StandardCopyOption.REPLACE_EXISTING);

            Reply.Response halfReplaced =
                    (Reply.Response) observer.client().post(PLAN, Map.of("lost", List.of(voter.id())));
            assertTrue(halfReplaced.text().contains("node2 could not restart"), halfReplaced::text);
            assertFalse(
                    Files.readString(observer.dataDir().resolve("node.json")).contains("\"takeover\""));
        }
    }

    /** Its store has only the leader's snapshot, which is older than its addition. */
    @Test
    @Tag("release:takeover")
    void when_theOnlySurvivorWasKilledBeforeItsFirstSnapshot_then_itTakesOverWithItsRevision() {
        ClusterSpec spec = ClusterSpec.of("takeover-new-member", 2);
        try (LocalCluster cluster = Clusters.layOut(spec)) {
            NodeProcess voter = cluster.nodes().get(0);
            NodeProcess survivor = cluster.nodes().get(1);
            cluster.form(1, Clusters.PATIENCE);
            voter.kill9();
            voter.start(List.of("--set", "raft.snapshot_log_entries=5"));
            SnapshotFiles.awaitMore(List.of(voter), 2, () -> put(voter, "k", "early"));
            restart(voter);
            cluster.join(survivor, true, Clusters.PATIENCE);
            IntStream.range(0, 100).forEach(i -> put(voter, "k", "v" + i));
            long revision = Restarts.revision(cluster);
            cluster.killAll();
            survivor.start();

            String output = takeOver(cluster, survivor, List.of(voter));

            assertTrue(output.contains("up to revision " + revision + "."), output);
            assertEquals("v99", get(survivor, "k"));
        }
    }

    @Test
    @Tag("release:takeover")
    void when_aRestoreMovesACrashedNodeAside_then_theRevisionsOfItsLogAreNotUsedAgain(@TempDir Path folder) {
        try (LocalCluster cluster = Clusters.start(ClusterSpec.of("restore-crashed", 1))) {
            NodeProcess node = cluster.nodes().get(0);
            String backup = folder.resolve("backup.trivet").toString();
            trivet(node, "snapshot", "save", backup).checked();
            IntStream.range(0, 20).forEach(i -> put(node, "k", "v" + i));
            long revision = Restarts.revision(cluster);
            node.kill9();

            Tool restore =
                    Tool.of("bin/restore", backup, "--config", node.config(), "--move-aside", "--bump-revision", "5");

            assertTrue(restore.messages().contains("is at revision " + revision), restore::toString);
        }
    }
}

package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.raft.storage.RaftMeta;
import io.trivet.statemachine.disk.Disk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes that start without the data that they had. The simulation tries the order of the steps; this is about JRaft and the files. */
@Tag("release:raft")
class RejoinTest extends ChangingCluster {
    private static final String[] THREE = {"n1", "n2", "n3"};
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);

    @BeforeEach
    void allowRejoins() {
        settings.addAll(List.of("cluster.rejoin=true", "raft.election_timeout=" + ELECTION_TIMEOUT.toMillis() + "ms"));
    }

    @Test
    @Tag("gate:raft")
    void when_aMemberStartsEmpty_then_itVotesAgain_andThatIsAuditedAndCounted() throws Exception {
        for (String id : THREE) {
            settings.add("audit.file=" + audit(id));
            start(id, THREE);
        }
        awaitReady(THREE);
        write("n1");
        lose("n3");
        rejoin("n3", THREE);

        assertEquals("kept", decided(() -> get("n3", "/v1/kv/k")).text());
        assertFalse(sample("n1", "trivet_member_rejoins_total").endsWith(" 0.0")
                && sample("n2", "trivet_member_rejoins_total").endsWith(" 0.0"));
        await(() -> (Files.readString(audit("n1")) + Files.readString(audit("n2")))
                .contains("\"op\":\"rejoin\",\"member\":\"n3\""));

        stop("n3");
        TestNode.deleteTree(folder.resolve("n3"));
        Files.move(lost("n3"), folder.resolve("n3"));
        start("n3", THREE);
        assertTrue(removed("n3").contains("was removed"));
    }

    @Test
    void when_twoOfFiveStartEmpty_then_bothRejoin() throws Exception {
        String[] five = {"n1", "n2", "n3", "n4", "n5"};
        startAll(five);
        write("n1");
        lose("n1");
        lose("n2");
        start("n1", five);
        rejoin("n2", five);
        awaitReady("n1");
        await(() -> hasVote("n1", "n1"));
        assertEquals("kept", decided(() -> get("n1", "/v1/kv/k")).text());
    }

    @Test
    void when_theLeaderLacksTheSetting_then_theNodeSaysSo_andCanBeReplaced() throws Exception {
        settings.add("cluster.rejoin=false");
        startAll(THREE);
        lose("n3");
        settings.add("cluster.rejoin=true");
        start("n3", THREE);
        awaitReason("n3", "cluster.rejoin is off on the leader");

        assertRemoved("n1", "n3");
        assertAdded("n1", "n3");
        awaitReady("n3");
    }

    @Test
    void when_anObserverRejoinsTooOften_then_itWaits() throws Exception {
        settings.add("cluster.max_rejoins_per_day=1");
        startAll("n1");
        startObserver("n2", "n1");
        lose("n2");
        start("n2", "n1", "n2");
        awaitReady("n2");
        assertEquals("observer", roles("n1").get("n2"));

        lose("n2");
        start("n2", "n1", "n2");
        awaitReason("n2", "cluster.max_rejoins_per_day");
    }

    @Test
    void when_aRequiredAuditLogFails_then_aRejoinWaitsForIt() throws Exception {
        Path logs = Files.createDirectory(folder.resolve("logs"));
        settings.addAll(List.of("audit.required=true", "audit.file=" + logs.resolve("n1")));
        startAll("n1");
        settings.add("audit.file=" + audit("n2"));
        startObserver("n2", "n1");
        lose("n2");
        Path away = Files.move(logs, folder.resolve("away"));
        await(() -> put("n1", "k", "v").text(), text -> text.contains("audit_unavailable"));
        start("n2", "n1", "n2");
        awaitReason("n2", "cannot write its audit log");

        Files.move(away, logs);
        awaitReady("n2");
        await(() -> Files.readString(logs.resolve("n1")).contains("\"op\":\"rejoin\""));
    }

    @Test
    void when_anEmptyNodeTakesTheNameOfARunningMember_then_itIsRefused() throws Exception {
        startAll("n1");
        startObserver("n2", "n1");
        settings.addAll(List.of(
                "data_dir=" + folder.resolve("other"),
                "raft.listen=127.0.0.2:" + address("n2").raftPort()));
        move("n2", address("n2").raft(), address("other").http());

        try (Node other = Node.start(config("n2", "n1", "n2"), Host.DEFAULT)) {
            await(() -> other.readiness().reason(), reason -> reason.contains("the leader finds another node"));
            assertEquals("observer", roles("n1").get("n2"));
        }
    }

    @Test
    @Tag("gate:raft")
    void when_mostOrAllAreEmpty_then_noClusterForms_andTheyNameTheWaysOut() throws Exception {
        startAll(THREE);
        settings.add("cluster.form=false");
        lose("n2");
        lose("n3");
        start("n2", THREE);
        start("n3", THREE);
        awaitReason("n2", "trivet takeover --endpoint");

        lose("n1");
        settings.add("cluster.form=true");
        start("n1", THREE);
        awaitReason("n1", "waits for n2, which has cluster.form off");
        awaitReason("n2", "all members have empty data directories");
    }

    @Test
    @Tag("gate:raft")
    void when_aRemovedMemberIsAddedAgain_then_itsOldDataIsMovedAside() throws Exception {
        startAll("n1");
        startObserver("n2", "n1");
        assertRemoved("n1", "n2");
        removed("n2");
        stop("n2");
        assertTrue(refusal("n2", "n1", "n2").contains("was removed from cluster"));
        startObserver("n2", "n1");

        stop("n2"); // this time it misses its removal
        assertRemoved("n1", "n2");
        startObserver("n2", "n1");

        try (Stream<Path> files = Files.list(folder.resolve("n2"))) {
            assertEquals(
                    1,
                    files.filter(aside -> Files.exists(aside.resolve("raft/log")))
                            .count());
        }
    }

    /** Leaves all nodes stopped. n3 still counts the address of n2, whose new instance has no more of the log than n3. */
    private void sleepThroughRejoin() throws Exception {
        startAll(THREE);
        await(() -> put("n1", "first", "raises the level").status() < 300);
        stop("n3");
        await(() -> observe("n1", "n3", true).status() < 300);
        await(() -> observe("n1", "n2", true).status() < 300);
        write("n1");
        lose("n2");
        start("n2", THREE);
        awaitReady("n2");
        stopAll();
        TestNode.deleteTree(lost("n2"));
        TestNode.copyAsCrashed(folder.resolve("n3"), lost("n2"));
        keepBeginningOfLog("n2");
    }

    @Test
    void when_aVoterHasLostItsLog_then_aSleeperAndANewcomerDoNotVouchForIt() throws Exception {
        sleepThroughRejoin();
        Disk.deleteTree(folder.resolve("n1/raft"));
        Disk.deleteTree(folder.resolve("n1/store"));
        start("n2", THREE);
        start("n3", THREE);
        cluster.nodes().values().forEach(node -> node.started().join());
        start("n1", THREE);
        awaitReason("n1", "for the voters at [" + address("n2").raft() + "]");
    }

    @Test
    void when_onlyASleeperAndANewcomerAreLeft_then_theyAreNoQuorumThatPreventsATakeover() throws Exception {
        sleepThroughRejoin();
        start("n2", THREE);
        start("n3", THREE);
        cluster.nodes().values().forEach(node -> node.started().join());
        await(() -> post("n3", "/v1/cluster/takeover", "{\"lost\":[\"n1\"]}"), response -> response.status() == 200);
        write("n2");
    }

    @Test
    void when_aVoterHasSleptThroughARejoin_then_itFindsNoQuorumWithTheNewcomer() throws Exception {
        sleepThroughRejoin();
        start("n2", THREE);
        start("n3", THREE);
        assertNoLeader("n3");
        start("n1", THREE);
        assertEquals("kept", decided(() -> get("n3", "/v1/kv/k")).text());
    }

    @Test
    void when_aNewcomerHasTheAddressOfAFormerSingleVoter_then_itDoesNotElectItself() throws Exception {
        startAll("n1");
        stop("n1");
        TestNode.copyAsCrashed(folder.resolve("n1"), lost("n1"));
        startAll("n1");
        for (String id : List.of("n2", "n3")) {
            assertAdded("n1", id);
            rejoin(id, THREE);
        }
        write("n1");
        stop("n1");
        TestNode.deleteTree(folder.resolve("n1"));
        rejoin("n1", THREE);
        stopAll();
        keepBeginningOfLog("n1");
        long term = RaftMeta.read(folder.resolve("n1/raft")).term();

        start("n1", THREE);
        assertNoLeader("n1");
        assertEquals(term + 1, RaftMeta.read(folder.resolve("n1/raft")).term(), "it has tried once");
        start("n2", THREE);
        assertEquals("kept", decided(() -> get("n1", "/v1/kv/k")).text());
    }

    /** Leaves a stopped newcomer as if it had received only the entries in {@link #lost}. */
    private void keepBeginningOfLog(String id) throws Exception {
        for (String part : List.of("raft", "store")) {
            TestNode.deleteTree(folder.resolve(id).resolve(part));
            Files.move(lost(id).resolve(part), folder.resolve(id).resolve(part));
        }
        for (String member : THREE) {
            Files.deleteIfExists(folder.resolve(member).resolve("raft/meta/marks"));
        }
    }

    private void assertNoLeader(String asked) throws Exception {
        cluster.nodes().values().forEach(node -> node.started().join());
        long end = System.nanoTime() + 8 * ELECTION_TIMEOUT.toNanos();
        await(() -> {
            assertFalse(roles(asked).containsValue("leader"));
            return System.nanoTime() - end > 0;
        });
    }

    private void write(String node) throws Exception {
        await(() -> put(node, "k", "kept").status() < 300);
    }

    private void lose(String id) throws Exception {
        stop(id);
        Disk.deleteTree(lost(id));
        Files.move(folder.resolve(id), lost(id));
    }

    private Path lost(String id) {
        return folder.resolve("lost-" + id);
    }

    private Path audit(String id) {
        return folder.resolve(id + ".audit");
    }

    private void rejoin(String id, String... members) throws Exception {
        start(id, members);
        awaitReady(id);
        await(() -> hasVote(id, id));
    }

    private void awaitReason(String id, String reason) throws Exception {
        await(() -> readyz(id).text(), text -> text.contains(reason));
    }
}

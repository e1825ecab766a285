package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.trivet.server.RawHttp.Answer;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.directory.NodeIdentity.State;
import io.trivet.server.directory.Takeover;
import io.trivet.server.raft.takeover.LogFork;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.storage.StoreOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The members that are left become a cluster of their own. The voters are called a, and the observers b. */
class TakeoverTest extends ChangingCluster {
    private static final String PATH = "/v1/cluster/takeover";
    private static final long BILLION = 1_000_000_000;
    private static final String ROOT = "a-root-token-for-the-takeover";

    @Test
    @Tag("release:takeover")
    void when_theVotersAreLost_then_theObserversGoOnAndTheVotersStayOut() throws Exception {
        startSites(List.of("a1", "a2"), List.of("b1", "b2", "b3"));
        String lease = json(decided(() -> post("a1", "/v1/leases", "{\"ttl\":\"1h\"}")))
                .path("id")
                .asText();
        assertEquals("409 majority_answers", told(takeOver("b1", "a1", "a2")));
        stop("b1");
        write("a1", "late", "b1 lacks it");
        await(() -> get("b3", "/v1/kv/late").status() == 200);
        long revision = status("b3").path("revision").asLong();
        stop("b2");
        stop("a2");
        stop("a1");
        start("b1", "a1", "a2", "b1");
        start("b2", "a1", "a2", "b2");

        JsonNode plan =
                json(await(() -> get("b1", PATH), answer -> answer.text().contains("\"b1\",\"b2\",\"b3\"")));
        assertEquals(revision, plan.path("revision").asLong());
        assertEquals("[\"a1\",\"a2\"]", plan.path("lost").toString());
        assertFalse(plan.path("newest").asText().equals("b1") || status("b1").has("takeover"));

        List<CompletableFuture<JsonNode>> atOnce = List.of("b1", "b2", "b3").stream()
                .map(id -> OwnThread.call(() -> takenOver(id, "a2", "a1")))
                .toList();
        JsonNode done = atOnce.get(0).join();
        atOnce.forEach(answer -> assertEquals(done, answer.join()));
        awaitVoters("b1", "b2", "b3");
        for (String id : List.of("b1", "b2", "b3")) {
            assertEquals("b1 lacks it", read(id, "late"));
            assertEquals(done, status(id).path("takeover"));
            assertEquals(done, takenOver(id, "a1", "a2"));
        }
        long raised = status("b1").path("revision").asLong();
        assertTrue(raised >= revision + BILLION);
        assertEquals("410 compacted", told(decided(() -> get("b2", "/v1/kv/late?revision=" + revision))));
        String page = "{\"key\":\"YQ==\",\"range_end\":\"eg==\",\"revision\":" + raised + "}";
        assertEquals(200, decided(() -> post("b2", "/v3/kv/range", page)).status());
        assertEquals(200, decided(() -> get("b2", "/v1/leases/" + lease)).status());
        write("b1", "new", "only at b");

        start("a1", "a1", "a2");
        start("a2", "a1", "a2");
        for (String id : List.of("a1", "a2")) {
            String advice = removed(id);
            assertTrue(advice.contains("after revision " + revision) && advice.contains("member add " + id), advice);
            assertTrue(node(id).started().isCompletedExceptionally(), "it has taken part in Raft");
            stop(id);
        }
        assertTrue(refusal("a1", "a1", "a2").contains("since the takeover of"));

        TestNode.deleteTree(folder.resolve("a1"));
        start("a1", "a1", "b1", "b2", "b3");
        assertAdded("b1", "a1");
        awaitVoters("a1", "b1", "b2", "b3");
        assertEquals("only at b", read("a1", "new"));
        assertEquals("409 majority_answers", told(takeOver("b1", "a1", "a2")));
    }

    @Test
    @Tag("gate")
    void when_oneVoterIsLeftAndHasCrashed_then_itIsAClusterOfOneWithItsWholeLog() throws Exception {
        startAll("a1", "a2");
        write("a1", "k", "acknowledged");
        await(() -> addObserver("a1", "b1").status() < 500 && roles("a1").containsKey("b1"));
        crash("a1");
        stop("a2");
        start("a1", "a1", "a2");

        // Only its log knows the observer, as its store has lost all that was in memory.
        Answer refused = await(() -> takeOver("a1", "a2"), TakeoverTest::isSettled);
        assertTrue(refused.text().contains("do not respond either: b1;"), refused::text);
        takenOver("a1", "a2", "b1");
        awaitVoters("a1");
        assertEquals("acknowledged", read("a1", "k"));

        // etcd's clients list anew, and read their later pages at the revision of the first.
        String page = "{\"key\":\"aw==\",\"revision\":" + status("a1").path("revision") + "}";
        write("a1", "k", "later");
        Answer read = decided(() -> post("a1", "/v3/kv/range", page));
        assertEquals(200, read.status(), read::text);
    }

    /** The decision is on the source's disk alone, and its first attempt at the log ended before the data folder has noted that. */
    @Test
    @Tag("gate")
    void when_allCrashRightAfterTheDecision_then_theTakeoverFinishesByItself() throws Exception {
        startSites(List.of("a1"), List.of("b1", "b2", "b3"));
        write("a1", "k", "before");
        await(() -> read("b2", "k").equals("before"));
        stop("b2");
        assertEquals("before", read("b1", "k")); // b1 now has all that b2 has, also the leader's own entries
        stop("b1");
        long committed = appliedIndex("b1");
        write("a1", "k", "only a1 and b3 have it");
        await(() -> read("b3", "k").startsWith("only"));
        stopAll();
        decide("b1", committed, "b1", "b2", "b3");
        try (DataDirectory source = DataDirectory.stopped(folder.resolve("b1"));
                Store store = Store.open(source.store(), clusterId, new StoreOptions(1 << 20, 1 << 20, 1 << 20))) {
            NodeIdentity decided = source.identity();
            LogFork.complete(source, store);
            source.update(decided);
        }

        start("b2", "a1", "b2");
        start("b1", "a1", "b1");
        awaitReady("b1", "b2");
        assertEquals("before", read("b2", "k"));
        assertEquals(1, status("b2").path("revision").asLong() / BILLION, "how often the revision was raised");

        start("b3", "a1", "b3");
        assertTrue(removed("b3").endsWith("member replace b3"), "it has applied what the others lack");
    }

    @Test
    @Tag("gate")
    void when_theSourceIsLostRightAfterItsDecision_then_theOthersTakeOverFromIt() throws Exception {
        startSites(List.of("a1"), List.of("b1", "b2"));
        write("a1", "k", "v");
        await(() -> read("b2", "k").equals("v"));
        stopAll();
        decide("b1", Long.MAX_VALUE, "b1", "b2");
        Incarnation first;
        try (DataDirectory source = DataDirectory.stopped(folder.resolve("b1"));
                DataDirectory told = DataDirectory.stopped(folder.resolve("b2"))) {
            first = source.identity().incarnation();
            told.update(told.identity().admitted(first).with(State.TAKING_OVER, NodeIdentity.EMPTY));
        }
        start("b2", "a1", "b2");

        assertEquals(first.id(), takenOver("b2", "a1").path("id").asText());
        takenOver("b2", "b1");
        awaitVoters("b2");
        assertEquals("v", read("b2", "k"));
        start("b1", "a1", "b1");
        assertTrue(removed("b1").contains("consists of b2."));
        start("a1", "a1"); // not earlier, or it may hear of the first takeover from b1
        assertTrue(removed("a1").contains("consists of b2."));
    }

    @Test
    @Tag("gate")
    void when_othersHaveTakenOverWithoutHearingOfTheDecision_then_itsSourceEnds() throws Exception {
        startSites(List.of("a1"), List.of("b1", "b2"));
        stopAll();
        decide("b1", Long.MAX_VALUE, "b1", "b2");
        start("b2", "a1", "b2");
        takenOver("b2", "a1", "b1");
        awaitVoters("b2");
        start("b1", "a1", "b1");
        assertTrue(removed("b1").contains("consists of b2."));
    }

    @Test
    @Tag("gate")
    void when_aDamagedNodeIsLeftOut_then_itExitsAtEachStart() throws Exception {
        startSites(List.of("a1"), List.of("b1"));
        write("a1", "k", "v");
        stop("a1");
        takenOver("b1", "a1");
        awaitVoters("b1");
        corruptLog("a1");

        for (int start = 0; start < 2; start++) {
            start("a1", "a1");
            assertTrue(removed("a1").contains("consists of b1."));
            stop("a1");
        }
    }

    /** The drill's node is still in its configuration, and no member runs that could object. */
    @Test
    @Tag("gate")
    void when_aRemovedNodeHasTakenOver_then_aDamagedMemberWaitsForItsOwnCluster() throws Exception {
        startSites(List.of("a1", "a2"), List.of("b1"));
        stop("b1");
        assertRemoved("a1", "b1");
        write("a2", "k", "v");
        stopAll();
        start("b1", "a1", "a2", "b1");
        takenOver("b1", "a1", "a2");
        corruptLog("a1");

        start("a1", "a1", "a2", "b1");
        await(() -> readyz("a1").text().contains("and waits for"));
        start("a2", "a1", "a2");
        awaitReady("a1");
        assertEquals("v", read("a1", "k"));
    }

    @Test
    @Tag("gate")
    void when_aDamagedNodeHasMissedItsOwnTakeover_then_itAsksToBeReplaced() throws Exception {
        startSites(List.of("a1"), List.of("b1", "b2"));
        write("a1", "k", "v");
        await(() -> read("b2", "k").equals("v"));
        stopAll();
        decide("b1", Long.MAX_VALUE, "b1", "b2");
        corruptLog("b2");
        start("b1", "a1", "b1");

        assertTrue(refusal("b2", "a1", "b2").contains("member replace b2"));
    }

    @Test
    @Tag("gate")
    void when_theSourceLosesWritesRightAfterItsDecision_then_itStaysDown() throws Exception {
        startSites(List.of("a1"), List.of("b1"));
        write("a1", "k", "the last value");
        await(() -> read("b1", "k").equals("the last value"));
        crash("b1");
        stop("a1");
        decide("b1", Long.MAX_VALUE, "b1");
        TestNode.cutLogAt(folder.resolve("b1"), "the last value");

        assertTrue(refusal("b1", "a1", "b1").contains("--salvage"));
    }

    /** Its own log is empty, and its configuration does not have the source as a voter. */
    @Test
    @Tag("release:takeover")
    void when_aMemberHasOnlyASnapshot_then_itVotesForTheSource() throws Exception {
        startSites(List.of("a1"), List.of("b1", "b2"));
        stop("b2");
        stop("a1");
        snapshotLogEntries = 1;
        start("a1", "a1");
        awaitReady("a1");
        cutLog("a1");
        write("a1", "k", "last");
        await(() -> read("b1", "k").equals("last"));
        await(() -> figure("a1", "trivet_snapshot_index") == figure("a1", "trivet_raft_applied_index"));
        start("b2", "a1", "b2");
        awaitReady("b1", "b2");
        assertEquals(1, figure("b2", "trivet_snapshot_install_seconds_count"));
        stop("a1");

        assertEquals("b1", takenOver("b2", "a1").path("newest").asText());
        awaitVoters("b1", "b2");
        assertEquals("last", read("b2", "k"));

        // The same command does not pass for a second takeover, when the new cluster has lost its majority too.
        stop(leader("b1"));
        String left = cluster.nodes().keySet().iterator().next();
        await(() -> told(takeOver(left, "a1")).equals("409 lost_differs"));
    }

    @Test
    @Tag("gate")
    void when_theOldSiteIsBackAndLostAgain_then_theSameNamesMakeASecondTakeover() throws Exception {
        startSites(List.of("a1"), List.of("b1"));
        stop("a1");
        JsonNode first = takenOver("b1", "a1");
        awaitVoters("b1");
        await(() -> figure("b1", "trivet_snapshot_index") > 0);
        TestNode.deleteTree(folder.resolve("a1"));
        assertAdded("b1", "a1");
        start("a1", "a1", "b1");
        awaitVoters("a1", "b1");
        write("a1", "k", "v");
        crash("b1");
        stop("a1");

        start("b1", "a1", "b1");
        assertNotEquals(first.path("id"), takenOver("b1", "a1").path("id"));
        awaitVoters("b1");
        assertEquals("v", read("b1", "k"));
    }

    @Test
    @Tag("gate")
    void when_theOldMajorityRanOnItsOwn_then_itEndsOnceItReachesTheNewCluster() throws Exception {
        startSites(List.of("a1"), List.of("b1"));
        stop("a1");
        takenOver("b1", "a1");
        write("b1", "k", "at b");
        stop("b1");
        start("a1", "a1");
        write("a1", "k", "at a");

        start("b1", "a1", "b1");
        assertTrue(removed("a1").contains("since the takeover of"));
        assertEquals("at b", read("b1", "k"));
    }

    @Test
    @Tag("gate")
    void when_tokensAreOn_then_aTakeoverNeedsOneThatMayOperate() throws Exception {
        startSites(List.of("a1"), List.of("b1"));
        stopAll();
        settings.add("auth.root_token=" + ROOT);
        settings.add("raft.election_timeout=500ms");
        start("a1", "a1");
        start("b1", "a1", "b1");
        String reader = token("{\"access\":\"read\",\"prefix\":\"\"}");
        String operator = token("{\"access\":\"operate\"}");
        await(() -> as(operator, "GET", "/v1/auth/tokens/self", "").status() == 200);
        stop("a1");

        String lost = "{\"lost\":[\"a1\"]}";
        assertEquals("401 unauthenticated", told(post("b1", PATH, lost)));
        assertEquals("403 forbidden", told(as(reader, "POST", PATH, lost)));
        assertEquals("400 invalid_json", told(as(operator, "POST", PATH, "{\"lost\":\"a1\"}")));
        assertEquals("400 invalid_json", told(as(operator, "POST", PATH, "{\"lost\":[1]}")));
        assertFalse(json(as(reader, "GET", "/v1/cluster", "")).has("takeover"));
        await(() -> as(operator, "POST", PATH, lost).status() == 200);
        await(() -> as(reader, "GET", "/v1/kv/none", "").status() == 404);
    }

    // ------------------------------------------------------------------ helpers

    private void startSites(List<String> voters, List<String> observers) throws Exception {
        startAll(voters.toArray(String[]::new));
        for (String id : observers) {
            startObserver(id, voters.toArray(String[]::new));
        }
    }

    /** Leaves the folder of a stopped node as its decision to take over from a1 does. */
    private void decide(String source, long committedIndex, String... ids) throws Exception {
        List<Member> members = new ArrayList<>();
        for (String id : ids) {
            try (DataDirectory data = DataDirectory.stopped(folder.resolve(id))) {
                Address at = address(id);
                members.add(new Member(id, data.identity().instance(), at.raft(), "127.0.0.1:" + at.http()));
            }
        }
        try (DataDirectory data = DataDirectory.stopped(folder.resolve(source))) {
            Takeover takeover = new Takeover(
                    Instant.now(),
                    List.of(data.identity().incarnation().id()),
                    source,
                    List.of(ids),
                    List.of("a1"),
                    List.of(),
                    committedIndex,
                    1,
                    Duration.ZERO,
                    1_000,
                    0,
                    Map.of());
            Incarnation formation = new Incarnation(NodeIdentity.random(), members, takeover, 0);
            data.update(data.identity().admitted(formation).with(State.TAKING_OVER, NodeIdentity.EMPTY));
        }
    }

    /** The applied index of a stopped node. */
    private long appliedIndex(String node) {
        try (DataDirectory data = DataDirectory.stopped(folder.resolve(node));
                Store store = Store.open(data.store(), clusterId, new StoreOptions(1 << 20, 1 << 20, 1 << 20))) {
            return store.appliedIndex();
        }
    }

    private Answer takeOver(String node, String... lost) throws Exception {
        return post(node, PATH, JSON.writeValueAsString(Map.of("lost", lost)));
    }

    private JsonNode takenOver(String node, String... lost) throws Exception {
        Answer answer = await(() -> takeOver(node, lost), TakeoverTest::isSettled);
        assertEquals(200, answer.status(), answer::text);
        return json(answer);
    }

    private static boolean isSettled(Answer answer) {
        return isDecided(answer) && !answer.text().contains("not_settled");
    }

    /** Waits until these are all members, and each serves and sees all vote. */
    private void awaitVoters(String... ids) throws Exception {
        for (String id : ids) {
            await(() -> {
                Map<String, String> roles = roles(id);
                return List.copyOf(roles.keySet()).equals(List.of(ids))
                        && roles.containsValue("leader")
                        && List.of("leader", "follower").containsAll(roles.values());
            });
        }
        awaitReady(ids);
    }

    private void write(String node, String key, String value) throws Exception {
        await(() -> put(node, key, value).status() < 300);
    }

    private String read(String node, String key) throws Exception {
        return decided(() -> get(node, "/v1/kv/" + key)).text();
    }

    private JsonNode status(String node) throws Exception {
        return json(decided(() -> get(node, "/v1/cluster")));
    }

    private double figure(String node, String metric) throws Exception {
        String sample = sample(node, metric);
        return Double.parseDouble(sample.substring(sample.lastIndexOf(' ')));
    }

    private static JsonNode json(Answer answer) throws Exception {
        return JSON.readTree(answer.body());
    }

    private String token(String permission) throws Exception {
        return json(decided(() -> as(ROOT, "POST", "/v1/auth/tokens", "{\"allow\":[" + permission + "]}")))
                .path("token")
                .asText();
    }

    private Answer as(String token, String method, String path, String body) throws Exception {
        return RawHttp.ask(address("b1").http(), method, path, body, "Authorization", "Bearer " + token);
    }
}

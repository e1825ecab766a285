package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.server.RawHttp.Answer;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.raft.peer.Introduction;
import io.trivet.server.raft.peer.Newcomer;
import io.trivet.server.raft.peer.PeerCodec;
import io.trivet.server.raft.peer.PeerRequest;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.raft.peer.TestMembers;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Who may take part: forming a cluster, joining it, leaving it, and coming back without one's data. */
class MembershipTest extends ChangingCluster {
    @Test
    void when_allMembersAreThere_then_theyFormTheCluster() throws Exception {
        start("n1", "n1", "n2", "n3");
        start("n2", "n1", "n2", "n3");
        await(() -> readyz("n2").text().contains("waits for n3"));
        await(() -> readyz("n2").text().contains(address("n3").raft() + ": Connection refused"));
        assertEquals(200, get("n1", "/livez").status());
        assertEquals(503, readyz("n1").status());
        Answer refused = put("n1", "early", "x");
        assertEquals(503, refused.status());
        assertTrue(refused.text().contains("not_applied"), refused::text);

        start("n3", "n1", "n2", "n3");
        awaitReady("n1", "n2", "n3");
        await(() -> put("n3", "k", "v").status() < 300);
        assertEquals("v", get("n1", "/v1/kv/k").text());
    }

    @Test
    void when_membersAreListedDifferently_then_theyDoNotFormACluster() throws Exception {
        start("n1", "n1", "n2");
        start("n2", "n1", "n2", "n3");
        await(() -> readyz("n1").text().contains("lists other members"));
        await(() -> readyz("n1").text().contains("n3 is listed there only"));
        await(() -> readyz("n2").text().contains("n3 is listed here only"));
    }

    @Test
    void when_memberIsOfAnotherCluster_then_theOthersSayOfWhich() throws Exception {
        start("n1", "n1", "n2");
        clusterId = "typo";
        start("n2", "n1", "n2");
        await(() -> readyz("n1").text().contains("this node belongs to another cluster, typo"));
        await(() -> readyz("n2").text().contains("this node belongs to another cluster, test"));
    }

    @Test
    @Tag("gate")
    void when_memberIsAdded_then_itBecomesAVoter_and_canBeRemovedAgain() throws Exception {
        startAll("n1", "n2", "n3");
        put("n1", "k", "before");
        start("n4", "n1", "n2", "n3", "n4");
        await(() -> readyz("n4").text().contains("with --observer if it is not to vote: trivet member add n4 "));

        assertAdded("n2", "n4");
        awaitReady("n4");
        assertEquals("before", get("n4", "/v1/kv/k").text());
        await(() -> hasVote("n1", "n4"));
        assertEquals(List.of("n1", "n2", "n3", "n4"), List.copyOf(roles("n4").keySet()));
        assertEquals("409 member_exists", told(add("n1", "n4")));

        assertRemoved("n3", "n4");
        assertTrue(removed("n4").contains("n4 was removed"));
        assertEquals("404 unknown_member", told(remove("n3", "n4")));
        assertEquals(List.of("n1", "n2", "n3"), List.copyOf(roles("n2").keySet()));
        stop("n4");
        assertTrue(refusal("n4", "n1", "n2", "n3", "n4").contains("was removed from cluster"));
    }

    @Test
    @Tag("gate")
    void when_aMemberObserves_then_itServesEverything_andCountsInNoMajority() throws Exception {
        startAll("n1", "n2", "n3");
        put("n1", "k", "before");
        assertEquals(201, addObserver("n2", "n4").status());
        start("n4", "n1", "n2", "n3", "n4");
        awaitReady("n4");
        assertEquals("before", get("n4", "/v1/kv/k").text());
        assertTrue(put("n4", "k", "through it").status() < 300);
        assertEquals("through it", get("n4", "/v1/kv/k").text());
        await(() -> "observer".equals(roles("n1").get("n4")));
        assertEquals("503 transfer_failed", told(post("n1", "/v1/cluster/leader", "{\"to\":\"n4\"}")));

        stop("n2");
        await(() -> put("n4", "k", "two vote"), answer -> answer.status() < 300);
        stop("n3");
        assertTrue(put("n1", "k", "one votes").status() >= 500);
        await(() -> readyz("n4").status() == 503);
        start("n3", "n1", "n2", "n3");
        awaitReady("n1", "n4");
    }

    @Test
    @Tag("gate")
    void when_anObserverIsPromoted_then_itVotes_untilItIsDemoted() throws Exception {
        startAll("n1", "n2", "n3");
        assertEquals(201, addObserver("n1", "n4").status());
        start("n4", "n1", "n2", "n3", "n4");
        awaitReady("n4");
        assertEquals(200, observe("n4", "n4", false).status());
        await(() -> hasVote("n4", "n4"));
        assertEquals(200, observe("n2", "n4", false).status(), "it is what it is to be");
        await(() -> post("n1", "/v1/cluster/leader", "{\"to\":\"n4\"}").status() == 200);
        assertTrue(put("n1", "k", "v").status() < 300);

        String other = "n1";
        assertEquals(200, observe(other, "n4", true).status(), "the leader steps down");
        await(() -> roles(other).get("n4").equals("observer"));
        awaitReady("n4");
        assertEquals("v", get("n4", "/v1/kv/k").text());
        assertEquals("404 unknown_member", told(observe("n1", "n5", false)));
        assertEquals("400 invalid_json", told(send("PUT", "n1", "/v1/cluster/members/n4", "{}")));

        assertRemoved("n1", "n4");
        assertTrue(removed("n4").contains("was removed"));
    }

    @Test
    void when_onlyObserversWouldBeLeft_then_theChangeIsRefused() throws Exception {
        startAll("n1");
        assertEquals(201, addObserver("n1", "n2").status());
        assertEquals("unreachable", roles("n1").get("n2"));
        assertEquals("409 quorum_at_risk", told(remove("n1", "n1")));
        assertEquals("409 quorum_at_risk", told(observe("n1", "n1", true)));
        assertEquals(201, add("n1", "n3").status(), "an observer that is away holds up nothing");
    }

    /** With the leader it is a majority of three, and not of four; see {@code ReadQuestions}. */
    @Test
    @Tag("gate")
    void when_followerIsRead_then_itsQuestionConfirmsTheLeader_unlessThereAreFourVoters() throws Exception {
        startAll("n1", "n2", "n3");
        await(this::isAnsweredAtOnce);

        start("n4", "n1", "n2", "n3", "n4");
        await(() -> readyz("n4").text().contains("waits to be added"));
        assertAdded("n1", "n4");
        await(() -> hasVote("n1", "n4")); // it has its vote
        await(() -> !isAnsweredAtOnce());
        for (int i = 0; i < 10; i++) {
            assertFalse(isAnsweredAtOnce());
        }
        assertRemoved("n1", "n4");
        await(this::isAnsweredAtOnce);
    }

    /** A write and a read, through another node: it sees the write, whatever the leader does to tell it so. */
    private boolean isAnsweredAtOnce() throws Exception {
        String leader = leader("n1");
        String follower = leader.equals("n1") ? "n2" : "n1";
        String answered = "trivet_read_questions_total{took=\"none\"} ";
        String before = sample(leader, answered);
        String value = "v" + System.nanoTime();
        assertTrue(put(leader, "k", value).status() < 300);
        assertEquals(value, get(follower, "/v1/kv/k").text());
        return !sample(leader, answered).equals(before);
    }

    @Test
    @Tag("gate")
    void when_aNodesBuildIsOlderThanTheCluster_then_itCannotJoin() throws Exception {
        startAll("n1");
        await(() -> JSON.readTree(get("n1", "/v1/cluster").body()).path("level").asInt() == Level.NEWEST);
        assertAdded("n1", "n2");
        try (TestMembers network = new TestMembers()) {
            byte[] old = PeerCodec.encode(new Newcomer(NodeIdentity.fresh("n2", clusterId), 1, false));
            NodeConfig.Address n1 = NodeConfig.Address.parse(address("n1").raft());
            PeerResponse answer = network.transport
                    .ask(
                            n1,
                            PeerRequest.Kind.JOIN,
                            old,
                            Deadline.after(Duration.ofSeconds(20), SystemScheduler.INSTANCE))
                    .get();
            assertEquals(
                    "n2 cannot join: the cluster has level " + Level.NEWEST
                            + ", and its build understands up to 1; upgrade it",
                    answer.message());
        }
        start("n2", "n1", "n2");
        awaitReady("n2");
    }

    @Test
    void when_aNewNodeLacksTheRootToken_then_itDoesNotJoin() throws Exception {
        start("n3", "n1", "n3"); // without a root token, so the cluster stores no requirement
        settings.add("auth.root_token=the-root-token-of-this-test");
        start("n1", "n1", "n3");
        awaitReady("n1");
        settings.clear();
        String refusal = refusal("n2", "n1", "n2");
        assertTrue(refusal.contains("n1 requires tokens"), refusal);
    }

    @Test
    void when_theClusterIsNewerThanThisBuild_then_theNodeEnds() throws Exception {
        Member n1 = new Member("n1", "one", address("n1").raft(), "127.0.0.1:1");
        Incarnation formation = new Incarnation("f", List.of(n1), null, 0);
        Introduction told = new Introduction(
                NodeIdentity.fresh("n1", clusterId).admitted(formation),
                new Membership(1, List.of(n1), List.of()),
                Level.NEWEST + 1,
                true,
                1,
                "",
                false,
                false);
        try (TestMembers network = new TestMembers()) {
            network.serve(
                    NodeConfig.Address.parse(n1.raft()),
                    question -> CompletableFuture.completedFuture(PeerResponse.ok(PeerCodec.encode(told))));
            String refusal = refusal("n2", "n1", "n2");
            assertTrue(
                    refusal.contains("the cluster of n1 has level " + (Level.NEWEST + 1)
                            + ", this build understands up to " + Level.NEWEST + ": upgrade this node"),
                    refusal);
        }
    }

    @Test
    @Tag("gate")
    void when_leaderIsRemoved_then_theOthersGoOn() throws Exception {
        startAll("n1", "n2", "n3");
        String leader = leader("n1");
        String other = leader.equals("n1") ? "n2" : "n1";
        put("n1", "k", "v");
        assertRemoved(leader, leader);
        removed(leader);
        await(() -> put(other, "k", "w").status() == 204);
        await(() -> get(other, "/v1/kv/k").text().equals("w"));
    }

    @Test
    @Tag("gate")
    void when_followerIsCutOffWhileItIsRemoved_then_itLearnsItLater() throws Exception {
        startAll("n1", "n2", "n3");
        String gone = leader("n1").equals("n3") ? "n2" : "n3";
        stop(gone);
        assertRemoved("n1", gone);
        start(gone, "n1", "n2", "n3");
        assertTrue(removed(gone).contains("was removed"));
    }

    @Test
    @Tag("gate")
    void when_quorumWouldBeLost_then_removalIsRefused() throws Exception {
        startAll("n1", "n2", "n3");
        String leader = leader("n1");
        String dead = leader.equals("n3") ? "n2" : "n3";
        String alive = List.of("n1", "n2", "n3").stream()
                .filter(id -> !id.equals(leader) && !id.equals(dead))
                .findFirst()
                .orElseThrow();
        stop(dead);
        assertEquals("409 quorum_at_risk", told(remove(leader, alive)));
        assertEquals(3, roles(leader).size());
        assertRemoved(leader, dead);
        stop(alive);
        assertTrue(put(leader, "k", "v").status() >= 500);
    }

    @Test
    @Tag("gate")
    void when_voterComesBackEmpty_then_itIsRefused_and_canBeReplaced() throws Exception {
        startAll("n1", "n2", "n3");
        put("n1", "k", "v");
        String lost = leader("n1").equals("n3") ? "n2" : "n3";
        stop(lost);
        TestNode.deleteTree(folder.resolve(lost));

        String refusal = refusal(lost, "n1", "n2", "n3");
        assertTrue(refusal.contains("trivet member replace " + lost), refusal);

        assertRemoved("n1", lost);
        assertAdded("n1", lost);
        start(lost, "n1", "n2", "n3");
        awaitReady(lost);
        assertEquals("v", get(lost, "/v1/kv/k").text());
    }

    @Test
    @Tag("gate")
    void when_mostMembersComeBackEmpty_then_theyDoNotFormAnotherCluster() throws Exception {
        startAll("n1", "n2", "n3");
        put("n1", "k", "v");
        for (String id : List.of("n1", "n2", "n3")) {
            stop(id);
        }
        TestNode.deleteTree(folder.resolve("n1"));
        TestNode.deleteTree(folder.resolve("n2"));
        for (String id : List.of("n1", "n2", "n3")) {
            start(id, "n1", "n2", "n3");
        }
        await(() -> readyz("n1").text().contains("knows it as a member that has data"));
        await(() -> readyz("n2").text().contains("knows it as a member that has data"));
        assertEquals(503, get("n3", "/v1/kv/k?timeout=300ms").status());
    }

    @Test
    @Tag("gate")
    void when_changeIsUnderWay_then_anotherIsRefused() throws Exception {
        startAll("n1");
        address("n2");
        address("n3");
        assertAdded("n1", "n2");
        assertEquals("409 change_under_way", told(add("n1", "n3")));
        assertEquals("409 change_under_way", told(remove("n1", "n1")));
        assertEquals("unreachable", roles("n1").get("n2"));
        assertRemoved("n1", "n2");
        assertEquals("409 quorum_at_risk", told(remove("n1", "n1")));
        assertAdded("n1", "n3");
        start("n3", "n1", "n3");
        awaitReady("n3");
    }

    @Test
    @Tag("gate")
    void when_addressIsNotTheOneThatTheClusterKnows_then_theNodeSaysWhatToDo() throws Exception {
        startAll("n1", "n2", "n3");
        stop("n3");
        move("n3", "127.0.0.1");
        String one = refusal("n3", "n1", "n2", "n3");
        assertTrue(
                one.contains("trivet member replace n3 --raft " + address("n3").raft()), one);

        address("n4");
        assertAdded("n1", "n4");
        move("n4", "127.0.0.1");
        String added = refusal("n4", "n1", "n2", "n4");
        assertTrue(added.contains("n4 was added at "), added);

        stop("n1");
        move("n1", "127.0.0.1");
        String most = refusal("n1", "n1", "n2", "n3");
        assertTrue(most.contains("trivet snapshot save FILE --data-dir " + folder.resolve("n1")), most);
    }

    /** JRaft alone refuses the newcomer a pre-vote, and the one that was down has too little to lead itself. */
    @Test
    @Tag("gate")
    void when_memberWasDownWhileAnotherCame_then_bothAreAMajorityAllTheSame() throws Exception {
        startAll("n1", "n2", "n3");
        stop("n3");
        address("n4");
        assertAdded("n1", "n4");
        start("n4", "n1", "n2", "n4");
        awaitReady("n4");
        await(() -> hasVote("n2", "n4"));
        assertRemoved("n2", "n1");
        await(() -> put("n4", "k", "v"), answer -> answer.status() < 300);
        stop("n2");
        start("n3", "n1", "n2", "n3");
        awaitReady("n3", "n4");
        assertEquals("v", get("n3", "/v1/kv/k").text());
    }

    /** Every place where JRaft writes a member's address and reads it again, in each form that one may be given. */
    @Test
    @Tag("gate")
    void when_membersHaveIpv6Addresses_then_theyAreACluster() throws Exception {
        assumeTrue(hasIpv6());
        snapshotLogEntries = 5;
        move("n1", "[::1]");
        move("n2", "[0:0:0:0:0:0:0:1]");
        move("n3", "localhost");
        startAll("n1", "n2", "n3");
        for (String to : List.of("n1", "n2")) {
            await(() ->
                    post(to, "/v1/cluster/leader", "{\"to\":\"" + to + "\"}").status() == 200);
        }
        for (int i = 0; i < 2; i++) { // the log is cut behind the snapshot before the last
            String taken = sample("n2", "trivet_snapshot_index ");
            for (int write = 0; write < 6; write++) {
                assertTrue(put("n1", "k", "v" + write).status() < 300);
            }
            await(() -> !sample("n2", "trivet_snapshot_index ").equals(taken));
        }

        stop("n1");
        TestNode.deleteTree(folder.resolve("n1"));
        assertRemoved("n2", "n1");
        move("n1", "[::ffff:127.0.0.1]");
        assertAdded("n2", "n1");
        start("n1", "n1", "n2", "n3");
        awaitReady("n1");
        String installed = sample("n1", "trivet_snapshot_install_seconds_count ");
        assertFalse(installed.endsWith(" 0"), installed);
        await(() -> hasVote("n1", "n1"));

        for (String id : List.of("n1", "n2", "n3")) {
            stop(id);
        }
        for (String id : List.of("n1", "n2", "n3")) {
            start(id, "n1", "n2", "n3");
        }
        awaitReady("n1", "n2", "n3");
        assertEquals("v5", get("n1", "/v1/kv/k").text());
    }

    private static boolean hasIpv6() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("::1"))) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    @Test
    void when_memberMakesNoSense_then_itIs400() throws Exception {
        startAll("n1");
        assertEquals("400 invalid_member", told(post("n1", "a b", "127.0.0.1:1", "127.0.0.1:2")));
        assertEquals("400 invalid_member", told(post("n1", "n2", "nowhere", "127.0.0.1:2")));
        assertEquals("400 invalid_member", told(post("n1", "n2", "0.0.0.0:1", "127.0.0.1:2")));
        assertEquals("400 invalid_member", told(post("n1", "n2", "127.0.0.1:1", "127.0.0.1:1")));
        assertEquals("409 address_taken", told(post("n1", "n2", address("n1").raft(), "127.0.0.1:2")));
    }

    /** A snapshot from between its addition and its joining is all that its store has of the members then. */
    @Test
    @Tag("gate")
    void when_aNewMemberCrashesSoonAfterItHasJoined_then_itComesBack() throws Exception {
        snapshotLogEntries = 10;
        startAll("n1");
        snapshotLogEntries = 1_000_000;
        assertAdded("n1", "n2");
        cutLog("n1");
        start("n2", "n1", "n2");
        awaitReady("n2");
        await(() -> hasVote("n1", "n2"));

        crash("n2");
        start("n2", "n1", "n2");
        awaitReady("n2");
    }

    /** Its snapshot lists the member that it has replaced, and the crash takes from its store all that came later. */
    @Test
    @Tag("gate")
    void when_aReplacedMemberCrashesSoonAfterItHasJoined_then_itComesBack() throws Exception {
        snapshotLogEntries = 20;
        startAll("n1");
        snapshotLogEntries = 1_000_000;
        startObserver("n2", "n1");
        cutLog("n1");
        stop("n2");
        TestNode.deleteTree(folder.resolve("n2"));
        assertRemoved("n1", "n2");
        startObserver("n2", "n1");

        crash("n2");
        start("n2", "n1", "n2");
        awaitReady("n2");
    }
}

package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.RawHttp.Answer;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.raft.peer.AdminRequest;
import io.trivet.server.raft.peer.PeerCodec;
import io.trivet.server.raft.peer.PeerRequest.Kind;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.raft.peer.TestMembers;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.testing.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node whose store does not have the cluster's data, and a leader whose name leads to such a node. */
@Tag("gate:raft")
class NewcomerTest extends ChangingCluster {

    private static final String[] THREE = {"n1", "n2", "n3"};
    private static final String ROOT_TOKEN = "the-root-token-of-the-newcomer-alone";

    private final List<Integer> behindRelay = new CopyOnWriteArrayList<>(List.of(FreePorts.one()));
    private volatile boolean holdsSnapshots;

    private @Nullable Relay relay;

    @AfterEach
    void closeRelay() throws IOException {
        if (relay != null) {
            relay.close();
        }
    }

    @Test
    void when_aNewcomerWaitsForItsSnapshot_then_itServesNothing_andRemovesNoMemberWithoutALogin() throws Exception {
        snapshotLogEntries = 20;
        settings.add("raft.election_timeout=1s");
        listenBehindRelay("n1");
        startAll("n1");
        settings.remove(settings.size() - 1);
        startObserver("n2", "n1");
        cutLog("n1");
        await(() -> addObserver("n1", "n3").status() == 201);
        enableAuthentication();
        holdsSnapshots = true;
        start("n3", THREE);
        await(() -> readyz("n3").text(), reason -> reason.contains("catching up with n1"));

        List<CompletableFuture<String>> responses = Stream.of(
                        "DELETE /v1/cluster/members/n2",
                        "GET /v1/kv/k?consistency=stale",
                        "GET /v1/kv?consistency=stale",
                        "GET /v1/watch?key=k",
                        "GET /v1/snapshot?consistency=stale",
                        "GET /v1/cluster",
                        "GET /v1/cluster/takeover",
                        "POST /v3/kv/range {\"key\":\"aw==\",\"serializable\":true}",
                        "POST /v3/auth/status {}",
                        "POST /v3/cluster/member/list {}")
                .map(request -> CompletableFuture.supplyAsync(() -> status("n3", request), OwnThread::run))
                .toList();
        for (CompletableFuture<String> response : responses) {
            assertTrue(response.join().startsWith("503"), response::join);
        }
        assertTrue(ask("n1", "POST /v3/cluster/member/list {}", "").text().contains("\"n2\""));

        stop("n3");
        settings.add("auth.root_token=" + ROOT_TOKEN);
        start("n3", THREE);
        await(() -> ask("n3", "GET /v1/cluster", ROOT_TOKEN).status() == 200);
        assertEquals("503 starting", told(ask("n3", "GET /v1/kv/k?consistency=stale", ROOT_TOKEN)));
    }

    @Test
    void when_aMemberForwardsAChange_then_theLeaderChecksTheClientsToken() throws Exception {
        startAll("n1");
        startObserver("n2", "n1");
        await(() -> JSON.readTree(get("n1", "/v1/cluster").body()).path("level").asInt() == Level.NEWEST);
        enableAuthentication();
        stop("n1");
        settings.add("auth.root_token=" + ROOT_TOKEN);
        start("n1", "n1");
        awaitReady("n1");
        Answer created =
                decided(() -> ask("n1", "POST /v1/auth/tokens {\"allow\":[{\"access\":\"operate\"}]}", ROOT_TOKEN));
        String operator = JSON.readTree(created.body()).path("token").asText();
        NodeIdentity leader = NodeIdentity.decode(Files.readAllBytes(folder.resolve("n1/node.json")));

        try (TestMembers member = new TestMembers()) {
            member.transport.admitted(leader.incarnation().groupId(clusterId));
            Deadline deadline = Deadline.after(Duration.ofSeconds(30), SystemScheduler.INSTANCE);
            BiFunction<Kind, byte[], PeerResponse> response = (kind, body) -> member.transport
                    .ask(cluster.member("n1").raft(), kind, body, deadline)
                    .join();
            for (Kind kind : List.of(Kind.REMOVE_MEMBER, Kind.PROMOTE_MEMBER, Kind.TRANSFER)) {
                AdminRequest revoked = AdminRequest.of(kind, new TokenVersion("revoked", 1), "n2");
                assertEquals(
                        PeerResponse.Result.REFUSED,
                        response.apply(kind, revoked.body()).result());
                assertEquals(
                        "TOKEN_CHANGED",
                        response.apply(Kind.ADMINISTER, PeerCodec.encode(revoked))
                                .reason());
            }
        }

        assertEquals(
                200,
                decided(() -> ask("n2", "PUT /v1/cluster/members/n2 {\"http\":\"moved:1\"}", operator))
                        .status());
        assertTrue(ask("n1", "GET /v1/cluster", operator).text().contains("moved:1"));
    }

    @Test
    void when_aFollowerIsTakenForTheLeader_then_aTransferToItFails() throws Exception {
        startAll("n1");
        startObserver("n2", "n1");
        NodeIdentity follower = NodeIdentity.decode(Files.readAllBytes(folder.resolve("n2/node.json")));

        try (TestMembers member = new TestMembers()) {
            member.transport.admitted(follower.incarnation().groupId(clusterId));
            CompletableFuture<?> transfer = member.transport.ask(
                    cluster.member("n2").raft(),
                    Kind.ADMINISTER,
                    PeerCodec.encode(AdminRequest.of(Kind.TRANSFER, TokenVersion.ROOT, "n2")),
                    Deadline.after(Duration.ofSeconds(30), SystemScheduler.INSTANCE));

            Throwable refusal =
                    assertThrows(CompletionException.class, transfer::join).getCause();
            assertEquals("this node does not lead", refusal.getMessage());
        }
    }

    @Test
    void when_theLeadersNameLeadsToAnEmptyNode_then_itHandsOver_andTheNodeRejoins() throws Exception {
        settings.addAll(List.of("cluster.rejoin=true", "raft.election_timeout=1s"));
        listenBehindRelay("n1");
        start("n1", THREE);
        await(() -> readyz("n1").text().contains("waits for n2"));
        settings.remove(settings.size() - 1);
        start("n2", THREE);
        start("n3", THREE);
        awaitReady(THREE);
        await(() -> put("n2", "k", "kept").status() < 300);
        await(() -> post("n1", "/v1/cluster/leader", "{\"to\":\"n1\"}").status() == 200
                && leader("n2").equals("n1"));

        int port = FreePorts.one();
        move("n1", address("n1").raft(), FreePorts.one());
        settings.addAll(List.of("data_dir=" + folder.resolve("empty"), "raft.listen=127.0.0.1:" + port));
        try (Node empty = Node.start(config("n1", THREE), Host.DEFAULT)) {
            await(() -> empty.readiness().reason().contains("rejoins the cluster"));
            behindRelay.set(0, port);
            relay.cut();

            await(() -> empty.readiness().reason(), reason -> reason.contains("follows an earlier process of n1"));
            assertEquals("kept", decided(() -> get("n2", "/v1/kv/k")).text());
            stop("n1"); // one process cannot have two nodes of JRaft with one address
            await(() -> empty.readiness().ok());
        }
    }

    /** Has a member's Raft address lead through the relay. Adds a setting that is for this member alone. */
    private void listenBehindRelay(String id) throws IOException {
        relay = new Relay(behindRelay, () -> new OutputStream() {
            @Override
            public void write(int value) {
                throw new UnsupportedOperationException();
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                if (holdsSnapshots
                        && new String(bytes, offset, length, StandardCharsets.ISO_8859_1).contains("snapshot_meta")) {
                    throw new IOException("the connection ends with the request for a snapshot's first file");
                }
            }
        });
        move(id, "127.0.0.1:" + relay.port(), address(id).http());
        settings.add("raft.listen=127.0.0.1:" + behindRelay.get(0));
    }

    /** Makes the calls with which etcdctl enables authentication. */
    private void enableAuthentication() throws Exception {
        for (String call : List.of(
                "user/add {\"name\":\"root\",\"options\":{\"no_password\":true}}",
                "user/grant {\"user\":\"root\",\"role\":\"root\"}",
                "enable {}")) {
            assertEquals(
                    200, decided(() -> ask("n1", "POST /v3/auth/" + call, "")).status());
        }
    }

    private String status(String node, String request) {
        return assertDoesNotThrow(() -> ask(node, request, "")).status() + " " + request;
    }

    /** @param request the method, the target and perhaps the body */
    private Answer ask(String node, String request, String token) throws Exception {
        String[] parts = request.split(" ", 3);
        String[] headers = token.isEmpty() ? new String[0] : new String[] {"Authorization", "Bearer " + token};
        return RawHttp.ask(address(node).http(), parts[0], parts[1], parts.length > 2 ? parts[2] : "", headers);
    }
}

package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.directory.Takeover;
import io.trivet.server.raft.peer.MemberNetwork;
import io.trivet.server.raft.peer.PeerRequest.Kind;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.transport.IoThreads;
import io.trivet.server.transport.TlsConnections;
import io.trivet.statemachine.command.Member;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that was removed asks its cluster all the same. */
@Tag("gate")
class OutsiderTest extends ChangingCluster {
    private final IoThreads threads = IoThreads.start("test-outsider", 1, () -> false);
    private TlsConnections tls;
    private MemberNetwork network;
    private NodeIdentity outsider;

    @BeforeEach
    void removeOne() throws Exception {
        startAll("a");
        startObserver("b", "a");
        startObserver("c", "a");
        stop("c");
        outsider = identity("c");
        assertRemoved("a", "c");
        assertEquals(404, decided(() -> get("b", "/v1/kv/absent")).status()); // it has applied the removal
        NodeConfig config = config("c", "a", "c");
        NodeConfig.Tls files = config.raft().tls();
        tls = files == null ? null : TlsConnections.open(SystemScheduler.INSTANCE, "raft.tls", files, 1);
        network = new MemberNetwork(
                SystemScheduler.INSTANCE, config, () -> outsider, threads, tls, request -> new CompletableFuture<>());
        network.transport().admitted("trivet-" + outsider.incarnation().id() + "-" + clusterId);
    }

    @AfterEach
    void disconnect() {
        network.close();
        if (tls != null) {
            tls.close();
        }
        threads.close();
    }

    private NodeIdentity identity(String id) throws Exception {
        return NodeIdentity.decode(Files.readAllBytes(folder.resolve(id).resolve("node.json")));
    }

    private boolean gets(String node, Kind kind, byte[] body) {
        Deadline deadline = Deadline.after(Duration.ofSeconds(30), SystemScheduler.INSTANCE);
        return network.transport()
                .ask(NodeConfig.Address.parse(address(node).raft()), kind, body, deadline)
                .handle((response, failure) -> failure == null && response.result() == PeerResponse.Result.OK)
                .join();
    }

    /** How many of the three requests of a repair a node grants. */
    private long granted(String node, String instance) {
        return Stream.of(
                        gets(node, Kind.REPORT_FOR_REPAIR, instance.getBytes(StandardCharsets.UTF_8)),
                        gets(
                                node,
                                Kind.READ_LOG,
                                ByteBuffer.allocate(Long.BYTES).putLong(1).array()),
                        gets(node, Kind.OFFER_SNAPSHOT, new byte[0]))
                .filter(Boolean::booleanValue)
                .count();
    }

    @Test
    void when_anOutsiderAsksForData_then_neitherARunningNorARepairingMemberGivesAny() throws Exception {
        assertEquals(3, granted("a", identity("b").instance()));
        assertEquals(0, granted("a", outsider.instance()));
        assertEquals(0, granted("a", NodeIdentity.random()));

        stop("a");
        corruptLog("a");
        Files.delete(folder.resolve("a/raft/meta/raft_meta")); // the only voter waits for ever then
        start("a", "a");
        await(() -> readyz("a").text().contains("and waits"));
        String member = identity("b").instance();
        await(() -> granted("a", member) == 3);
        assertEquals(0, granted("a", outsider.instance()));
    }

    @Test
    void when_anOutsiderAnnouncesATakeover_then_theMemberStays() throws Exception {
        Takeover takeover = new Takeover(
                Instant.now(),
                List.of(outsider.incarnation().id()),
                "c",
                List.of("c"),
                List.of("a", "b"),
                List.of(),
                1,
                1,
                Duration.ZERO,
                1_000,
                0,
                Map.of());
        Member alone = new Member("c", outsider.instance(), address("c").raft(), "127.0.0.1:1");
        Incarnation claimed = new Incarnation(NodeIdentity.random(), List.of(alone), takeover, 0);

        await(() -> gets("a", Kind.TAKE_OVER, outsider.admitted(claimed).encode()));
        assertEquals(NodeIdentity.State.MEMBER, identity("a").state());
    }
}

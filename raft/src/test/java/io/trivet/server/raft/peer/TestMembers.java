package io.trivet.server.raft.peer;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcServer;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.Fence;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.raft.identity.IdentityCheck;
import io.trivet.server.transport.IoThreads;
import io.trivet.server.transport.PeerConnections;
import io.trivet.statemachine.command.Membership;
import io.trivet.testing.FreePorts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Members that do nothing but answer, and a way to ask them. */
public final class TestMembers implements AutoCloseable {
    static final int MAX_UNCONNECTED = 10;

    final IoThreads threads = IoThreads.start("test-members", 1, () -> false);
    final IdentityCheck check = check("asking", new Address("127.0.0.1", 1));
    final PeerConnections connections =
            new PeerConnections(SystemScheduler.INSTANCE, threads, null, MemberHandshake.with(check, anyName()));
    public final PeerTransport transport = new PeerTransport("test", MAX_UNCONNECTED, connections);
    private final List<JRaftRpcServer> servers = new ArrayList<>();

    public static Address freeAddress() {
        return new Address("127.0.0.1", FreePorts.one());
    }

    static NodeIdentity identity(String id) {
        return new NodeIdentity(
                id,
                "test",
                "of " + id,
                NodeIdentity.EMPTY,
                NodeIdentity.State.MEMBER,
                new Incarnation("f", List.of(), null, 0),
                Fence.NONE,
                null);
    }

    static NodeConfig config(String id, Address raft) {
        NodeConfig base = assertDoesNotThrow(() -> ConfigLoader.load(null, List.of("raft.listen=" + raft)));
        return new NodeConfig(
                id,
                base.dataDir(),
                "test",
                false,
                List.of(new NodeConfig.Member(id, raft, raft)),
                base.observers(),
                base.cluster(),
                base.http(),
                base.raft(),
                base.auth(),
                base.limits(),
                base.retention(),
                base.storage(),
                null);
    }

    private static MemberNames anyName() {
        return new MemberNames(
                SystemScheduler.INSTANCE,
                config("plain", new Address("127.0.0.1", 1)),
                () -> identity("plain"),
                (member, deadline) -> new CompletableFuture<>());
    }

    /** That of a member of the cluster. */
    public static IdentityCheck check(String id, Address raft) {
        return new IdentityCheck(config(id, raft), () -> identity(id));
    }

    /** A connection over which a leader has just sent a heartbeat. */
    public static LeaderConnection leaderHeardNow(Scheduler scheduler) {
        LeaderConnection connection = new LeaderConnection(scheduler);
        connection.received(new LeaderConnection.Inbound(), AppendEntriesRequest.getDefaultInstance());
        return connection;
    }

    /** Has a member answer at an address where nobody listens. */
    public RpcServer serve(Address address, Function<PeerRequest, CompletableFuture<PeerResponse>> handler) {
        return serve(address, check("at-" + address.port(), address), handler);
    }

    /**
     * Has a member introduce itself.
     *
     * @param level its cluster's level
     * @param isOld whether it omits the fields that the release before has added
     */
    public void introduce(NodeConfig.Member member, int level, boolean isOld) {
        byte[] all = PeerCodec.encode(
                new Introduction(identity(member.id()), Membership.NONE, level, false, 0, "", false, false));
        PeerResponse response = PeerResponse.ok(isOld ? Arrays.copyOf(all, all.length - 3) : all);
        serve(member.raft(), check(member.id(), member.raft()), request -> CompletableFuture.completedFuture(response));
    }

    /** Has any node answer, whose own address may be another. */
    public RpcServer serve(
            Address address, IdentityCheck node, Function<PeerRequest, CompletableFuture<PeerResponse>> handler) {
        JRaftRpcServer server = new JRaftRpcServer(
                SystemScheduler.INSTANCE,
                threads,
                address,
                null,
                node,
                anyName(),
                new LeaderConnection(SystemScheduler.INSTANCE),
                handler);
        assertTrue(server.init(null));
        servers.add(server);
        return server;
    }

    @Override
    public void close() {
        servers.forEach(JRaftRpcServer::shutdown);
        connections.close();
        threads.close();
    }
}

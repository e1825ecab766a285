package io.trivet.server.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.node.RaftEntry;
import io.trivet.server.transport.IoThreads;
import io.trivet.server.transport.Message;
import io.trivet.server.transport.PeerConnections;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** What an election needs must not wait for what a busy member does. */
class MemberNetworkTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    @AutoClose
    private final TestMembers members = new TestMembers();

    @Test
    void when_allThreadsForSnapshotsAreBusy_then_pingsAndVotesAreAnswered() throws Exception {
        Address address = TestMembers.freeAddress();
        IoThreads clients = IoThreads.start("test-clients", 1, () -> false);
        try (MemberNetwork network = new MemberNetwork(
                SystemScheduler.INSTANCE,
                TestMembers.config("n1", address),
                () -> TestMembers.identity("n1"),
                clients,
                null,
                request -> new CompletableFuture<>())) {
            network.listen();
            network.takePartInRaft(
                    never -> {},
                    new NoLeader(EntryId.NONE),
                    new RaftGuards(any -> true, any -> true, any -> true, any -> true, any -> true, term -> false),
                    0);
            ask(address, PingRequest.newBuilder().setSendTimestamp(1).build());
            ask(
                    address,
                    RequestVoteRequest.newBuilder()
                            .setGroupId("no group")
                            .setServerId("127.0.0.1:1")
                            .setPeerId("127.0.0.1:2")
                            .setTerm(1)
                            .setLastLogTerm(1)
                            .setLastLogIndex(1)
                            .setPreVote(true)
                            .build());
        } finally {
            clients.close();
        }
    }

    @Test
    void when_theGuardsAreNotInstalled_then_noMemberIsAskedForItsVote() throws Exception {
        Address trusted = new Address("127.0.0.1", 1);
        try (IoThreads clients = IoThreads.start("test-clients", 1, () -> false);
                MemberNetwork network = new MemberNetwork(
                        SystemScheduler.INSTANCE,
                        ConfigLoader.load(null, List.of()),
                        () -> TestMembers.identity("n1"),
                        clients,
                        null,
                        request -> new CompletableFuture<>())) {
            assertFalse(network.mayAskForVote(trusted));
            network.takePartInRaft(
                    never -> {},
                    new NoLeader(EntryId.NONE),
                    new RaftGuards(any -> true, any -> true, any -> true, any -> true, trusted::equals, term -> false),
                    0);
            assertTrue(network.mayAskForVote(trusted));
            assertFalse(network.mayAskForVote(new Address("127.0.0.1", 2)));
        }
    }

    private void ask(Address address, Object request) throws Exception {
        CompletableFuture<Object> answered = new CompletableFuture<>();
        members.connections
                .to(address.host(), address.port(), () -> {}, () -> {})
                .ask(
                        MessageCodec.encode(request),
                        PATIENCE,
                        (answer, failure) -> answered.complete(failure == null ? answer : failure));
        assertInstanceOf(Message.class, answered.get(1, TimeUnit.MINUTES));
    }

    private JRaftRpcClient jraftClient() {
        JRaftRpcClient client = new JRaftRpcClient();
        NodeOptions options = new NodeOptions();
        options.setServiceFactory(new Connections());
        client.init(options);
        return client;
    }

    /** JRaft holds its lock while it connects. */
    @Test
    void when_aMemberIsTooBusyToAnswer_then_jraftIsConnectedToItAllTheSame() throws Exception {
        JRaftRpcClient client = jraftClient();
        try (ServerSocket busy = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Object answer = client.invokeSync(
                    new Endpoint("127.0.0.1", busy.getLocalPort()),
                    PingRequest.newBuilder().setSendTimestamp(1).build(),
                    PATIENCE.toMillis());
            assertEquals(0, assertInstanceOf(ErrorResponse.class, answer).getErrorCode());
        } finally {
            client.shutdown();
        }
    }

    /** Its response waits for the member's disk. After a timeout, JRaft would send it again. */
    @Test
    void when_aMessageHasEntries_then_itOutlastsJraftsTimeout() throws Exception {
        JRaftRpcClient client = jraftClient();
        AppendEntriesRequest heartbeat = AppendEntriesRequest.newBuilder()
                .setGroupId("group")
                .setServerId("127.0.0.1:1")
                .setPeerId("127.0.0.1:2")
                .setTerm(0)
                .setPrevLogTerm(0)
                .setPrevLogIndex(0)
                .setCommittedIndex(0)
                .build();
        AppendEntriesRequest entries = heartbeat.toBuilder()
                .addEntries(EntryMeta.newBuilder().setTerm(0).setType(EntryType.ENTRY_TYPE_NO_OP))
                .build();
        CompletableFuture<String> failedFirst = new CompletableFuture<>();
        try (ServerSocket busy = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Endpoint member = new Endpoint("127.0.0.1", busy.getLocalPort());
            client.invokeAsync(member, entries, null, completing(failedFirst, "entries"), 1);
            client.invokeAsync(member, heartbeat, null, completing(failedFirst, "heartbeat"), 100);

            assertEquals("heartbeat", failedFirst.get(1, TimeUnit.MINUTES));
        } finally {
            client.shutdown();
        }
    }

    private static InvokeCallback completing(CompletableFuture<String> future, String name) {
        return new InvokeCallback() {
            @Override
            public void complete(Object result, Throwable failure) {
                future.complete(name);
            }

            @Override
            public Executor executor() {
                return Runnable::run;
            }
        };
    }

    @Test
    void when_nothingListens_then_jraftLearnsWhyInOneSentence() {
        JRaftRpcClient client = jraftClient();
        Address nothing = TestMembers.freeAddress();
        String why = assertThrows(
                        RemotingException.class,
                        () -> client.invokeSync(
                                new Endpoint(nothing.host(), nothing.port()),
                                PingRequest.getDefaultInstance(),
                                PATIENCE.toMillis()))
                .getMessage();
        assertTrue(why.startsWith("cannot connect to " + nothing + ": "), why);
        client.shutdown();
    }

    @Test
    void when_aMemberWasNotHeardSinceTheStart_then_itIsNotAskedForItsPreVote() throws Exception {
        JRaftRpcClient client = jraftClient();
        RequestVoteRequest request =
                RequestVoteRequest.newBuilder().setPreVote(true).buildPartial();
        CompletableFuture<Throwable> failed = new CompletableFuture<>();
        InvokeCallback callback = new InvokeCallback() {
            @Override
            public void complete(Object response, Throwable failure) {
                failed.complete(failure);
            }

            @Override
            public Executor executor() {
                return Runnable::run;
            }
        };
        Address member = TestMembers.freeAddress();
        client.invokeAsync(new Endpoint(member.host(), member.port()), request, callback, PATIENCE.toMillis());
        assertTrue(failed.get().getMessage().contains("may not ask"));
    }

    private final class Connections extends DefaultJRaftServiceFactory implements MemberNetwork.ConnectionSource {
        @Override
        public PeerConnections connections() {
            return members.connections;
        }

        @Override
        public RaftEntry entry(long index) {
            return null;
        }

        @Override
        public void acknowledged(Address member, AppendEntriesRequest entries, Consumer<AppendEntriesRequest> send) {}

        @Override
        public boolean mayAskForVote(Address member) {
            return false;
        }
    }
}

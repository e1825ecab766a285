package io.trivet.server.raft.peer;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.ProtobufMsgFactory;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.ConnectionClosedEventListener;
import com.alipay.sofa.jraft.rpc.impl.PingRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.InstallSnapshotRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.TimeoutNowRequestProcessor;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.PeerService;
import io.trivet.server.raft.identity.Greeting;
import io.trivet.server.raft.identity.IdentityCheck;
import io.trivet.server.tls.CertificateNames;
import io.trivet.server.transport.IoThreads;
import io.trivet.server.transport.Listener;
import io.trivet.server.transport.Message;
import io.trivet.server.transport.TlsConnections;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.StoreException;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives other members' requests and passes them to {@link PeerService}, or to JRaft's registered processors.
 * JRaft's administration calls are not registered, since any program that reaches the port could change the membership with
 * them.
 */
final class JRaftRpcServer implements RpcServer {
    private static final Logger LOG = LoggerFactory.getLogger(JRaftRpcServer.class);

    private static final String MISDIRECTED = "this node is not the one that is meant";

    private final Scheduler scheduler;
    private final IoThreads threads;
    private final Address address;
    private final @Nullable TlsConnections tls;
    private final IdentityCheck identities;
    private final MemberNames names;
    private final LeaderConnection leader;
    private final Function<PeerRequest, CompletableFuture<PeerResponse>> handler;
    private final Map<String, RpcProcessor<Object>> processors = new ConcurrentHashMap<>();
    private volatile @Nullable Listener listener;
    private volatile boolean hasLeftRaft;
    private volatile Predicate<String> mayHaveData = instance -> false;

    /**
     * @param tls null for plaintext connections
     * @param leader is notified of each request and each closed connection
     * @param handler responds to the requests that are not JRaft's; must not block
     */
    JRaftRpcServer(
            Scheduler scheduler,
            IoThreads threads,
            Address address,
            @Nullable TlsConnections tls,
            IdentityCheck identities,
            MemberNames names,
            LeaderConnection leader,
            Function<PeerRequest, CompletableFuture<PeerResponse>> handler) {
        ProtobufMsgFactory.load();
        this.scheduler = scheduler;
        this.threads = threads;
        this.address = address;
        this.tls = tls;
        this.identities = identities;
        this.names = names;
        this.leader = leader;
        this.handler = handler;
    }

    /** Starts to listen; false when the address is not available. */
    @Override
    public boolean init(@Nullable Void options) {
        try {
            listener = Listener.start(scheduler, threads, address.host(), address.port(), tls, Requests::new);
            return true;
        } catch (IOException e) {
            LOG.error("cannot listen to other members at {}: {}", address, e.getMessage());
            return false;
        }
    }

    /**
     * Registers JRaft's processors, so that this node takes part in Raft. It may be listening already.
     *
     * @param executor runs snapshot transfers, which may keep its threads busy for long
     * @param votes has an executor for all election messages
     * @param termThread one thread, for entries and heartbeats that may wait for the disk
     */
    void takePartInRaft(Executor executor, VoteRequestProcessor votes, RaftGuards guards, Executor termThread) {
        registerProcessor(new AppendEntriesProcessor(guards, termThread));
        registerProcessor(new GetFileProcessor(executor, guards.files()));
        registerProcessor(new InstallSnapshotRequestProcessor(executor) {
            @Override
            public com.google.protobuf.@Nullable Message processRequest0(
                    RaftServerService node, InstallSnapshotRequest request, RpcRequestClosure done) {
                return guards.snapshots().test(request)
                        ? super.processRequest0(node, request, done)
                        : RaftGuards.refusal("this node has applied other entries");
            }
        });
        registerProcessor(votes);
        registerProcessor(new PingRequestProcessor(Runnable::run));
        registerProcessor(new TimeoutNowRequestProcessor(votes.executor()));
    }

    /** See {@link MemberNetwork#giveDataTo}. */
    void giveDataTo(Predicate<String> instances) {
        mayHaveData = instances;
    }

    /** Refuses JRaft's messages from now on. */
    void leaveRaft() {
        hasLeftRaft = true;
    }

    @Override
    @SuppressWarnings("unchecked") // a processor gets only the type that it is interested in
    public void registerProcessor(RpcProcessor<?> processor) {
        processors.put(processor.interest(), (RpcProcessor<Object>) processor);
    }

    /** The requests on one connection. */
    private final class Requests implements Listener.Handler {
        private final LeaderConnection.Inbound connection = new LeaderConnection.Inbound();
        private final Recipient recipient = new Recipient();

        /** Null until the other node has greeted; then whether it has meant this one. */
        private volatile @Nullable Boolean isMeant;

        /** Null without TLS. */
        private MemberNames.@Nullable Inbound certified;

        @Override
        public void encrypted(String host, CertificateNames peer) {
            certified = names.accepted(host, peer);
        }

        @Override
        public void receiving() {
            leader.receiving(connection);
        }

        @Override
        public void received(Message message, Consumer<Message> respond) {
            Object request;
            try {
                request = MessageCodec.decode(message);
                if (request instanceof PeerRequest asked && MemberHandshake.isGreeting(asked)) {
                    isMeant = identities.accepts(Greeting.decode(asked.body()));
                    respond.accept(MessageCodec.encode(identities.own())); // a misdirected node gets it too
                    return;
                }
            } catch (IOException | StoreException e) {
                respond.accept(
                        refusal(RaftError.EREQUEST, "this node cannot read what it is asked: " + e.getMessage()));
                return;
            }
            String why = objection(request);
            if (why.isEmpty()) {
                serve(request, respond);
            } else if (request instanceof PeerRequest asked && asked.kind() == PeerRequest.Kind.JOIN) {
                // A newcomer shows its operator a refusal. To other requests, a refusal would mean that this node is of
                // another cluster.
                respond.accept(MessageCodec.encode(PeerResponse.refused(why)));
            } else {
                respond.accept(
                        request instanceof PeerRequest
                                ? MessageCodec.encode(PeerResponse.failed(FailureException.noLeader(why)))
                                : refusal(RaftError.ENOENT, why));
            }
        }

        /** Why the sender may not ask this; empty if it may. */
        private String objection(Object request) {
            if (isMeant == null) {
                return "this node works only with nodes of " + Level.FLOOR_RELEASE + " or later";
            }
            return isMisdirected() ? MISDIRECTED : certified == null ? "" : certified.refusal(request);
        }

        private void serve(Object request, Consumer<Message> respond) {
            leader.received(connection, request);
            if (recipient.isRefused(request, mayHaveData)) {
                String why = "this node gives data only to nodes that it knows as members";
                respond.accept(
                        request instanceof PeerRequest
                                ? MessageCodec.encode(PeerResponse.refused(why))
                                : refusal(RaftError.EPERM, why));
            } else if (request instanceof PeerRequest asked) {
                CompletableFuture.completedFuture(asked)
                        .thenCompose(handler)
                        .exceptionally(failure -> PeerResponse.failed(Threads.unwrap(failure)))
                        .thenAccept(response -> respond.accept(MessageCodec.encode(response)));
            } else {
                process(request, respond);
            }
        }

        @Override
        public boolean isMisdirected() {
            return Boolean.FALSE.equals(isMeant);
        }

        @Override
        public void closed() {
            leader.closed(connection);
        }
    }

    private void process(Object request, Consumer<Message> respond) {
        RpcProcessor<Object> processor = processors.get(request.getClass().getName());
        if (processor == null || hasLeftRaft) {
            respond.accept(refusal(RaftError.EAGAIN, "this node is starting"));
            return;
        }
        processor.executor().execute(() -> processor.handleRequest(new Responder(respond), request));
    }

    private static Message refusal(RaftError error, String why) {
        return MessageCodec.encode(ErrorResponse.newBuilder()
                .setErrorCode(error.getNumber())
                .setErrorMsg(why)
                .build());
    }

    /** See {@link Listener#closeSilent}. */
    void closeSilent() {
        Listener started = listener;
        if (started != null) {
            started.closeSilent();
        }
    }

    @Override
    public void shutdown() {
        Listener started = listener;
        if (started != null) {
            started.close();
        }
    }

    @Override
    public boolean isStarted() {
        return listener != null;
    }

    @Override
    public int boundPort() {
        return address.port();
    }

    @Override
    public void registerConnectionClosedEventListener(ConnectionClosedEventListener ignored) {
        throw new UnsupportedOperationException("no processor here keeps anything for a connection");
    }

    private record Responder(Consumer<Message> respond) implements RpcContext {
        @Override
        public void sendResponse(Object response) {
            respond.accept(MessageCodec.encode(response));
        }

        @Override
        public Connection getConnection() {
            throw new UnsupportedOperationException("no processor here keeps anything for a connection");
        }

        @Override
        public String getRemoteAddress() {
            return "a member";
        }
    }
}

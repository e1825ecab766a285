package io.trivet.server.raft.peer;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcUtils;
import com.alipay.sofa.jraft.util.Endpoint;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.transport.IoThreads;
import io.trivet.server.transport.PeerConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends JRaft's messages to other members. It has connections of its own, so that nothing else queues behind log
 * replication.
 *
 * <p>Most responses to entries are processed on the I/O thread that has received them. This saves waking another thread
 * for each write and follower. Nothing may wait there: a synchronous call from that thread fails, but starts to
 * connect, and succeeds later.
 */
public final class JRaftRpcClient implements RpcClient {
    /**
     * The limit for a small message: less than JRaft sends at once to a lagging member, which is 1,024 entries or 512
     * KiB.
     */
    private static final int FEW_ENTRIES = 16;

    private static final int FEW_BYTES = 256 << 10;

    /**
     * The timeout of a message with entries, whose response waits for the member's disk. After JRaft's 5 s they would all be sent
     * again, and queue behind the first copies. A dead member is noticed sooner: heartbeats find its connection silent.
     */
    private static final Duration ENTRIES_TIMEOUT = Duration.ofMinutes(1);

    /** The response to a ping. */
    private static final ErrorResponse CONNECTED =
            ErrorResponse.newBuilder().setErrorCode(0).build();

    private final Map<Endpoint, PeerConnection> connections = new ConcurrentHashMap<>();

    /** The last term in which each member has accepted this node's log. */
    private final Map<Endpoint, Long> acceptedIn = new ConcurrentHashMap<>();

    private MemberNetwork.@Nullable ConnectionSource source;
    private volatile @Nullable ReplicatorGroup replicators;

    /** @param options the node's options; their service factory is the {@link MemberNetwork.ConnectionSource} */
    @Override
    public boolean init(RpcOptions options) {
        source = (MemberNetwork.ConnectionSource) ((NodeOptions) options).getServiceFactory();
        return true;
    }

    @Override
    public void registerConnectEventListener(ReplicatorGroup group) {
        replicators = group;
    }

    private PeerConnection connection(Endpoint to) {
        return connections.computeIfAbsent(
                to,
                member -> Objects.requireNonNull(source)
                        .connections()
                        .to(
                                PeerIds.address(member).host(),
                                member.getPort(),
                                () -> connected(member),
                                () -> forget(member)));
    }

    private void forget(Endpoint member) {
        connections.remove(member);
        acceptedIn.remove(member);
    }

    /**
     * Makes a leader start to replicate to a member that it could not reach before. JRaft waits for the node's lock
     * there, so this runs on another thread.
     */
    private void connected(Endpoint member) {
        ReplicatorGroup group = replicators;
        if (group != null) {
            RpcUtils.runInThread(() -> group.checkReplicator(new PeerId(member, 0), true));
        }
    }

    @Override
    public boolean checkConnection(Endpoint endpoint) {
        PeerConnection connection = connection(endpoint);
        return connection.isOpen() && connection.keepsUp();
    }

    @Override
    public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
        if (createIfAbsent) {
            connection(endpoint).connect();
        }
        return checkConnection(endpoint);
    }

    @Override
    public void closeConnection(Endpoint endpoint) {
        connection(endpoint).disconnect();
    }

    /**
     * Waits for a connection. JRaft calls this to connect, with a ping, and holds the node's lock meanwhile: in an
     * election for one member after the other. So the ping is not sent, and a busy member delays nothing. It still gets
     * the vote request, and has an election timeout to respond.
     */
    @Override
    public Object invokeSync(Endpoint endpoint, Object ping, @Nullable InvokeContext context, long timeoutMillis)
            throws InterruptedException, RemotingException {
        if (IoThreads.isCurrent()) {
            connection(endpoint).connect();
            throw new RemotingException("there is no connection, or it does not keep up; to be tried again");
        }
        try {
            connection(endpoint).connect(Duration.ofMillis(timeoutMillis)).get();
            return CONNECTED;
        } catch (ExecutionException e) {
            throw new RemotingException(Objects.requireNonNull(e.getCause()).getMessage());
        }
    }

    @Override
    public void invokeAsync(
            Endpoint endpoint,
            Object request,
            @Nullable InvokeContext context,
            InvokeCallback callback,
            long timeoutMillis) {
        if (request instanceof RequestVoteRequest vote
                && vote.getPreVote()
                && !Objects.requireNonNull(source).mayAskForVote(PeerIds.address(endpoint))) {
            RemotingException refusal = new RemotingException("this node may not ask that member for its vote yet");
            Threads.execute(callback.executor(), () -> callback.complete(null, refusal));
            return;
        }
        boolean few = isFewEntries(request);
        AppendEntriesRequest first = request instanceof AppendEntriesRequest entries
                        && acceptedIn.getOrDefault(endpoint, 0L) < entries.getTerm()
                ? entries
                : null;
        PeerConnection connection = connection(endpoint);
        ask(connection, first == null ? request : withChecksums(first), timeoutMillis, (reply, failure) -> {
            boolean isAccepted = reply instanceof AppendEntriesResponse response && response.getSuccess();
            if (isAccepted && first != null && first.hasData()) { // a heartbeat may name no entry
                acceptedIn.merge(endpoint, first.getTerm(), Math::max);
            }
            if (isAccepted && request instanceof AppendEntriesRequest sent && sent.getEntriesCount() > 0) {
                Objects.requireNonNull(source)
                        .acknowledged(
                                PeerIds.address(endpoint),
                                sent,
                                notice -> connection.sendOneWay(MessageCodec.encode(notice)));
            }
            // After any other response, JRaft may read much of its log to let a member catch up, or wait for the node's
            // lock.
            boolean quick = few && isAccepted;
            Threads.execute(quick ? Runnable::run : callback.executor(), () -> callback.complete(reply, failure));
        });
    }

    private AppendEntriesRequest withChecksums(AppendEntriesRequest request) {
        AppendEntriesRequest first = withChecksum(request, request.getPrevLogIndex(), EntryChecksum.Of.PREVIOUS);
        return withChecksum(first, request.getCommittedIndex(), EntryChecksum.Of.COMMITTED);
    }

    private AppendEntriesRequest withChecksum(AppendEntriesRequest request, long index, EntryChecksum.Of which) {
        EntryChecksum checksum = EntryChecksum.upTo(index, Objects.requireNonNull(source)::entry);
        return checksum == null ? request : checksum.addTo(request, which);
    }

    private static boolean isFewEntries(Object request) {
        return request instanceof AppendEntriesRequest entries
                && entries.getEntriesCount() > 0
                && entries.getEntriesCount() <= FEW_ENTRIES
                && entries.getData().size() <= FEW_BYTES;
    }

    private static void ask(
            PeerConnection connection,
            Object request,
            long timeoutMillis,
            BiConsumer<@Nullable Object, @Nullable RemotingException> callback) {
        boolean hasEntries = request instanceof AppendEntriesRequest entries && entries.getEntriesCount() > 0;
        Duration timeout = hasEntries ? ENTRIES_TIMEOUT : Duration.ofMillis(timeoutMillis);
        connection.ask(MessageCodec.encode(request), timeout, (message, failure) -> {
            if (message == null) {
                callback.accept(
                        null,
                        new RemotingException(Objects.requireNonNull(failure).getMessage()));
                return;
            }
            Object reply;
            try {
                reply = MessageCodec.decode(message);
            } catch (IOException e) {
                callback.accept(null, new RemotingException("cannot read a response of " + connection, e));
                return;
            }
            callback.accept(reply, null);
        });
    }

    @Override
    public void shutdown() {
        connections.values().forEach(PeerConnection::close);
    }
}

package io.trivet.server.raft.election;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.Voters;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.trivet.server.raft.peer.LeaderConnection;
import io.trivet.server.raft.storage.RaftStorage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** JRaft's node as a {@link Voter}. */
final class JRaftVoter implements Voter {
    private final NodeImpl node;
    private final RaftStorage storage;
    private final LeaderConnection connection;

    JRaftVoter(NodeImpl node, RaftStorage storage, LeaderConnection connection) {
        this.node = node;
        this.storage = storage;
        this.connection = connection;
    }

    @Override
    public PeerId self() {
        return node.getServerId();
    }

    @Override
    public @Nullable PeerId leader() {
        return node.getLeaderId();
    }

    @Override
    public boolean hearsLeader() {
        return !connection.isLost();
    }

    @Override
    public boolean receivesSnapshot() {
        return connection.receivesSnapshot();
    }

    @Override
    public long term() {
        return storage.term();
    }

    /** JRaft has entries in memory first, and its own elections wait until they are synced. */
    @Override
    @SuppressWarnings("deprecation") // JRaft deprecates getTerm for callers that can ask its log manager
    public @Nullable LogId lastEntry() {
        LogStorage log = storage.log();
        long last = log.getLastLogIndex();
        LogId entry = last > 0 ? new LogId(last, log.getTerm(last)) : voters().getId();
        return entry.getIndex() == node.getLastLogIndex() ? entry : null;
    }

    @Override
    public ConfigurationEntry voters() {
        return Voters.of(node);
    }

    @Override
    public boolean connect(PeerId other) {
        return node.getRpcService().checkConnection(other.getEndpoint(), true);
    }

    @Override
    public void ask(PeerId other, long term, LogId last, Consumer<RequestVoteResponse> answer) {
        RequestVoteRequest request = RequestVoteRequest.newBuilder()
                .setPreVote(true)
                .setGroupId(node.getGroupId())
                .setServerId(self().toString())
                .setPeerId(other.toString())
                .setTerm(term + 1)
                .setLastLogIndex(last.getIndex())
                .setLastLogTerm(last.getTerm())
                .build();
        node.getRpcService().preVote(other.getEndpoint(), request, new RpcResponseClosureAdapter<>() {
            @Override
            public void run(Status status) {
                if (status.isOk()) {
                    answer.accept(getResponse());
                }
            }
        });
    }

    /** As if the leader had handed over: JRaft has no other way to begin an election before its timeout. */
    @Override
    public void elect(long term) {
        TimeoutNowRequest request = TimeoutNowRequest.newBuilder()
                .setGroupId(node.getGroupId())
                .setServerId(self().toString())
                .setPeerId(self().toString())
                .setTerm(term)
                .build();
        node.handleTimeoutNowRequest(request, new RpcRequestClosure(new Nobody()));
    }

    /** As if JRaft had asked by itself. */
    @Override
    public void enterTermOf(PeerId other, long term, RequestVoteResponse answer) {
        node.handlePreVoteResponse(other, term, answer);
    }

    /** Takes the answer to a request that no other node has sent. */
    private static final class Nobody implements RpcContext {
        @Override
        public void sendResponse(Object response) {}

        @Override
        public Connection getConnection() {
            throw new UnsupportedOperationException("there is none");
        }

        @Override
        public String getRemoteAddress() {
            return "this node";
        }
    }
}

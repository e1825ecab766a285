package io.trivet.server.raft.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.Internals;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.google.protobuf.Message;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.node.PreVote;
import io.trivet.server.raft.node.Voter;
import io.trivet.server.raft.node.Voters;
import io.trivet.server.raft.peer.LeaderConnection;
import io.trivet.server.raft.peer.PeerIds;
import io.trivet.server.raft.storage.EntryCodec;
import io.trivet.server.raft.storage.RaftStorage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** JRaft's node as a {@link Voter}. */
record JRaftVoter(NodeImpl node, JRaftNode adapter, RaftStorage storage, LeaderConnection connection) implements Voter {

    @Override
    public Address self() {
        return adapter.self();
    }

    @Override
    public @Nullable Address leader() {
        return PeerIds.orNull(node.getLeaderId());
    }

    @Override
    public boolean hasLeaderContact() {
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
    public @Nullable EntryId lastEntry() {
        long appended;
        try {
            appended = node.getLastLogIndex();
        } catch (IllegalStateException e) { // JRaft has failed or is stopping
            return null;
        }
        LogStorage log = storage.log();
        long last = log.getLastLogIndex();
        EntryId entry = last > 0
                ? new EntryId(last, log.getTerm(last))
                : EntryCodec.id(Internals.configuration(node).getId());
        return entry.index() == appended ? entry : null;
    }

    @Override
    public Voters voters() {
        return adapter.voters();
    }

    @Override
    public void campaignWhileLeaving() {
        Internals.resumeJointConfiguration(node);
    }

    @Override
    public boolean connect(Address other) {
        return node.getRpcService().checkConnection(PeerIds.of(other).getEndpoint(), true);
    }

    @Override
    public void ask(Address other, long term, EntryId last, Consumer<PreVote.Response> onResponse) {
        RequestVoteRequest request = RequestVoteRequest.newBuilder()
                .setPreVote(true)
                .setGroupId(node.getGroupId())
                .setServerId(node.getServerId().toString())
                .setPeerId(PeerIds.of(other).toString())
                .setTerm(term + 1)
                .setLastLogIndex(last.index())
                .setLastLogTerm(last.term())
                .build();
        node.getRpcService().preVote(PeerIds.of(other).getEndpoint(), request, new RpcResponseClosureAdapter<>() {
            @Override
            public void run(Status status) {
                if (status.isOk()) {
                    onResponse.accept(new PreVote.Response(
                            getResponse().getTerm(), getResponse().getGranted()));
                }
            }
        });
    }

    @Override
    public void forgetLeader(long term) {
        Internals.forgetLeader(node, term);
    }

    /** Simulates a leadership transfer: JRaft has no other way to start an election before its timeout. */
    @Override
    public void elect(long term) {
        node.handleTimeoutNowRequest(adapter.timeoutNow(self(), term), new RpcRequestClosure(null) {
            @Override
            public void sendResponse(Message response) {} // no other node has sent the request
        });
    }

    /** Simulates a refusal of JRaft's own pre-vote, with the later term. */
    @Override
    public void enterTermOf(Address other, long term, long later) {
        node.handlePreVoteResponse(
                PeerIds.of(other),
                term,
                RequestVoteResponse.newBuilder()
                        .setTerm(later)
                        .setGranted(false)
                        .build());
    }
}

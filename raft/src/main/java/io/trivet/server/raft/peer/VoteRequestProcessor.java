package io.trivet.server.raft.peer;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.impl.core.RequestVoteRequestProcessor;
import com.google.protobuf.Message;
import io.trivet.server.directory.Fence;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.node.PreVote;
import io.trivet.server.raft.node.PreVoteRules;
import java.util.concurrent.Executor;

/**
 * Handles vote requests, also from candidates that this node does not know. JRaft refuses such candidates a pre-vote.
 * Suppose that members were added or moved while this node was down, and that the others that know them are gone now:
 * then no member could ever become leader. A node has to respond to any candidate (Ongaro's dissertation, 4.1). A
 * pre-vote promises nothing, and for the real vote JRaft considers only the log.
 *
 * <p>JRaft also refuses a pre-vote until it has received nothing from the leader for an election timeout, and then
 * grants any number of them. Elections that begin earlier have their own rules.
 *
 * <p>After a takeover the log still has the old cluster's configurations. Members that are added at the old addresses get these first, and
 * could elect each other with them. So no candidate gets a vote whose log ends before the takeover's configuration, or before this
 * node's {@link Fence}.
 */
final class VoteRequestProcessor extends RequestVoteRequestProcessor {
    private final PreVoteRules rules;
    private final RaftGuards guards;
    private final long firstTerm;
    private final Fence fence;

    /** @param firstTerm the term of the cluster incarnation's first entry */
    VoteRequestProcessor(Executor executor, PreVoteRules rules, RaftGuards guards, long firstTerm, Fence fence) {
        super(executor);
        this.rules = rules;
        this.guards = guards;
        this.firstTerm = firstTerm;
        this.fence = fence;
    }

    @Override
    public Message processRequest0(RaftServerService node, RequestVoteRequest request, RpcRequestClosure done) {
        PeerId candidate = new PeerId();
        if ((firstTerm > 0 && request.getLastLogTerm() <= firstTerm)
                || !fence.admitsCandidate(request.getLastLogIndex(), request.getLastLogTerm())
                || (candidate.parse(request.getServerId()) && !guards.votes().test(PeerIds.address(candidate)))) {
            return RequestVoteResponse.newBuilder().setTerm(0).setGranted(false).build();
        }
        Message response = super.processRequest0(node, request, done);
        if (!(response instanceof RequestVoteResponse vote)) {
            return response;
        }
        EntryId last = new EntryId(request.getLastLogIndex(), request.getLastLogTerm());
        if (!request.getPreVote()) {
            // JRaft repeats a vote for the same address without checking the log. A replaced instance may be asking.
            return vote.toBuilder()
                    .setGranted(vote.getGranted() && last.compareTo(rules.lastEntry()) >= 0)
                    .build();
        }
        PreVote asked = new PreVote(PeerIds.address(candidate), request.getTerm(), last);
        boolean granted =
                vote.getGranted() || (request.getTerm() >= vote.getTerm() && rules.leader() == null && hasAll(asked));
        return vote.toBuilder().setGranted(rules.grants(asked, granted)).build();
    }

    /**
     * Whether the candidate's log is at least as up-to-date as this node's. A node without a log never agrees: it may
     * have replaced one that has lost its disk, and a founder that has no log either would mistake it for that one.
     */
    private boolean hasAll(PreVote request) {
        EntryId last = rules.lastEntry();
        return last.index() > 0 && request.last().compareTo(last) >= 0;
    }
}

package io.trivet.server.raft.write;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.membership.CachedRaftState;
import io.trivet.server.raft.membership.LeaderDrain;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.membership.RaftContext;
import io.trivet.server.raft.peer.PeerRequest;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.OutcomeCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Appends batches with JRaft, or sends them to the leader's {@code PeerService}. */
public final class JRaftSender implements WriteSender {
    private final Scheduler scheduler;
    private final Node jraft;
    private final CachedRaftState raftState;
    private final Members members;
    private final PeerTransport transport;
    private final Store store;
    private final ClusterClock clock;
    private final LeaderDrain drain;
    private final SpaceGate space;
    private final QueueMetrics metrics;

    public JRaftSender(RaftContext context, Store store, ClusterClock clock, QueueMetrics metrics) {
        this.scheduler = context.scheduler();
        this.jraft = context.jraft();
        this.raftState = context.raftState();
        this.members = context.members();
        this.transport = context.transport();
        this.store = store;
        this.clock = clock;
        this.drain = context.drain();
        this.space = new SpaceGate(context.space(), store);
        this.metrics = metrics;
    }

    @Override
    public PeerId self() {
        return jraft.getNodeId().getPeerId();
    }

    @Override
    public @Nullable PeerId leader() {
        return raftState.leader();
    }

    @Override
    public CompletableFuture<List<Outcome>> append(List<Write> writes) {
        return clock.isLeading()
                ? drain.append(() -> space.append(writes, this::appendEntry))
                : CompletableFuture.failedFuture(FailureException.noLeader("this node does not lead yet"));
    }

    /** JRaft does not block when its queue is full: it refuses the entry. */
    private CompletableFuture<List<Outcome>> appendEntry(List<Write> writes) {
        PendingProposal pending = new PendingProposal(scheduler.nanoTime());
        byte[] entry = ProposalCodec.encode(clock.stamp(writes, System.currentTimeMillis()), store.level());
        metrics.appending(writes.size());
        try {
            jraft.apply(new Task(ByteBuffer.wrap(entry), pending));
        } catch (IllegalStateException e) {
            return CompletableFuture.failedFuture(FailureException.stopping());
        }
        return pending.future();
    }

    @Override
    public CompletableFuture<List<Outcome>> forward(PeerId leader, List<Write> writes, Deadline deadline) {
        Address address = members.raftAddress(leader);
        if (address == null) {
            return CompletableFuture.failedFuture(
                    FailureException.noLeader("the leader " + leader + " is not a member that this node knows"));
        }
        metrics.forwarding(writes.size());
        return transport
                .ask(address, PeerRequest.Kind.PROPOSE, ProposalCodec.encode(new Proposal(0, writes)), deadline)
                .thenApply(response -> outcomes(response, writes.size()))
                .whenComplete((outcomes, failure) -> metrics.forwarded(writes.size(), failure));
    }

    private static List<Outcome> outcomes(PeerResponse response, int expected) {
        if (response.result() == PeerResponse.Result.REFUSED) {
            throw FailureException.noLeader("the leader refused the write: " + response.message());
        }
        List<Outcome> outcomes = OutcomeCodec.decode(ByteBuffer.wrap(response.body()));
        if (outcomes.size() != expected) {
            throw FailureException.unknown(
                    "the leader sent " + outcomes.size() + " outcomes for " + expected + " writes");
        }
        return outcomes;
    }
}

package io.trivet.server.raft.write;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.leader.CachedRaftState;
import io.trivet.server.raft.leader.LeaderDrain;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.node.RaftNode;
import io.trivet.server.raft.peer.PeerRequest;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.server.raft.status.ClusterSpace;
import io.trivet.server.raft.status.RaftContext;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.OutcomeCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Appends batches to the log, or sends them to the leader's {@code PeerService}. */
public final class RaftSender implements WriteSender {

    private final RaftNode node;
    private final CachedRaftState raftState;
    private final Members members;
    private final PeerTransport transport;
    private final Store store;
    private final ClusterClock clock;
    private final LeaderProgress progress;
    private final LeaderDrain drain;
    private final SpaceGate space;
    private final ClusterSpace disks;
    private final QueueMetrics metrics;

    public RaftSender(
            RaftContext context, Store store, ClusterClock clock, LeaderProgress progress, QueueMetrics metrics) {
        this.node = context.node();
        this.raftState = context.raftState();
        this.members = context.members();
        this.transport = context.transport();
        this.store = store;
        this.clock = clock;
        this.progress = progress;
        this.drain = context.drain();
        this.space = new SpaceGate(context.space(), store);
        this.disks = context.space();
        this.metrics = metrics;
    }

    @Override
    public Address self() {
        return node.self();
    }

    @Override
    public @Nullable Address leader() {
        return raftState.leader();
    }

    @Override
    public long advancedAt() {
        return progress.advancedAt();
    }

    @Override
    public CompletableFuture<List<Outcome>> append(List<Write> writes) {
        boolean hasLevel = store.level() >= Level.FLOOR || writes.get(0).command() instanceof Command.RaiseLevel;
        return clock.isLeading() && hasLevel
                ? drain.append(() -> space.append(writes, this::appendWithinDisks))
                : CompletableFuture.failedFuture(FailureException.noLeader("this node does not lead yet"));
    }

    /** Limits a large transaction, which is alone in its entry, to the space that the members have for its history. */
    private CompletableFuture<List<Outcome>> appendWithinDisks(List<Write> writes) {
        Write first = writes.get(0);
        if (writes.size() > 1
                || !(first.command() instanceof Command.Transaction transaction)
                || !transaction.isLarge()) {
            return appendEntry(writes);
        }
        ClusterSpace.Reservation history = disks.reserveHistory();
        Write limited =
                new Write(transaction.large(history.bytes()), first.token(), first.idempotencyKey(), first.lock());
        return CompletableFuture.completedFuture(List.of(limited))
                .thenCompose(this::appendEntry)
                .whenComplete((outcomes, failure) -> history.endsAt(store.appliedIndex()));
    }

    private CompletableFuture<List<Outcome>> appendEntry(List<Write> writes) {
        byte[] entry = ProposalCodec.encode(clock.stamp(writes, System.currentTimeMillis()), store.level());
        metrics.appending(writes.size());
        return node.append(entry);
    }

    @Override
    public CompletableFuture<List<Outcome>> forward(Address leader, List<Write> writes, Deadline deadline) {
        if (!members.has(leader)) {
            return CompletableFuture.failedFuture(
                    FailureException.noLeader("the leader " + leader + " is not a member that this node knows"));
        }
        metrics.forwarding(writes.size());
        CompletableFuture<PeerResponse> sent = transport.ask(
                leader, PeerRequest.Kind.PROPOSE, ProposalCodec.encode(new Proposal(0, writes)), deadline);
        progress.follow(leader, sent);
        return sent.thenApply(response -> outcomes(response, writes.size()))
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

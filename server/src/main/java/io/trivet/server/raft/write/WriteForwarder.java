package io.trivet.server.raft.write;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.peer.PeerRequest;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.OutcomeCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Sends writes to the leader, each once. Writes that arrive while others are in flight share a message. Thread-safe;
 * nothing blocks.
 */
final class WriteForwarder {
    /**
     * With only one, the leader would usually start an entry while its answer to the previous message is still on the
     * way.
     */
    static final int MAX_IN_FLIGHT = 3;

    private final Scheduler scheduler;
    private final PeerTransport transport;
    private final ForwardMetrics metrics;
    private final Map<Address, WriteBatcher> batchers = new ConcurrentHashMap<>();

    WriteForwarder(Scheduler scheduler, PeerTransport transport, ForwardMetrics metrics) {
        this.scheduler = scheduler;
        this.transport = transport;
        this.metrics = metrics;
    }

    /**
     * Has the leader propose a write.
     *
     * @param thread as in {@link WriteBatcher#add}
     * @return its outcome; fails as {@link PeerTransport#ask}, and with {@link Failure.Unavailable} when the leader
     *     refuses
     */
    CompletableFuture<Outcome> send(Address leader, Write write, Deadline deadline, Executor thread) {
        return batchers.computeIfAbsent(leader, this::batcherFor)
                .add(List.of(write), deadline, thread)
                .thenApply(outcomes -> outcomes.get(0))
                .whenComplete((outcome, failure) -> metrics.ended(failure == null ? null : Threads.unwrap(failure)));
    }

    /**
     * Fails the writes that wait until a leader has answered those before them, with {@link Failure.Unavailable}: they
     * can go to the next leader, while one that hangs would keep them until their deadlines.
     */
    void leaderReplaced() {
        FailureException unsent = FailureException.noLeader("the leader was replaced before the write was sent");
        batchers.values().forEach(batcher -> batcher.failWaiting(unsent));
    }

    private WriteBatcher batcherFor(Address leader) {
        return new WriteBatcher(
                scheduler,
                MAX_IN_FLIGHT,
                WriteBatcher.Timer.NO_LINGER,
                (writes, deadline) -> ask(leader, writes, deadline),
                metrics::waited);
    }

    private CompletableFuture<List<Outcome>> ask(Address leader, List<Write> writes, Deadline deadline) {
        metrics.sending(writes.size());
        byte[] body = ProposalCodec.encode(new Proposal(0, writes));
        return transport
                .ask(leader, PeerRequest.Kind.PROPOSE, body, deadline)
                .thenApply(response -> outcomes(response, writes.size()));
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

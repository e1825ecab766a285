package io.trivet.server.raft.read;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.PeerCodec;
import io.trivet.server.raft.peer.PeerRequest;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.server.raft.peer.ReadIndex;
import io.trivet.server.raft.peer.TermConfirmation;
import io.trivet.server.raft.read.ReadBarrier.Result;
import io.trivet.server.raft.storage.CommitIndexAdvancer;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A follower's read-index round: it sends the leader its {@link TermConfirmation}, gets the read index, and waits until
 * this node's store has reached it. Thread-safe.
 *
 * <p>An index proves nothing about a store that has writes which the cluster has lost. So the leader must also have
 * shown that the logs match.
 *
 * <p>JRaft has such a request too, but it passes through a queue, JRaft's lock and a thread pool, and the leader runs a
 * heartbeat round for each.
 *
 * @param commitIndexAdvancer receives the commit index that the leader sends
 * @param appliedIndexes waits for an applied index of this node's store
 * @param storeIndex the last entry that the store has applied
 * @param matchesLeader whether the leader of a term is known to have all that this node has committed
 * @param deadlines gives a round its deadline, which is extended while the connection or the store makes progress.
 *     Otherwise a follower that lags by more than that time would confirm no read, as each new round has a later index
 */
record FollowerRound(
        Confirmations confirmations,
        Members members,
        PeerTransport transport,
        CommitIndexAdvancer commitIndexAdvancer,
        AppliedWaiters appliedIndexes,
        LongSupplier storeIndex,
        LongPredicate matchesLeader,
        Supplier<Deadline> deadlines)
        implements ReadRound.Follower {

    @Override
    public void start(Address leader, Consumer<Result> done) {
        if (!members.has(leader)) {
            done.accept(Result.RETRY);
            return;
        }
        TermConfirmation own = confirmations.own();
        long appliedBefore = storeIndex.getAsLong();
        transport
                .ask(leader, PeerRequest.Kind.READ_INDEX, PeerCodec.encode(own), deadlines.get())
                .thenCompose(response -> applied(response, appliedBefore))
                .whenComplete((applied, failure) -> done.accept(
                        failure == null && matchesLeader.test(own.term()) ? Result.CONFIRMED : Result.RETRY));
    }

    private CompletableFuture<Void> applied(PeerResponse response, long appliedBefore) {
        ReadIndex readIndex;
        try {
            readIndex = PeerCodec.decodeReadIndex(response.body());
        } catch (IOException e) {
            throw FailureException.noLeader("the leader sent no valid read index: " + e.getMessage());
        }
        if (readIndex.index() < appliedBefore) { // a second leader of the term, which has sent this node nothing yet
            throw FailureException.noLeader("the leader has committed less than this node has applied");
        }
        commitIndexAdvancer.committed(readIndex);
        return appliedIndexes.awaitUntil(deadlines.get(), readIndex.index());
    }
}

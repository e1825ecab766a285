package io.trivet.server.raft.read;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.raft.read.Confirmations.Tally;
import io.trivet.server.raft.read.ReadBarrier.Result;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A leader's read-index round: a quorum confirms the read index, and then this node's store must reach it. Thread-safe.
 *
 * @param appliedIndexes waits for an applied index of this node's store
 * @param deadlines supplies the deadline of the wait for the store, as in {@link FollowerRound}
 */
record LeaderRound(
        Confirmations confirmations, QuorumRound quorum, AppliedWaiters appliedIndexes, Supplier<Deadline> deadlines)
        implements ReadBarrier.Round {

    @Override
    public void start(Consumer<Result> done) {
        Tally tally = confirmations.open();
        if (tally == null) {
            done.accept(Result.RETRY);
            return;
        }
        quorum.confirm(tally).thenAccept(isConfirmed -> {
            if (isConfirmed) {
                appliedIndexes
                        .awaitUntil(deadlines.get(), tally.index().index())
                        .whenComplete((applied, late) -> done.accept(late == null ? Result.CONFIRMED : Result.RETRY));
            } else {
                done.accept(Result.RETRY);
            }
        });
    }
}

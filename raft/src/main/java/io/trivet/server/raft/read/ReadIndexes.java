package io.trivet.server.raft.read;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.pace.RoundTrip;
import io.trivet.server.raft.peer.ReadIndex;
import io.trivet.server.raft.peer.TermConfirmation;
import io.trivet.server.raft.read.Confirmations.Tally;
import io.trivet.server.raft.read.ReadBarrier.Result;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The leader's side of {@link FollowerRound}. With up to three voters, a voter's request is all the confirmation that is needed. Other
 * requests share rounds. These do not wait for the leader's store, so a leader that applies slowly delays no follower. Thread-safe.
 */
final class ReadIndexes {

    private final Confirmations confirmations;
    private final ReadBarrier rounds;
    private final Consumer<Boolean> asked;

    /** @param asked receives for each request whether it needs no round */
    ReadIndexes(
            Scheduler scheduler,
            TimerThread timer,
            RoundTrip roundTrip,
            Confirmations confirmations,
            QuorumRound quorum,
            Consumer<Boolean> asked) {
        this.confirmations = confirmations;
        this.asked = asked;
        ReadBarrier.Round round = done -> {
            Tally tally = confirmations.open();
            if (tally == null) {
                done.accept(Result.NO_LEADER);
            } else {
                quorum.confirm(tally)
                        .thenAccept(isConfirmed -> done.accept(isConfirmed ? Result.CONFIRMED : Result.RETRY));
            }
        };
        this.rounds = new ReadBarrier(
                scheduler,
                timer,
                roundTrip,
                round,
                () -> FailureException.late("no quorum has confirmed the leader in time"));
    }

    /**
     * The index that a follower's store must reach for its reads to be linearizable. A removed member gets one too, and serves the reads if
     * its store ever reaches it.
     *
     * @return fails unless this node leads the follower's term: the follower has compared its log with that leader's
     */
    CompletableFuture<ReadIndex> of(TermConfirmation follower, Deadline deadline) {
        Tally tally = confirmations.open();
        if (tally == null || tally.index().term() != follower.term()) {
            return CompletableFuture.failedFuture(notLeading(follower));
        }
        tally.add(follower);
        boolean isConfirmed = tally.isQuorum();
        asked.accept(isConfirmed);
        if (isConfirmed) {
            return CompletableFuture.completedFuture(tally.index());
        }
        return rounds.await(deadline, Runnable::run).thenApply(confirmed -> {
            if (!tally.isOfThisTerm()) { // the round may have confirmed a later one
                throw notLeading(follower);
            }
            return tally.index();
        });
    }

    private static FailureException notLeading(TermConfirmation follower) {
        return FailureException.noLeader("this node does not lead term " + follower.term());
    }
}

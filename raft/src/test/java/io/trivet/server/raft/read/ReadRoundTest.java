package io.trivet.server.raft.read;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.membership.CachedRaftState;
import io.trivet.server.raft.membership.Leadership;
import io.trivet.server.raft.node.PlayedNode;
import io.trivet.server.raft.read.ReadBarrier.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a round makes of JRaft's answers.  */
class ReadRoundTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Address SELF = new Address("127.0.0.1", 9080);
    private static final Address OTHER = new Address("127.0.0.1", 9081);

    private final ManualScheduler clock = new ManualScheduler();
    private final Leadership leadership = new Leadership(clock, "node1", peer -> null);
    private final List<Result> results = new ArrayList<>();

    private boolean stopped;
    private Runnable duringRound = () -> {};
    private @Nullable Boolean answer = true;
    private Result followers = Result.CONFIRMED;
    private Runnable duringQuestion = () -> {};
    private @Nullable Address asked;
    private ReadBarrier.Round leaderRound = done -> done.accept(Result.RETRY);

    private final PlayedNode node = new PlayedNode(SELF) {
        @Override
        public CompletableFuture<Boolean> confirmLeadership() {
            duringRound.run();
            return answer == null ? new CompletableFuture<>() : CompletableFuture.completedFuture(answer);
        }
    };
    private final CachedRaftState raftState = new CachedRaftState(clock, node, Duration.ZERO);

    @BeforeEach
    void follow() {
        node.leader = OTHER;
    }

    @Test
    void when_nodeFollows_then_theLeaderIsAskedAndJraftIsNot() {
        duringRound = () -> {
            throw new AssertionError("JRaft would begin a round of its own");
        };
        assertEquals(Result.CONFIRMED, run(Duration.ZERO));
        assertEquals(OTHER, asked);
        followers = Result.RETRY;
        assertEquals(Result.RETRY, run(Duration.ZERO));
    }

    /** sofa-jraft answers so in a group of one: see docs/decisions/0004. */
    @Test
    void when_leaderHasAppliedNothingOfItsTerm_then_roundDoesNotCount() {
        node.leads = true;
        assertEquals(Result.RETRY, run(Duration.ZERO));
        leadership.started(1);
        assertEquals(Result.CONFIRMED, run(Duration.ZERO));
    }

    @Test
    void when_leaderIsEstablishedOnlyDuringTheRound_then_roundDoesNotCount() {
        node.leads = true;
        duringRound = () -> leadership.started(1);
        assertEquals(Result.RETRY, run(Duration.ZERO));
    }

    /** A leader whose vote is taken leads on until that is committed, and JRaft counts its vote meanwhile. */
    @Test
    void when_leaderHasNoVoteAnyMore_then_roundDoesNotCount() {
        node.leads = true;
        leadership.started(1);
        leadership.votersCommitted(List.of(SELF, OTHER));
        assertEquals(Result.CONFIRMED, run(Duration.ZERO));
        leadership.votersCommitted(List.of(OTHER));
        assertEquals(Result.RETRY, run(Duration.ZERO));
    }

    @Test
    void when_leadershipEndsOrIsAnotherOneBeforeTheAnswer_then_roundDoesNotCount() {
        node.leads = true;
        duringRound = () -> node.leads = false;
        assertEquals(Result.RETRY, run(Duration.ZERO), "nothing was applied in the term that answered");
        node.leads = true;
        leadership.started(1);
        duringRound = () -> leadership.started(3);
        assertEquals(Result.RETRY, run(Duration.ZERO));
    }

    @Test
    void when_jraftDoesNotAnswer_then_roundIsRetried() {
        node.leads = true;
        leadership.started(1);
        answer = null;
        round(Duration.ZERO).start(results::add);
        assertEquals(List.of(), results);
        clock.advance(TIMEOUT);
        assertEquals(List.of(Result.RETRY), results);
    }

    @Test
    void when_jraftFails_then_roundIsRetried() {
        node.leads = true;
        leadership.started(1);
        answer = false;
        assertEquals(Result.RETRY, run(Duration.ZERO));
    }

    @Test
    void when_anotherVoterConfirms_then_jraftIsNotAsked() {
        node.leads = true;
        leadership.started(1);
        leaderRound = done -> done.accept(Result.CONFIRMED);
        answer = false;
        assertEquals(Result.CONFIRMED, run(Duration.ZERO));
        leaderRound = done -> done.accept(Result.RETRY);
        assertEquals(Result.RETRY, run(Duration.ZERO));
        answer = true;
        assertEquals(Result.CONFIRMED, run(Duration.ZERO));
        leaderRound = done -> {
            stopped = true;
            done.accept(Result.CONFIRMED);
        };
        assertEquals(Result.STOPPING, run(Duration.ZERO));
    }

    @Test
    void when_thereIsNoLeader_then_patienceDecides() {
        node.leader = null;
        ReadRound round = round(Duration.ofSeconds(2));
        clock.advance(Duration.ofMillis(1_999));
        round.start(results::add);
        clock.advance(Duration.ofMillis(1));
        round.start(results::add);
        assertEquals(List.of(Result.RETRY, Result.NO_LEADER), results);
    }

    @Test
    void when_nodeStopsOrStoreFails_then_nothingIsServed() {
        duringQuestion = () -> stopped = true;
        assertEquals(Result.STOPPING, run(Duration.ZERO));
        assertEquals(Result.STOPPING, run(Duration.ZERO));
        stopped = false;
        node.leads = true;
        leadership.started(1);
        duringRound = () -> stopped = true;
        assertEquals(Result.STOPPING, run(Duration.ZERO));
    }

    @Test
    void when_theLeaderHangsAndIsReplaced_then_theRoundEndsWithoutItsAnswer() {
        List<Consumer<Result>> unanswered = new ArrayList<>();
        ReadRound round = new ReadRound(
                clock,
                node,
                raftState,
                (known, done) -> unanswered.add(done),
                leaderRound,
                done -> {},
                () -> stopped,
                Duration.ZERO);
        round.start(results::add);
        assertEquals(List.of(), results);
        round.leaderReplaced();
        assertEquals(List.of(Result.RETRY), results);
        unanswered.get(0).accept(Result.CONFIRMED);
        assertEquals(List.of(Result.RETRY), results, "a late answer counts no more");
    }

    private void askLeader(Address known, Consumer<Result> done) {
        asked = known;
        duringQuestion.run();
        done.accept(followers);
    }

    private ReadRound round(Duration patience) {
        QuorumRound quorumRound = new QuorumRound(clock, node, leadership, TIMEOUT);
        return new ReadRound(
                clock, node, raftState, this::askLeader, leaderRound, quorumRound, () -> stopped, patience);
    }

    private Result run(Duration patience) {
        round(patience).start(results::add);
        assertEquals(1, results.size(), "a round reports once");
        return results.remove(0);
    }
}

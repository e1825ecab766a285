package io.trivet.server.raft.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.leader.CachedRaftState;
import io.trivet.server.raft.node.PlayedNode;
import io.trivet.server.raft.read.ReadBarrier.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which round a node runs. */
class ReadRoundTest {

    private static final Address SELF = new Address("127.0.0.1", 9080);
    private static final Address OTHER = new Address("127.0.0.1", 9081);

    private final ManualScheduler clock = new ManualScheduler();
    private final List<Result> results = new ArrayList<>();

    private boolean stopped;
    private Result followers = Result.CONFIRMED;
    private Runnable duringQuestion = () -> {};
    private @Nullable Address asked;
    private ReadBarrier.Round leaderRound = done -> done.accept(Result.RETRY);

    private final PlayedNode node = new PlayedNode(SELF);
    private final CachedRaftState raftState = new CachedRaftState(clock, node, Duration.ZERO);

    @BeforeEach
    void follow() {
        node.leader = OTHER;
    }

    @Test
    void when_nodeFollows_then_theLeaderIsAsked() {
        assertEquals(Result.CONFIRMED, run(Duration.ZERO));
        assertEquals(OTHER, asked);
        followers = Result.RETRY;
        assertEquals(Result.RETRY, run(Duration.ZERO));
    }

    @Test
    void when_nodeLeads_then_itsOwnRoundDecides() {
        node.leads = true;
        assertEquals(Result.RETRY, run(Duration.ZERO));

        leaderRound = done -> done.accept(Result.CONFIRMED);
        assertEquals(Result.CONFIRMED, run(Duration.ZERO));
        assertNull(asked);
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
    void when_aRoundHasWaitedForALeaderThatHangs_then_readsStillWaitForTheElection() {
        ReadRound round = round(Duration.ofSeconds(1));
        followers = Result.RETRY;
        duringQuestion = () -> clock.advance(Duration.ofSeconds(1));
        round.start(results::add);
        node.leader = null;
        round.start(results::add);
        clock.advance(Duration.ofSeconds(1));
        round.start(results::add);
        assertEquals(List.of(Result.RETRY, Result.RETRY, Result.NO_LEADER), results);
    }

    @Test
    void when_nodeStopsOrStoreFails_then_nothingIsServed() {
        duringQuestion = () -> stopped = true;
        assertEquals(Result.STOPPING, run(Duration.ZERO));
        assertEquals(Result.STOPPING, run(Duration.ZERO));
        stopped = false;
        node.leads = true;
        leaderRound = done -> {
            stopped = true;
            done.accept(Result.CONFIRMED);
        };
        assertEquals(Result.STOPPING, run(Duration.ZERO));
    }

    @Test
    void when_theLeaderHangsAndIsReplaced_then_allRoundsEndWithoutItsResponses() {
        List<Consumer<Result>> unanswered = new ArrayList<>();
        ReadRound round = new ReadRound(
                clock,
                node,
                raftState,
                (known, done) -> unanswered.add(done),
                leaderRound,
                () -> stopped,
                Duration.ZERO);
        round.start(results::add);
        round.start(results::add);
        assertEquals(List.of(), results);
        round.leaderReplaced();
        assertEquals(List.of(Result.RETRY, Result.RETRY), results);
        unanswered.get(0).accept(Result.CONFIRMED);
        assertEquals(List.of(Result.RETRY, Result.RETRY), results, "a late answer counts no more");
    }

    private void askLeader(Address known, Consumer<Result> done) {
        asked = known;
        duringQuestion.run();
        done.accept(followers);
    }

    private ReadRound round(Duration patience) {
        return new ReadRound(clock, node, raftState, this::askLeader, leaderRound, () -> stopped, patience);
    }

    private Result run(Duration patience) {
        round(patience).start(results::add);
        assertEquals(1, results.size(), "a round reports once");
        return results.remove(0);
    }
}

package io.trivet.server.raft.write;

import static io.trivet.server.raft.write.TestQueue.OTHER;
import static io.trivet.server.raft.write.TestQueue.SELF;
import static io.trivet.server.raft.write.TestQueue.put;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.level.ClusterLevel;
import io.trivet.server.raft.level.LevelGate;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.RootToken;
import io.trivet.server.raft.peer.Statuses;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.TokenRequirement;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The queue together with {@link ClusterLevel} and {@link LevelGate}. */
class WriteQueueLevelTest extends WriteQueueFixture {
    private final CompletableFuture<Void> barrier = new CompletableFuture<>();
    private MemberStatus other = Statuses.reporting(Level.NEWEST, RootToken.ABSENT);
    private ClusterLevel level;

    @BeforeEach
    void wire() {
        level = new ClusterLevel(node.clock, node.store, node.leadership, this::members, node);
        node.mayAppend = level::mayAppend;
    }

    private CompletableFuture<ClusterStatus> members() {
        MemberView view = new MemberView(new Member("n2", OTHER, OTHER), false, other, 0);
        return CompletableFuture.completedFuture(new ClusterStatus("n1", 1, 0, node.store.level(), List.of(view)));
    }

    private void beginAt(int stored) {
        if (stored > Level.OLDEST) {
            node.apply(List.of(new Write(new Command.RaiseLevel(stored))));
        }
    }

    private void lead() {
        node.elect(SELF);
        level.check().thenRun(node.queue::leaderChanged);
    }

    /** Requires that the only entry in flight has this command, and applies it. */
    private void commit(Command expected) {
        List<Write> writes = List.of(new Write(expected));
        assertEquals(List.of(writes), sent.stream().map(TestQueue.Sent::writes).toList());
        sent.remove(0).outcomes().complete(node.apply(writes));
    }

    private CompletableFuture<Outcome> proposeAtLevel(int needed) {
        return new LevelGate(node.store, deadline -> barrier).pass(needed, node.in(TIMEOUT), () -> propose(put(1)));
    }

    @ParameterizedTest
    @ValueSource(ints = {Level.OLDEST, Level.TOKENS, Level.FLOOR - 1})
    void when_aMemberIsDownBelowTheFloor_then_theFirstEntryRaisesTheLevelToIt(int stored) {
        beginAt(stored);
        other = MemberStatus.UNREACHABLE;
        propose(put(1));
        lead();
        pass(WriteQueue.RETRY);

        commit(new Command.RaiseLevel(Level.FLOOR));
        assertEquals("[1]", batches());
    }

    @Test
    void when_aClusterIsNew_then_itsFirstWriteFindsItAtTheNewestLevel_andClosed() {
        other = Statuses.reporting(Level.NEWEST, RootToken.PRESENT);
        propose(put(1));
        lead();
        commit(new Command.RaiseLevel(Level.NEWEST));
        pass(WriteQueue.RETRY);

        commit(new Command.RequireTokens(TokenRequirement.STORED, true));
        assertEquals("[1]", batches());
    }

    @Test
    void when_theRaiseFails_then_writesWaitForTheNext() {
        propose(put(1));
        lead();
        sent.remove(0).fail(FailureException.unavailable(Cause.OVERLOADED, "the leader's log queue is full"));
        pass(WriteQueue.RETRY);
        assertEquals("", batches());

        level.check();
        commit(new Command.RaiseLevel(Level.NEWEST));
        pass(WriteQueue.RETRY);
        assertEquals("[1]", batches());
    }

    @Test
    void when_theLevelRisesAboveTheFloor_then_noWriteWaits() {
        beginAt(Level.FLOOR);
        lead();
        sent.remove(0);
        propose(put(1));
        pass(WriteQueue.RETRY);
        assertEquals("[1]", batches());
    }

    @Test
    void when_aFollowerIsBelowTheFloor_then_itForwardsWritesOfTheFloorAtOnce() {
        node.elect(OTHER);
        proposeAtLevel(Level.FLOOR);
        assertEquals("[1]", batches());
    }

    @Test
    void when_theClusterLacksTheLevelOfAWrite_then_itIsRefused() {
        beginAt(Level.FLOOR);
        node.elect(OTHER);
        barrier.complete(null);

        assertEquals(
                "UPGRADE_ALL_MEMBERS: this needs level " + Level.NEWEST + ", and the cluster has " + Level.FLOOR
                        + ": upgrade and start all members, without raft.hold_level; trivet status shows their levels",
                failure(proposeAtLevel(Level.NEWEST)));
        assertEquals("", batches());
    }

    @Test
    void when_onlyAFollowerLacksTheLevel_then_theWriteIsSentOnceItHasCaughtUp() {
        beginAt(Level.FLOOR);
        node.elect(OTHER);
        proposeAtLevel(Level.NEWEST);
        assertEquals("", batches());

        beginAt(Level.NEWEST);
        barrier.complete(null);
        assertEquals("[1]", batches());
    }

    @Test
    void when_aNewClusterHasNoLevelYet_then_theClientIsToRetry() {
        node.elect(OTHER);
        barrier.complete(null);
        assertEquals(
                "NO_LEADER: the leader has not raised the cluster's level yet", failure(proposeAtLevel(Level.NEWEST)));
    }
}

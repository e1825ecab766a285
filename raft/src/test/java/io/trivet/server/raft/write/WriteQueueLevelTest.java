package io.trivet.server.raft.write;

import static io.trivet.server.raft.write.TestQueue.OTHER;
import static io.trivet.server.raft.write.TestQueue.SELF;
import static io.trivet.server.raft.write.TestQueue.put;
import static io.trivet.server.raft.write.TestQueue.status;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WriteQueueLevelTest extends WriteQueueFixture {
    private static final Write RAISE = new Write(new Command.RaiseLevel(Level.TRANSACTIONS));
    private static final String TOO_OLD =
            "UPGRADE_ALL_MEMBERS: this needs a newer version of Trivet on every member: upgrade n2";

    /** A write that needs the second level. */
    private CompletableFuture<Outcome> proposeNew(int number) {
        IdempotencyKey key = new IdempotencyKey(new byte[] {1}, new byte[] {1});
        CompletableFuture<Outcome> write = propose(new Write(put(number).command(), null, key, null));
        pass(Duration.ZERO);
        return write;
    }

    private void raise() {
        assertEquals(List.of(RAISE), sent.get(0).writes());
        sent.get(0).outcomes().complete(node.apply(List.of(RAISE)));
    }

    @Test
    void when_allMembersKnowTheLevel_then_theLeaderRaisesItFirst() {
        afterTheFirstWrite();
        node.otherStatus = status(2, 1);
        node.elect(SELF);
        proposeNew(1);
        raise();
        sent.get(1).end();
        proposeNew(2);
        assertEquals("[-1] [1] [2]", batches());
    }

    /** So it has the same revision however soon it comes. */
    @Test
    void when_aClusterIsNew_then_itsFirstWriteWaitsForTheLevel() {
        node.otherStatus = status(2, 1);
        propose(put(1));
        node.elect(SELF);
        pass(Duration.ZERO);
        raise();
        assertEquals("[-1] [1]", batches());
    }

    @Test
    void when_aMemberIsTooOldOrSilent_then_itIsNamedAndOtherWritesGoOn() {
        node.elect(SELF);
        assertEquals(TOO_OLD, failure(proposeNew(1)));
        node.otherStatus = MemberStatus.UNREACHABLE;
        assertEquals(
                "MEMBER_UNREACHABLE: this begins to work once every member has reported its version, and there is no response from n2",
                failure(proposeNew(2)));
        propose(put(3));
        pass(Duration.ZERO);
        assertEquals("[3]", batches());
    }

    @Test
    void when_theMembersTakeTheirTime_then_otherWritesPassAndTheWriteIsNotSentLate() {
        afterTheFirstWrite();
        node.otherStatus = status(2, 1);
        node.membersAnswer = new CompletableFuture<>();
        node.elect(OTHER);
        CompletableFuture<Outcome> held = proposeNew(1);
        propose(put(2));
        pass(TIMEOUT);
        assertEquals("NO_LEADER: the cluster's level was not raised in time", failure(held));
        node.membersAnswer.complete(null);
        pass(TIMEOUT);
        assertEquals("[2]", batches());
    }

    @Test
    void when_theRaiseFails_then_theWriteIsNotAppendedBeforeTheNext() {
        node.otherStatus = status(2, 1);
        node.elect(SELF);
        proposeNew(1);
        sent.remove(0).fail(FailureException.unavailable(Cause.OVERLOADED, "the leader's log queue is full"));
        assertEquals("", batches());
        pass(WriteQueue.RETRY);
        raise();
        assertEquals("[-1] [1]", batches());
    }

    /** It could not read the message. */
    @Test
    void when_theLeaderIsTooOld_then_aFollowerDoesNotAskIt() {
        node.elect(OTHER);
        assertEquals(TOO_OLD, failure(proposeNew(1)));
        node.otherStatus = status(2, 1);
        proposeNew(2);
        assertEquals("[2]", batches());
    }

    /** After a crash a store may begin before the entry that raised the level. */
    @Test
    void when_aFollowerIsBehind_then_anyMemberCanTellItTheLevel() {
        node.elect(OTHER);
        node.otherStatus = status(1, 2);
        proposeNew(1);
        assertEquals("[1]", batches());
    }

    @Test
    void when_aFollowerHasAskedAndThenLeads_then_itRaisesTheLevelFirst() {
        afterTheFirstWrite();
        node.otherStatus = status(2, 1);
        node.elect(OTHER);
        proposeNew(1);
        node.elect(SELF);
        sent.remove(0).fail(FailureException.noLeader("this node does not lead"));
        pass(Duration.ZERO);
        raise();
        assertEquals("[-1] [1]", batches());
    }
}

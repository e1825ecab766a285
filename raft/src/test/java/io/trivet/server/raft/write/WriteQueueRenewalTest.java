package io.trivet.server.raft.write;

import static io.trivet.server.raft.write.TestQueue.OTHER;
import static io.trivet.server.raft.write.TestQueue.THIRD;
import static io.trivet.server.raft.write.TestQueue.put;
import static io.trivet.server.raft.write.TestQueue.written;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.QueueTimeout;
import io.trivet.server.raft.pace.Pace;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.ClusterTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A renewal's deadline does not depend on its command, so puts stand for them in those tests. */
class WriteQueueRenewalTest extends WriteQueueFixture {
    private static final Duration LONGEST = Duration.ofSeconds(60);

    private boolean canLive = true;
    private boolean hasLeft;

    @BeforeEach
    void write() {
        node.apply(List.of(new Write(new Command.RaiseLevel(new Command.RenewLease(7).level()))));
    }

    private CompletableFuture<Outcome> renew(int number) {
        Deadline deadline = Deadline.after(TIMEOUT, new QueueTimeout(LONGEST, () -> hasLeft), node.clock);
        return node.queue.renew(put(number), deadline, () -> canLive, Runnable::run);
    }

    private CompletableFuture<Outcome> lateRenewal() {
        node.elect(OTHER);
        CompletableFuture<Outcome> renewal = renew(1);
        pass(TIMEOUT.multipliedBy(2));
        assertFalse(renewal.isDone());
        return renewal;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void when_theLeaderIsSlow_then_aRenewalWaitsForIt(boolean leadsItself) {
        node.elect(leadsItself ? TestQueue.SELF : OTHER);
        CompletableFuture<Outcome> put = propose(put(1));
        CompletableFuture<Outcome> renewal = renew(2);
        pass(TIMEOUT.multipliedBy(2));
        assertEquals(UNKNOWN, failure(put));

        sent.get(0).end();
        pass(TIMEOUT.multipliedBy(2));
        sent.get(1).end();
        assertEquals(written(2), renewal.getNow(null));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void when_syncsTakeASecond_then_aRenewalDoesNotWaitForTheBatchesInFlight(boolean leadsItself) {
        node.electUnderPressure(leadsItself ? TestQueue.SELF : OTHER);
        pass(WriteQueue.RETRY);
        propose(put(0));
        pass(Duration.ofSeconds(1));
        sent.removeFirst().end();
        IntStream.rangeClosed(1, 5).forEach(i -> propose(put(i)));
        int inFlight = sent.size();

        propose(new Write(new Command.RenewLease(7)));
        pass(Pace.SLACK);

        assertEquals(inFlight + 1, sent.size());
        assertEquals(5 - inFlight + 1, sent.getLast().numbers().size());
    }

    /** From then on, leases get a grace period. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void when_theDisksStall_then_renewalsReachTheLogUntilThatCountsAsAStall(boolean isLock) {
        Command renewal = isLock ? new Command.RenewLock(new byte[] {'k'}, 1, 0, "") : new Command.RenewLease(7);
        node.elect(TestQueue.SELF);
        propose(put(1));
        pass(Pace.SLACK.multipliedBy(2));
        int renewals = 0;
        for (; renewals < ClusterTime.MAX_SILENCE_MILLIS / 10; renewals++) {
            receive(List.of(new Write(renewal)));
            pass(Duration.ofMillis(10));
        }
        assertEquals(
                1 + renewals,
                sent.stream().mapToInt(batch -> batch.writes().size()).sum());

        for (int i = 0; i < 100; i++) {
            receive(List.of(new Write(renewal)));
            pass(Pace.SLACK);
        }
        assertEquals(Pace.MAX_IN_FLIGHT + SendWindow.RENEWAL_RESERVE, sent.size());
    }

    @Test
    void when_manyLeasesAreRenewed_then_theyShareEntries() {
        node.electUnderPressure(TestQueue.SELF);
        pass(WriteQueue.RETRY);
        propose(put(1));
        IntStream.rangeClosed(1, 3).forEach(i -> propose(new Write(new Command.RenewLease(i))));
        sent.get(0).end();
        pass(Duration.ZERO);
        assertEquals("[1] [-1, -1, -1]", batches());
    }

    @Test
    void when_aRenewalIsForwarded_then_theLeaderMayTakeAsLongAsItWaits() {
        node.elect(OTHER);
        CompletableFuture<Outcome> renewal = renew(1);
        assertEquals(LONGEST.toMillis(), sent.get(0).deadline().remainingMillis());

        pass(LONGEST);
        assertEquals(UNKNOWN, failure(renewal));
    }

    @Test
    void when_thereIsNoLeader_then_aRenewalIsRefusedAsSoonAsAnyWrite() {
        CompletableFuture<Outcome> renewal = renew(1);
        pass(PATIENCE);
        assertEquals(NO_LEADER, failure(renewal));
    }

    @Test
    void when_itsLeaderHangsAndIsReplaced_then_aRenewalFailsInTimeToBeRepeated() {
        node.elect(OTHER);
        CompletableFuture<Outcome> renewal = renew(1);
        CompletableFuture<Outcome> put = propose(put(2));
        node.elect(THIRD);
        pass(WriteQueue.RENEWAL_CHECK);
        assertEquals(UNKNOWN, failure(renewal));
        assertFalse(put.isDone(), "its client cannot simply repeat it");
    }

    @Test
    void when_itsLeaderRespondsJustAfterATransfer_then_aRenewalSucceeds() {
        node.elect(OTHER);
        CompletableFuture<Outcome> renewal = renew(1);
        node.elect(THIRD);
        pass(WriteQueue.RENEWAL_CHECK.minusMillis(1));
        sent.get(0).end();
        assertEquals(written(1), renewal.getNow(null));
    }

    @Test
    void when_theLeaderIsLostLater_then_aRenewalFailsThen() {
        CompletableFuture<Outcome> renewal = lateRenewal();
        node.elect(null);
        pass(WriteQueue.RENEWAL_CHECK);
        assertEquals(UNKNOWN, failure(renewal));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void when_itsLeaseIsOverOrItsClientGone_then_aRenewalFails(boolean isOver) {
        CompletableFuture<Outcome> renewal = lateRenewal();
        canLive = !isOver;
        hasLeft = !isOver;
        pass(WriteQueue.RENEWAL_CHECK);
        assertEquals(UNKNOWN, failure(renewal));
    }
}

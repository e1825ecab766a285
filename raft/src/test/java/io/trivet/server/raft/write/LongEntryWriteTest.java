package io.trivet.server.raft.write;

import static io.trivet.server.raft.write.TestQueue.put;
import static io.trivet.server.raft.write.TestQueue.written;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.QueueTimeout;
import io.trivet.server.raft.pace.Pace;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.read.AppliedProgress;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writes while the leader is busy with one long entry. */
class LongEntryWriteTest extends WriteQueueFixture {
    private static final Duration TICK = Duration.ofMillis(250);

    private AppliedProgress applied;
    private LeaderProgress leader;
    private MemberStatus status;
    private int questions;

    @BeforeEach
    void followProgress() {
        applied = new AppliedProgress(node.clock, node.store);
        leader = new LeaderProgress(
                node.clock,
                applied.longEntries(),
                (to, deadline) -> {
                    questions++;
                    return CompletableFuture.completedFuture(status);
                },
                TIMEOUT);
        node.advancedAt = leader::advancedAt;
    }

    @Test
    void when_aLongEntryAdvances_then_writesWaitForIt_unlessTheyHaveTheirOwnTimeout() {
        node.elect(TestQueue.SELF);
        List<CompletableFuture<Outcome>> patient = List.of(patient(put(1)), patient(put(2)), patient(put(3, 1 << 20)));
        CompletableFuture<Outcome> impatient = propose(put(4));

        advance(TIMEOUT.multipliedBy(5));
        assertEquals(UNKNOWN, failure(impatient));
        assertTrue(patient.stream().noneMatch(CompletableFuture::isDone));

        for (int batch = 0; batch < sent.size(); batch++) {
            sent.get(batch).end();
            pass(TICK);
        }
        assertEquals(
                List.of(written(1), written(2), written(3)),
                patient.stream().map(write -> write.getNow(null)).toList());
    }

    @Test
    void when_aLongEntryStalls_then_writesTimeOutFromThen() {
        node.elect(TestQueue.SELF);
        CompletableFuture<Outcome> write = patient(put(1));
        advance(TIMEOUT.multipliedBy(2));

        pass(TIMEOUT.minus(TICK));
        assertFalse(write.isDone());
        pass(TICK.multipliedBy(2));
        assertEquals(UNKNOWN, failure(write));
    }

    @ParameterizedTest
    @CsvSource({
        "LEADER, 1, false, true",
        "LEADER, 1, true, false",
        "LEADER, 0, false, false",
        "FOLLOWER, 1, false, false"
    })
    void when_writesQueueOnAFollower_then_theyWaitWhileTheLeaderApplies(
            Role role, long unapplied, boolean hangs, boolean waits) {
        node.elect(TestQueue.OTHER);
        status = status(role, unapplied, hangs);
        IntStream.range(0, 4).forEach(i -> patient(put(i)));
        pass(Pace.SLACK.plusMillis(1));
        leader.follow(TestQueue.OTHER, sent.getFirst().outcomes());
        CompletableFuture<Outcome> queued = patient(put(9));

        pass(TIMEOUT.multipliedBy(5));

        assertEquals(waits, !queued.isDone());
    }

    @Test
    void when_aMessageHasItsResponse_then_theLeaderIsNotAskedAnyMore() {
        status = status(Role.LEADER, 1, false);
        CompletableFuture<Void> response = new CompletableFuture<>();
        leader.follow(TestQueue.OTHER, response);
        pass(TIMEOUT);
        int before = questions;

        response.complete(null);
        pass(TIMEOUT);

        assertTrue(before > 1);
        assertEquals(before, questions);
    }

    private CompletableFuture<Outcome> patient(Write write) {
        Deadline deadline = Deadline.after(TIMEOUT, QueueTimeout.of(Duration.ofSeconds(60)), node.clock);
        return node.queue.propose(write, 0, deadline, Runnable::run);
    }

    private void advance(Duration time) {
        for (long tick = 0; tick < time.dividedBy(TICK); tick++) {
            pass(TICK);
            applied.entryAdvanced(1);
        }
    }

    private static MemberStatus status(Role role, long unapplied, boolean hangs) {
        MemberStatus rest = MemberStatus.UNREACHABLE;
        return new MemberStatus(
                role,
                1,
                "n2",
                7,
                7 + unapplied,
                0,
                "",
                0,
                0,
                "",
                rest.loading(),
                rest.behind(),
                "",
                rest.syncTime(),
                rest.integrity(),
                rest.candidacy(),
                hangs,
                0,
                rest.rootToken());
    }
}

package io.trivet.server.raft.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.Failure;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.pace.RoundTrip;
import io.trivet.server.raft.peer.PeerCodec;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.raft.peer.ReadIndex;
import io.trivet.server.raft.peer.TermConfirmation;
import io.trivet.server.raft.peer.TestMembers;
import io.trivet.server.raft.read.ReadBarrier.Result;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A leader's rounds over real connections, for its own reads and those of followers. The other members are played. */
class LeaderRoundTest {

    private static final long TERM = 5;
    private static final ReadIndex INDEX = new ReadIndex(70, TERM);
    private static final Duration LONG = Duration.ofSeconds(20);
    private static final Duration PATIENCE = Duration.ofMillis(20);

    private final ManualScheduler clock = new ManualScheduler();
    private final PlayedLeader leader = new PlayedLeader(TERM, 70);
    private final AtomicLong applied = new AtomicLong(70);
    private final AppliedWaiters appliedIndexes = new AppliedWaiters(clock, "index", applied::get);
    private final List<Member> members =
            new ArrayList<>(PlayedLeader.members("a").members());
    private final List<Boolean> neededNoRound = new ArrayList<>();

    @AutoClose
    private final TestMembers others = new TestMembers();

    @AutoClose
    private final TimerThread timer = new TimerThread("test");

    private final QuorumRound quorum =
            new QuorumRound(clock, others.transport, PATIENCE, () -> Deadline.after(LONG, clock));
    private final LeaderRound round =
            new LeaderRound(leader.confirmations, quorum, appliedIndexes, () -> Deadline.after(LONG, clock));
    private final ReadIndexes indexes =
            new ReadIndexes(clock, timer, new RoundTrip(clock), leader.confirmations, quorum, neededNoRound::add);
    private final Voter b = new Voter("b");
    private final Voter c = new Voter("c");

    private final class Voter {

        private final String instance;
        private final Semaphore asked = new Semaphore(0);
        private volatile CompletableFuture<PeerResponse> response;

        Voter(String instance) {
            this.instance = instance;
            isIn(TERM);
            Address address = TestMembers.freeAddress();
            others.serve(address, question -> {
                CompletableFuture<PeerResponse> now = response;
                asked.release();
                return now;
            });
            members.add(new Member(instance, instance, address.toString(), address.toString()));
            leader.members = new Membership(7, members, List.of());
            leader.node.voting = members.stream().map(Members::raft).toList();
            leader.reconciler.countVoters();
        }

        void isIn(long term) {
            response = CompletableFuture.completedFuture(says(term));
        }

        PeerResponse says(long term) {
            return PeerResponse.ok(PeerCodec.encode(new TermConfirmation(instance, term)));
        }

        void fallsSilent() {
            asked.drainPermits();
            response = new CompletableFuture<>();
        }

        /** The clock may move afterwards. Earlier, it would end the attempt to connect. */
        void awaitQuestion() throws InterruptedException {
            assertTrue(asked.tryAcquire(10, TimeUnit.SECONDS));
        }
    }

    private CompletableFuture<Result> start() {
        CompletableFuture<Result> result = new CompletableFuture<>();
        round.start(result::complete);
        return result;
    }

    private Result result() throws Exception {
        return start().get(10, TimeUnit.SECONDS);
    }

    private CompletableFuture<ReadIndex> indexFor(String instance, long term) {
        return indexes.of(new TermConfirmation(instance, term), Deadline.after(LONG, clock));
    }

    private static void assertNoLeader(CompletableFuture<ReadIndex> index) {
        Throwable failure = assertThrows(ExecutionException.class, () -> index.get(10, TimeUnit.SECONDS));
        assertEquals(Failure.Cause.NO_LEADER, Failure.causeOf(failure.getCause()));
    }

    @Test
    void when_theNearestVoterConfirms_then_theOtherIsAskedOnlyOnceASecond() throws Exception {
        b.fallsSilent();
        for (int i = 0; i < 50; i++) {
            assertEquals(Result.CONFIRMED, result());
        }
        b.awaitQuestion();
        clock.advance(Duration.ofMillis(999));
        assertEquals(Result.CONFIRMED, result());
        assertEquals(51, c.asked.availablePermits());

        c.fallsSilent();
        b.isIn(TERM);
        clock.advance(Duration.ofMillis(1));
        assertEquals(Result.CONFIRMED, result());
        assertEquals(1, b.asked.availablePermits());
    }

    @Test
    void when_theNearestFallsSilent_then_allAreAskedSoonAfterItsUsualTime() throws Exception {
        b.fallsSilent();
        c.fallsSilent();
        CompletableFuture<Result> first = start();
        b.awaitQuestion();
        c.awaitQuestion();
        clock.advance(Duration.ofMillis(100));
        c.response.complete(c.says(TERM));
        assertEquals(Result.CONFIRMED, first.get(10, TimeUnit.SECONDS));

        b.isIn(TERM);
        c.fallsSilent();
        CompletableFuture<Result> second = start();
        c.awaitQuestion();
        clock.advance(PATIENCE.plusMillis(99));
        assertThrows(TimeoutException.class, () -> second.get(50, TimeUnit.MILLISECONDS));
        clock.advance(Duration.ofMillis(1));
        assertEquals(Result.CONFIRMED, second.get(10, TimeUnit.SECONDS));
    }

    @Test
    void when_aRoundHasMetAFault_then_theNextAsksAll() throws Exception {
        b.fallsSilent();
        c.fallsSilent();
        CompletableFuture<Result> slow = start();
        b.awaitQuestion();
        c.awaitQuestion();
        clock.advance(Duration.ofMillis(250));
        c.response.complete(c.says(TERM));
        assertEquals(Result.CONFIRMED, slow.get(10, TimeUnit.SECONDS));

        c.fallsSilent();
        b.isIn(TERM);
        assertEquals(Result.CONFIRMED, result());
    }

    /** JRaft's round could take one such refusal for the success beside it. */
    @Test
    void when_oneOfFourOtherVotersConfirms_then_thatIsNeverEnough() throws Exception {
        Voter d = new Voter("d");
        List.of(c, d, new Voter("e")).forEach(voter -> voter.isIn(TERM + 1));
        for (int i = 0; i < 100; i++) {
            assertEquals(Result.RETRY, result());
        }

        d.isIn(TERM);
        assertEquals(Result.CONFIRMED, result());
        assertEquals(Result.CONFIRMED, result());
    }

    @Test
    void when_noVoterResponds_orAllRefuse_then_theRoundIsRetried() throws Exception {
        b.fallsSilent();
        c.fallsSilent();
        CompletableFuture<Result> result = start();
        b.awaitQuestion();
        c.awaitQuestion();
        clock.advance(LONG);
        assertEquals(Result.RETRY, result.get(10, TimeUnit.SECONDS));

        b.response = CompletableFuture.completedFuture(PeerResponse.refused("another cluster"));
        c.response = CompletableFuture.completedFuture(PeerResponse.ok(new byte[] {9}));
        assertEquals(Result.RETRY, result());
    }

    @Test
    void when_thereIsNoVoterToAsk_then_theRoundEndsAtOnce() {
        leader.votes("a");
        assertEquals(Result.CONFIRMED, start().getNow(null));

        leader.votes("a", "");
        assertEquals(Result.RETRY, start().getNow(null));

        leader.leadership.stopped(Leadership.End.LOSS, "another leads");
        assertEquals(Result.RETRY, start().getNow(null));
    }

    @Test
    void when_theStoreIsBehindTheReadIndex_then_theRoundWaitsForIt() {
        leader.votes("a");
        applied.set(69);
        CompletableFuture<Result> late = start();
        clock.advance(LONG);
        assertEquals(Result.RETRY, late.getNow(null));

        CompletableFuture<Result> result = start();
        assertFalse(result.isDone());
        applied.set(70);
        appliedIndexes.wake();
        assertEquals(Result.CONFIRMED, result.getNow(null));
    }

    @Test
    void when_aFollowerAsks_then_itNeedsARoundUnlessItMakesAQuorum_andNeverWaitsForTheLeadersStore() throws Exception {
        applied.set(0);
        assertEquals(INDEX, indexFor("b", TERM).getNow(null));
        assertEquals(INDEX, indexFor("an observer", TERM).get(10, TimeUnit.SECONDS));
        assertEquals(List.of(true, false), neededNoRound);

        assertNoLeader(indexFor("b", TERM - 1));
        assertNoLeader(indexFor("b", TERM + 1));
    }

    @Test
    void when_noQuorumConfirms_then_aFollowerGetsNoIndex() throws Exception {
        b.isIn(TERM + 1);
        c.isIn(TERM + 1);
        CompletableFuture<ReadIndex> index = indexFor("an observer", TERM);
        b.awaitQuestion();
        b.awaitQuestion();
        assertFalse(index.isDone());

        leader.leadership.stopped(Leadership.End.LOSS, "another leads");
        assertNoLeader(index);
        assertNoLeader(indexFor("b", TERM));
    }

    /** Another leader may have committed entries between the two terms. */
    @Test
    void when_aRoundConfirmsALaterTermOfThisNode_then_theEarlierIndexIsNotGivenOut() throws Exception {
        b.fallsSilent();
        c.fallsSilent();
        CompletableFuture<ReadIndex> index = indexFor("an observer", TERM);
        b.awaitQuestion();
        c.awaitQuestion();

        leader.leadership.started(TERM + 2);
        leader.log.term = TERM + 2;
        leader.reconciler.countVoters();
        b.response.complete(b.says(TERM + 2));
        c.response.complete(c.says(TERM + 2));

        assertNoLeader(index);
    }
}

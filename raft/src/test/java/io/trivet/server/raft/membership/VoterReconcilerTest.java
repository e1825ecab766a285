package io.trivet.server.raft.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.leader.LeaderDrain;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.node.PlayedNode;
import io.trivet.server.raft.peer.LeaderConnection;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.peer.Statuses;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.outcome.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which steps the leader takes, and the result that the caller receives. */
class VoterReconcilerTest implements MemberSource {
    private static final Address PEER1 = new Address("127.0.0.1", 1);
    private static final Address PEER2 = new Address("127.0.0.1", 2);
    private static final Address PEER3 = new Address("127.0.0.1", 3);

    private final ManualScheduler clock = new ManualScheduler();
    private final Leadership leadership =
            new Leadership(clock, "n1", peer -> null, new LeaderConnection(clock), ignored -> {});
    private final LeaderDrain drain = new LeaderDrain(clock);
    private final List<String> steps = new ArrayList<>();
    private final List<CompletableFuture<Void>> ends = new ArrayList<>();
    private final List<Command> proposed = new ArrayList<>();

    private Membership desired = membership("n1", "n2");
    private int catchUpMargin;
    private long catchUpTerm;
    private Runnable duringStatus = () -> {};
    private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

    private long appliedThere = 5_000;
    private boolean reachable = true;

    private final PlayedNode node = new PlayedNode(PEER1) {
        @Override
        public CompletableFuture<Void> addVoter(Address member, int margin, long term) {
            catchUpMargin = margin;
            catchUpTerm = term;
            return step("addVoter", member);
        }

        @Override
        public boolean cancelCatchUp(Address member) {
            steps.add("cancel " + member + " after " + proposed.size() + " entries");
            return !voting.contains(member);
        }

        @Override
        public CompletableFuture<Void> removeVoter(Address member) {
            return step("removeVoter", member);
        }

        @Override
        public CompletableFuture<Void> addObserver(Address member) {
            return step("addObserver", member);
        }

        @Override
        public CompletableFuture<Void> removeObserver(Address member) {
            return step("removeObserver", member);
        }
    };

    private final VoterReconciler reconciler = new VoterReconciler(
            clock,
            node,
            this,
            leadership,
            drain,
            (command, deadline) -> {
                proposed.add(command);
                return deadline.bound(outcome, () -> FailureException.unknown("late"));
            },
            Runnable::run);

    @Override
    public Membership current() {
        return desired;
    }

    @Override
    public MemberStatus statusOf(Member member) {
        duringStatus.run();
        return reachable
                ? Statuses.of(Role.LEARNER, 1, "n1", appliedThere, appliedThere, 0, "test", 1, 1, "")
                : MemberStatus.UNREACHABLE;
    }

    @BeforeEach
    void lead() {
        node.leads = true;
        node.voting = List.of(PEER1, PEER2);
        node.lastIndex = appliedThere;
        leadership.started(1);
    }

    @Test
    void when_everyMemberHasItsVote_then_nothingIsDone() {
        reconciler.run();
        assertEquals(List.of(), steps);
        assertEquals(List.of(), proposed);
    }

    /** JRaft may have missed that it has caught up already, and looks again when the next entry has arrived there. */
    @Test
    void when_newVoterCatchesUpInAQuietCluster_then_itIsSentAnEntryThatChangesNothing() {
        desired = membership("n1", "n2", "n3");
        reconciler.run();
        assertEquals(List.of(), proposed);
        reconciler.run();
        reconciler.run();
        assertEquals(List.of(new Command.Compact(0)), proposed);
        end();
        node.voting = List.of(PEER1, PEER2, PEER3);
        reconciler.run();
        assertEquals(1, proposed.size());
    }

    /** Entries bring the next snapshot, which cuts off the log that it needs. */
    @Test
    void when_newVoterLacksEntries_then_nothingIsAppendedUntilItHasThem() {
        desired = membership("n1", "n2", "n3");
        appliedThere = node.lastIndex - 1;
        reconciler.run();
        reconciler.run();
        assertEquals(List.of(), proposed);
        appliedThere = node.lastIndex;
        reconciler.run();
        assertEquals(List.of(new Command.Compact(0)), proposed);
    }

    /** Or its vote counts before it has any data, and a leader that was alone can commit nothing. */
    @Test
    void when_theLogIsShort_then_aNewVoterNeedsMostOfIt() {
        node.lastIndex = 50;
        desired = membership("n1", "n2", "n3");
        reconciler.run();
        assertEquals(5, catchUpMargin);
    }

    /** sofa-jraft holds its lock while it connects to a new voter: every write and read would wait a second. */
    @Test
    void when_newMemberDoesNotAnswer_then_jraftIsNotAskedToReachIt() {
        desired = membership("n1", "n2", "n3");
        reachable = false;
        reconciler.run();
        assertEquals(List.of(), steps);
        reachable = true;
        reconciler.run();
        assertEquals(List.of("addVoter 127.0.0.1:3"), steps);
    }

    @Test
    void when_stepFails_then_theNextTryWaits() {
        desired = membership("n1", "n2", "n3");
        reconciler.run();
        fail("it does not catch up");
        clock.advance(Duration.ofMillis(4_999));
        reconciler.run();
        assertEquals(List.of("addVoter 127.0.0.1:3"), steps);
        clock.advance(Duration.ofMillis(1));
        reconciler.run();
        assertEquals(List.of("addVoter 127.0.0.1:3", "addVoter 127.0.0.1:3"), steps);
    }

    /** JRaft would end the replication to a learner that gets a vote in one step. */
    @Test
    void when_anObserverIsToVote_then_itIsRemovedBefore_andWhoAskedIsToldOnceItVotes() {
        node.observing = List.of(PEER3);
        desired = membership("n1", "n2", "n3");
        CompletableFuture<Void> votes = reconciler.ensureVotes(PEER3);
        node.observing = List.of();
        end();
        assertEquals(List.of("removeObserver 127.0.0.1:3", "addVoter 127.0.0.1:3"), steps);
        assertFalse(votes.isDone());
        node.voting = List.of(PEER1, PEER2, PEER3);
        end();
        votes.join();
    }

    @Test
    void when_anObserverIsToVote_then_messagesDoNotSayThatItIsRemoved() {
        node.observing = List.of(PEER3);
        desired = membership("n1", "n2", "n3");
        CompletableFuture<Void> votes = reconciler.ensureVotes(PEER3);
        fail("another change");
        String told = assertThrows(CompletionException.class, votes::join).getMessage();
        assertTrue(told.contains("preparing the observer n3 for its vote did not succeed: another change"), told);
    }

    @Test
    void when_aVoterIsToObserve_then_itLosesItsVoteBefore() {
        node.voting = List.of(PEER1, PEER2, PEER3);
        Member third = membership("n3").members().get(0).observing(true);
        List<Member> members = new ArrayList<>(desired.members());
        members.add(third);
        desired = new Membership(7, members, List.of());
        reconciler.run();
        node.voting = List.of(PEER1, PEER2);
        end();
        reconciler.run();
        assertEquals(List.of("removeVoter 127.0.0.1:3", "addObserver 127.0.0.1:3"), steps);
        node.observing = List.of(PEER3);
        end();
        reconciler.run();
        assertEquals(2, steps.size());
    }

    @Test
    void when_anObserverDoesNotCatchUp_then_whoAskedForItsVoteIsToldThatItIsOpen() {
        desired = membership("n1", "n2", "n3");
        CompletableFuture<Void> votes = reconciler.ensureVotes(PEER3);
        fail("it does not catch up");
        assertUnknown(votes);
    }

    @Test
    void when_memberIsRemoved_then_whoAskedIsToldOnceItsVoteIsTaken() {
        desired = membership("n1");
        CompletableFuture<Void> removed = reconciler.ensureRemoved(PEER2);
        reconciler.run();
        assertEquals(List.of("removeVoter 127.0.0.1:2"), steps);
        assertFalse(removed.isDone());
        end();
        removed.join();
    }

    @Test
    void when_theLeaderIsRemoved_then_itsEntriesEndFirst_butNotWhenAnotherMemberIs() {
        CompletableFuture<Void> entry = new CompletableFuture<>();
        drain.append(() -> entry);
        node.voting = List.of(PEER1, PEER2, PEER3);
        desired = membership("n1", "n2");
        reconciler.run();
        end();

        node.voting = List.of(PEER1, PEER2);
        desired = membership("n2");
        reconciler.run();
        assertEquals(List.of("removeVoter 127.0.0.1:3"), steps);
        entry.complete(null);
        assertEquals(List.of("removeVoter 127.0.0.1:3", "removeVoter 127.0.0.1:1"), steps);
    }

    @Test
    void when_anotherStepIsUnderWay_then_theRemovalWaitsForItAndStillHappens() {
        desired = membership("n1", "n2", "n3");
        reconciler.run();
        desired = membership("n1", "n3");
        CompletableFuture<Void> removed = reconciler.ensureRemoved(PEER2);
        assertEquals(List.of("addVoter 127.0.0.1:3"), steps);
        fail("it does not catch up");
        assertEquals(List.of("addVoter 127.0.0.1:3", "removeVoter 127.0.0.1:2"), steps);
        assertFalse(removed.isDone());
        end();
        removed.join();
    }

    /** It is in the log for ever by then: 503 would say that it certainly did not happen. */
    @Test
    void when_leadershipIsLostBeforeTheVoteIsTaken_then_theOutcomeIsUnknown() {
        desired = membership("n1");
        node.leads = false;
        assertUnknown(reconciler.ensureRemoved(PEER2));
    }

    @Test
    void when_takingTheVoteFails_then_theOutcomeIsUnknown() {
        desired = membership("n1");
        CompletableFuture<Void> removed = reconciler.ensureRemoved(PEER2);
        fail("Not leader");
        assertUnknown(removed);
    }

    @Test
    void when_leaderHasTakenItsOwnVote_then_thatIsNoFailure() {
        node.leads = false;
        leadership.votersCommitted(List.of(PEER2, PEER3));
        assertTrue(reconciler.ensureRemoved(PEER1).isDone());
        reconciler.ensureRemoved(PEER1).join();
    }

    @Test
    void when_aChangeOfVotersEnds_then_readsCountTheNewOnesBeforeTheNextBegins() {
        desired = membership("n1");
        reconciler.run();
        reconciler.run();
        assertEquals(List.of("removeVoter 127.0.0.1:2"), steps);
        assertEquals(1, reconciler.electorate(1).needed());

        node.voting = List.of(PEER1);
        end();
        assertEquals(0, reconciler.electorate(1).needed());
    }

    @Test
    void when_aNewVoterCatchesUp_then_raftCountsOnItsAddressAlready() {
        desired = membership("n1", "n2", "n3");
        assertFalse(reconciler.countsOn(PEER3));
        reconciler.run();
        assertTrue(reconciler.countsOn(PEER3));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void when_aMemberIsRemovedOrDemotedWhileItCatchesUp_then_thatEndsBeforeTheEntry_andIsNoFailure(boolean isDemoted) {
        desired = membership("n1", "n2", "n3");
        reconciler.run();
        List<Member> next = new ArrayList<>(membership("n1", "n2").members());
        if (isDemoted) {
            next.add(desired.member("n3").observing(true));
        }
        reconciler.propose(new Membership(7, next, List.of()), soon());
        assertEquals(List.of("addVoter 127.0.0.1:3", "cancel 127.0.0.1:3 after 0 entries"), steps);
        assertEquals(1, proposed.size());

        fail("the members have changed");
        outcome.completeExceptionally(FailureException.unknown("the entry is lost"));
        reconciler.run();
        assertEquals("addVoter 127.0.0.1:3", steps.get(2));
        fail("it does not catch up");
        reconciler.run();
        assertEquals(3, steps.size());
    }

    @Test
    void when_anotherChangeIsProposed_then_theCatchUpContinues() {
        desired = membership("n1", "n2", "n3");
        reconciler.run();
        reconciler.propose(desired, soon());
        assertEquals(List.of("addVoter 127.0.0.1:3"), steps);
    }

    /** The entry may still be committed when its client has given up. */
    @Test
    void when_aChangeIsInFlightThatKeepsAMember_then_itGetsItsVote() {
        desired = membership("n1", "n2", "n3");
        reconciler.propose(desired, soon());
        reconciler.run();
        assertEquals(List.of("addVoter 127.0.0.1:3"), steps);
    }

    @Test
    void when_aRemovalIsInFlight_then_itsMemberGetsNoVote_evenAfterTheDeadline() {
        desired = membership("n1", "n2", "n3");
        CompletableFuture<Outcome> removal = reconciler.propose(membership("n1", "n2"), soon());
        clock.advance(Duration.ofHours(1));
        assertTrue(removal.isDone());
        assertUnknown(removal);
        reconciler.run();
        assertEquals(List.of(), steps);
    }

    /** Another leader may have removed the member in between. */
    @Test
    void when_theTermChangesWhileAStepIsChosen_then_theVoteIsAskedForInTheOldTerm() {
        desired = membership("n1", "n2", "n3");
        duringStatus = () -> leadership.started(3);
        reconciler.run();
        assertEquals(1, catchUpTerm);
    }

    /** The next leader may finish the change that gives it a vote, and its node has to run until that is taken again. */
    @Test
    void when_leadershipIsLostWhileARemovedMemberGetsItsVote_then_theOutcomeIsUnknown() {
        leadership.votersCommitted(List.of(PEER1, PEER2));
        desired = membership("n1", "n2", "n3");
        reconciler.run();
        desired = membership("n1", "n2");
        CompletableFuture<Void> removed = reconciler.ensureRemoved(PEER3);
        node.leads = false;
        fail("Leader stepped down");
        assertUnknown(removed);
    }

    private Deadline soon() {
        return Deadline.after(Duration.ofSeconds(1), clock);
    }

    @Test
    void when_theLogHasNoMembersYet_then_theyAreProposedOnce() {
        desired = new Membership(0, desired.members(), List.of());
        reconciler.run();
        reconciler.run();
        assertEquals(List.of(new Command.ChangeMembers(desired)), proposed);
    }

    @Test
    void when_leadershipIsLostBeforeAVoteIsGiven_then_theOutcomeIsUnknown() {
        node.leads = false;
        assertUnknown(reconciler.ensureVotes(PEER3));
    }

    private static void assertUnknown(CompletableFuture<?> future) {
        CompletionException failure = assertThrows(CompletionException.class, future::join);
        assertInstanceOf(Failure.Unknown.class, Failure.of(failure.getCause()));
    }

    private void end() {
        ends.get(ends.size() - 1).complete(null);
    }

    private void fail(String reason) {
        ends.get(ends.size() - 1).completeExceptionally(FailureException.unknown(reason));
    }

    private CompletableFuture<Void> step(String name, Address member) {
        steps.add(name + " " + member);
        ends.add(new CompletableFuture<>());
        return ends.get(ends.size() - 1);
    }

    private static Membership membership(String... ids) {
        List<Member> members = new ArrayList<>();
        for (String id : ids) {
            String port = id.substring(1);
            members.add(new Member(id, "instance-" + id, "127.0.0.1:" + port, "127.0.0.1:100" + port));
        }
        return new Membership(7, members, List.of());
    }
}

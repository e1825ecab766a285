package io.trivet.server.raft.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.node.PreVote;
import io.trivet.server.raft.node.Voter;
import io.trivet.server.raft.node.Voters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Followers whose leader is gone or silent, and members that start, in simulated time. What JRaft does is reduced to terms, logs and votes. */
class EarlyElectionTest {
    private static final long MILLIS = 1_000_000;
    private static final long TIMEOUT = 1_000 * MILLIS;
    private static final long TERM = 7;
    private static final long HEARTBEAT = TIMEOUT / 10;
    private static final int ROUNDS = 2_000;

    /**
     * The same starts each time, unless {@code -Dtrivet.seed=N} gives others. One of 600,000 in unequal terms needs a second election: a member
     * votes in the term in which it has started, and enters a later one before its vote counts.
     */
    private final long seed = Long.getLong("trivet.seed", 1);

    private final Random random = new Random(seed);

    private record Event(long at, long number, Runnable task) {}

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::number));
    private final ManualScheduler clock = new ManualScheduler();
    private long now;
    private long number;

    /** Without the leader that has ended. */
    private final List<Member> members = new ArrayList<>();

    private final List<Address> candidates = new ArrayList<>();
    private Voters voters = new Voters(List.of(), List.of());
    private @Nullable Address former;
    private @Nullable Member leader;
    private boolean isDeposed;
    private boolean leaderHasEnded = true;
    private long electedAt;
    private long roundTrip;
    private long sync = 10 * MILLIS;

    /** When the kernel has closed the socket at which the leader listened. */
    private long listensUntil;

    /** A cluster whose first member has led until now; so the first follower has the smallest address. */
    private void cluster(int size) {
        clusterWithoutLeader(size);
        former = members.remove(0).self;
        members.forEach(each -> each.isUp = each.hearsLeader = each.hasJustHeardLeader = true);
    }

    private void clusterWithoutLeader(int size) {
        events.clear();
        members.clear();
        candidates.clear();
        leader = null;
        former = null;
        isDeposed = false;
        now = 0;
        List<Address> all = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            all.add(new Address("10.0.0." + i, 7000));
        }
        voters = new Voters(all, List.of());
        for (Address member : all) {
            members.add(new Member(member));
        }
    }

    private void after(long nanos, Runnable task) {
        events.add(new Event(now + nanos, number++, task));
    }

    private void run() {
        for (Event next = events.poll(); next != null && next.at() < 4 * TIMEOUT; next = events.poll()) {
            clock.advance(Duration.ofNanos(next.at() - now));
            now = next.at();
            next.task().run();
        }
    }

    /** Each one notices the end at its own time, within so many milliseconds. */
    private void crash(int within) {
        for (Member each : members) {
            after((long) (random.nextDouble() * within * MILLIS), each::loseConnection);
        }
        run();
    }

    /** Each one gets the leader's last message at its own time, within a heartbeat interval. */
    private void hang() {
        for (Member each : members) {
            each.countSilence();
            after(random.nextBoolean() ? delay() : random.nextLong(HEARTBEAT), each::receiveHeartbeat);
        }
        run();
    }

    /** The leader sends heartbeats to these followers, except between two moments. */
    private void sendHeartbeats(List<Member> followers, long silentFrom, long silentUntil) {
        if (now < silentFrom || now >= silentUntil) {
            followers.forEach(each -> after(delay(), () -> each.read(each::receiveHeartbeat)));
        }
        after(HEARTBEAT, () -> sendHeartbeats(followers, silentFrom, silentUntil));
    }

    /** Each one starts at its own time, within so many milliseconds. */
    private void start(int within) {
        for (Member each : members) {
            after((long) (random.nextDouble() * within * MILLIS), each::start);
        }
        run();
    }

    /** A member, with as much of JRaft as an election needs. */
    private final class Member implements Voter {
        private final Address self;
        private final EarlyElection election;
        private long term = TERM;
        private EntryId log = new EntryId(100, TERM);
        private long syncedAt;
        private boolean isUp;
        private boolean hearsLeader;
        private boolean hasJustHeardLeader;
        private boolean receivesSnapshot;
        private boolean isOld;
        private @Nullable Address votedFor;
        private int votes;
        private long heardAt = clock.nanoTime();
        private long pausedUntil;

        Member(Address self) {
            this.self = self;
            this.election = new EarlyElection(
                    this,
                    (of, inTerm) -> leaderHasEnded && now >= listensUntil,
                    new SupportedCandidate(self, clock),
                    TIMEOUT,
                    EarlyElectionTest.this::after,
                    clock);
        }

        void start() {
            isUp = true;
            if (leader != null) {
                after(HEARTBEAT, () -> hear(leader));
            }
            if (!isOld) {
                election.started();
            }
        }

        void countSilence() {
            EarlyElection.Timer reader = (nanos, task) -> after(nanos, () -> read(task));
            new SilenceTimer(TIMEOUT, clock, reader, () -> heardAt, this::timeOut).start();
        }

        private void timeOut() {
            if (!isOld && leader == null) { // the heartbeats of a new leader are not played
                hearsLeader = false;
                election.leaderSilent();
            }
        }

        /** What has waited during a pause runs in any order. */
        private void read(Runnable task) {
            if (now < pausedUntil) {
                after(pausedUntil - now + random.nextLong(20 * MILLIS), task);
            } else {
                task.run();
            }
        }

        private void receiveHeartbeat() {
            heardAt = clock.nanoTime();
            hearsLeader = true;
            hasJustHeardLeader = true;
        }

        void loseConnection() {
            hearsLeader = false;
            if (!isOld) {
                election.connectionLost();
            }
        }

        @Override
        public Address self() {
            return self;
        }

        @Override
        public @Nullable Address leader() {
            if (this == leader) {
                return self;
            }
            return hasJustHeardLeader ? former : null;
        }

        @Override
        public void campaignWhileLeaving() {}

        @Override
        public void forgetLeader(long inTerm) {
            hasJustHeardLeader = false;
        }

        @Override
        public boolean hasLeaderContact() {
            return hearsLeader;
        }

        @Override
        public boolean receivesSnapshot() {
            return receivesSnapshot;
        }

        @Override
        public long term() {
            return term;
        }

        @Override
        public @Nullable EntryId lastEntry() {
            return now < syncedAt ? null : log;
        }

        @Override
        public Voters voters() {
            return voters;
        }

        /** Members that have just started have no connections yet. */
        @Override
        public boolean connect(Address other) {
            return former != null;
        }

        @Override
        public void ask(Address other, long inTerm, EntryId last, Consumer<PreVote.Response> answer) {
            PreVote request = new PreVote(self, inTerm + 1, last);
            after(
                    delay(),
                    () -> members.stream()
                            .filter(each -> each.isUp && each.self.equals(other))
                            .forEach(each -> each.read(() -> {
                                PreVote.Response response = each.answer(request);
                                after(delay(), () -> answer.accept(response));
                            })));
        }

        private PreVote.Response answer(PreVote request) {
            EntryId last = request.last();
            boolean hasLease = hasJustHeardLeader && clock.nanoTime() - heardAt < TIMEOUT;
            boolean jraft = !hasLease && request.term() >= term && last.compareTo(log) >= 0;
            boolean granted = isOld || request.term() < term ? jraft : election.grants(request, jraft);
            return new PreVote.Response(term, granted);
        }

        @Override
        public void elect(long inTerm) {
            if (inTerm == term && !self.equals(votedFor)) {
                candidates.add(self);
                enter(inTerm + 1);
                votedFor = self;
                votes = 1;
                long stoodIn = term;
                after(sync, () -> members.forEach(each -> after(delay(), () -> each.vote(this, stoodIn))));
            }
        }

        @Override
        public void enterTermOf(Address other, long inTerm, long later) {
            if (inTerm == term && this != leader) {
                enter(later);
            }
        }

        private void enter(long newTerm) {
            if (newTerm > term) {
                term = newTerm;
                votedFor = null;
                hasJustHeardLeader = false;
                if (this == leader) {
                    isDeposed = true;
                }
            }
        }

        private void vote(Member candidate, long inTerm) {
            if (!isUp || this == candidate || term > inTerm) {
                return;
            }
            enter(inTerm);
            if (votedFor == null && candidate.log.compareTo(log) >= 0) {
                votedFor = candidate.self;
                after(2 * sync + delay(), () -> candidate.count(inTerm)); // the term, then the vote
            }
        }

        private void count(long inTerm) {
            if (term == inTerm && ++votes == voters.current().size() / 2 + 1) {
                leader = this;
                electedAt = now;
                log = new EntryId(log.index() + 1, term);
                members.stream().filter(each -> each.isUp && each != this).forEach(each -> each.hear(this));
            }
        }

        private void hear(Member from) {
            after(delay(), () -> {
                if (from.term >= term) {
                    enter(from.term);
                    log = from.log;
                    receiveHeartbeat();
                }
            });
        }
    }

    private long delay() {
        return roundTrip / 2 + (long) ((0.1 + 5 * random.nextDouble() * random.nextDouble()) * MILLIS);
    }

    private void assertOneStandsAndWins() {
        assertEquals(1, candidates.size(), () -> candidates + ", -Dtrivet.seed=" + seed);
        assertOneLeads();
    }

    private void assertOneLeads() {
        assertNotNull(leader, () -> "candidates " + candidates + ", -Dtrivet.seed=" + seed);
        assertFalse(isDeposed, () -> "candidates " + candidates + ", -Dtrivet.seed=" + seed);
    }

    /** Two candidates would split the votes, and the next election would come only after a timeout. */
    @Test
    void when_membersNoticeTheEndAtDifferentTimes_then_oneStandsAndWins() {
        for (int size : new int[] {3, 4, 5}) {
            for (int round = 0; round < ROUNDS; round++) {
                cluster(size);
                crash(random.nextInt(60));
                assertOneStandsAndWins();
            }
        }
    }

    @Test
    @Tag("gate")
    void when_logsDifferOrAreNotSyncedYet_then_oneStandsAndWins() {
        for (int size : new int[] {3, 5}) {
            for (int round = 0; round < ROUNDS; round++) {
                cluster(size);
                for (Member each : members) {
                    each.log = new EntryId(100 + random.nextInt(3), TERM);
                    each.syncedAt = random.nextInt(50) * MILLIS;
                }
                crash(random.nextInt(30));
                assertOneStandsAndWins();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 1, 1", "3, 20, 5", "3, 60, 5", "3, 1, 250", "5, 1, 1", "5, 20, 5", "5, 60, 5", "5, 1, 100"})
    void when_theLeaderHangs_then_oneStandsAtTheTimeoutAndWins(int size, int roundTripMillis, int syncMillis) {
        roundTrip = roundTripMillis * MILLIS;
        sync = syncMillis * MILLIS;
        for (int round = 0; round < ROUNDS / 10; round++) {
            cluster(size);
            members.forEach(each -> each.log = new EntryId(100 + random.nextInt(2), TERM));
            hang();
            assertOneStandsAndWins();
            // With five voters, some may first have supported a candidate that has yielded.
            long asking = 3 * HEARTBEAT + (size == 3 ? 0 : SupportedCandidate.HOLD + 2 * roundTrip);
            long late = electedAt - TIMEOUT - 2 * roundTrip - 3 * sync;
            assertTrue(late > 0 && late < asking, () -> late + " ns late, -Dtrivet.seed=" + seed);
        }
    }

    /** A second voter may stand meanwhile, but its own sync keeps it behind the first. */
    @Test
    void when_votesTakeLongerToSyncThanACandidateIsSupported_then_oneLeads() {
        roundTrip = 60 * MILLIS;
        sync = SupportedCandidate.HOLD * 5 / 4;
        for (int round = 0; round < ROUNDS / 10; round++) {
            cluster(5);
            members.forEach(each -> each.log = new EntryId(100 + random.nextInt(2), TERM));
            hang();
            assertOneLeads();
        }
    }

    /** An older build grants a pre-vote once the timeout has passed, but asks for none until its timer ticks. */
    @Test
    void when_theLeaderHangsBesideAnOlderBuild_then_theNewerOneWins() {
        cluster(3);
        members.get(0).isOld = true;
        hang();
        assertOneStandsAndWins();
    }

    @Test
    void when_allProcessesArePausedTogether_then_nobodyStands() {
        for (int round = 0; round < ROUNDS / 10; round++) {
            cluster(3);
            long from = random.nextLong(TIMEOUT);
            long until = from + random.nextLong(2 * TIMEOUT);
            members.forEach(Member::countSilence);
            after(from, () -> members.forEach(each -> each.pausedUntil = until));
            sendHeartbeats(members, from, until + 3 * HEARTBEAT);
            run();
            assertEquals(List.of(), candidates, "-Dtrivet.seed=" + seed);
        }
    }

    /** The paused follower may read the other one's request before the heartbeats. */
    @Test
    void when_oneFollowerIsPausedAndTheOtherPartitioned_then_nobodyStands() {
        for (int round = 0; round < ROUNDS / 10; round++) {
            cluster(3);
            Member paused = members.get(1);
            paused.pausedUntil = TIMEOUT + random.nextLong(TIMEOUT);
            members.forEach(Member::countSilence);
            sendHeartbeats(List.of(paused), 0, 0);
            run();
            assertEquals(List.of(), candidates, "-Dtrivet.seed=" + seed);
        }
    }

    /** New members have no entries. */
    @Test
    @Tag("gate")
    void when_membersStart_then_oneStandsAndWins() {
        for (int size : new int[] {3, 4, 5}) {
            for (int round = 0; round < ROUNDS; round++) {
                clusterWithoutLeader(size);
                boolean isNew = random.nextBoolean();
                members.forEach(each -> each.log = isNew ? EntryId.NONE : new EntryId(100 + random.nextInt(3), TERM));
                start(random.nextInt(500));
                assertOneStandsAndWins();
            }
        }
    }

    /** Some may have taken part in an election that nobody won. */
    @Test
    @Tag("gate")
    void when_membersStartInUnequalTerms_then_oneLeads() {
        for (int size : new int[] {3, 4, 5}) {
            for (int round = 0; round < ROUNDS; round++) {
                clusterWithoutLeader(size);
                for (Member each : members) {
                    each.log = new EntryId(100 + random.nextInt(3), TERM);
                    each.term += random.nextInt(3);
                }
                start(random.nextInt(500));
                assertOneLeads();
            }
        }
    }

    /** The leader's lease may have run out for JRaft, which then grants everything. */
    @Test
    void when_oneMemberIsRestarted_then_nobodyIsElected() {
        clusterWithoutLeader(3);
        leader = members.get(0);
        members.get(0).isUp = true;
        members.get(1).isUp = members.get(1).hearsLeader = members.get(1).hasJustHeardLeader = true;
        after(0, members.get(2)::start);
        run();
        assertEquals(List.of(), candidates);
    }

    /** The others have ended long ago. */
    @Test
    void when_aMemberComesBackToOneThatHasMore_then_thatLeads() {
        clusterWithoutLeader(3);
        Member survivor = members.get(0);
        survivor.isUp = true;
        survivor.log = new EntryId(200, TERM);
        after(0, members.get(1)::start);
        run();
        assertOneStandsAndWins();
        assertEquals(survivor, leader);
    }

    @Test
    void when_theProcessStillListensForAMoment_then_oneStandsAndWins() {
        cluster(3);
        listensUntil = 80 * MILLIS;
        crash(10);
        assertOneStandsAndWins();
    }

    @Test
    void when_theProcessLives_then_nobodyStands() {
        leaderHasEnded = false;
        cluster(3);
        crash(10);
        assertEquals(List.of(), candidates);
    }

    /** A firewall may cut off one follower alone, so that it finds the leader gone. */
    @Test
    void when_oneFollowerAloneLosesItsConnection_then_nobodyStands() {
        cluster(5);
        after(0, members.get(0)::loseConnection);
        run();
        assertEquals(List.of(), candidates);
    }

    @Test
    void when_theLeaderIsHeardAgain_then_nobodyStands() {
        cluster(3);
        after(0, members.get(0)::loseConnection);
        after(50 * MILLIS, () -> members.get(0).hearsLeader = true);
        after(60 * MILLIS, members.get(1)::loseConnection);
        after(61 * MILLIS, () -> members.get(1).hearsLeader = true);
        run();
        assertEquals(List.of(), candidates);
    }

    /** An older build refuses until the election timeout has passed, as ever. */
    @Test
    void when_aMemberIsOfAnOlderBuild_then_theOthersNeedAMajorityWithoutIt() {
        cluster(3);
        members.get(0).isOld = true;
        crash(10);
        assertTrue(candidates.isEmpty() || electedAt > TIMEOUT);
        cluster(5);
        members.get(0).isOld = true;
        crash(10);
        assertOneStandsAndWins();
    }

    @Test
    void when_aFollowerWasReceivingASnapshot_then_anotherStands() {
        cluster(3);
        members.get(0).receivesSnapshot = true;
        members.get(0).log = new EntryId(5, 1);
        crash(10);
        assertEquals(List.of(members.get(1).self), candidates);
    }

    /** Half of the old voters and all new ones are no majority while members change. */
    @Test
    void when_votersChange_then_aMajorityOfBothSetsIsNeeded() {
        cluster(3);
        voters = new Voters(voters.current(), List.of(former, members.get(0).self, new Address("10.0.1.1", 7000)));
        crash(10);
        assertEquals(List.of(), candidates);
    }

    @Test
    void when_aNodeHasNoVote_then_itDoesNotStand() {
        cluster(4);
        List<Address> three = new ArrayList<>(voters.current());
        three.remove(members.get(0).self);
        voters = new Voters(three, List.of());
        crash(10);
        assertFalse(candidates.contains(members.get(0).self));
        assertEquals(1, candidates.size());
    }
}

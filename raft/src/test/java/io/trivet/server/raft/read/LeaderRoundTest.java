package io.trivet.server.raft.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.membership.Leadership;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.Confirmation;
import io.trivet.server.raft.peer.PeerCodec;
import io.trivet.server.raft.peer.PeerRequest;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.raft.peer.TestMembers;
import io.trivet.server.raft.read.ReadBarrier.Result;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader's questions over real connections; the other members are played. */
class LeaderRoundTest {
    private static final long TERM = 5;
    private static final Duration LONG = Duration.ofSeconds(20);
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private final ManualScheduler clock = new ManualScheduler();
    private final PlayedLeader leader = new PlayedLeader(TERM, 70);
    private final AtomicLong applied = new AtomicLong(70);
    private final AppliedWaiters appliedIndexes = new AppliedWaiters(SystemScheduler.INSTANCE, "index", applied::get);
    private final BlockingQueue<Result> results = new LinkedBlockingQueue<>();
    private final TestMembers others = new TestMembers();
    private final List<Address> addresses = new ArrayList<>();
    private Store store;
    private Members members;
    private final Semaphore askedOfB = new Semaphore(0);
    private final Semaphore askedOfC = new Semaphore(0);
    private volatile Supplier<CompletableFuture<PeerResponse>> b = () -> says("b", TERM);
    private volatile Supplier<CompletableFuture<PeerResponse>> c = () -> says("c", TERM);

    @BeforeEach
    void connect(@TempDir Path folder) throws Exception {
        serve(() -> {
            askedOfB.release();
            return b.get();
        });
        serve(() -> {
            askedOfC.release();
            return c.get();
        });
        store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        members = PlayedLeader.formedWith(addresses, store);
    }

    private void serve(Supplier<CompletableFuture<PeerResponse>> member) throws IOException {
        Address address = TestMembers.freeAddress();
        others.serve(address, question -> {
            assertEquals(PeerRequest.Kind.CONFIRM, question.kind());
            return member.get();
        });
        addresses.add(address);
    }

    @AfterEach
    void disconnect() {
        others.close();
        store.close();
    }

    private static CompletableFuture<PeerResponse> says(String instance, long term) {
        return CompletableFuture.completedFuture(PeerResponse.ok(PeerCodec.encode(new Confirmation(instance, term))));
    }

    private static CompletableFuture<PeerResponse> silence() {
        return new CompletableFuture<>();
    }

    private LeaderRound round() {
        return new LeaderRound(
                clock,
                leader.confirmations,
                members,
                "n1",
                others.transport,
                appliedIndexes,
                PATIENCE,
                () -> Deadline.after(LONG, clock));
    }

    private Result result(LeaderRound round) throws InterruptedException {
        round.start(results::add);
        return results.poll(30, TimeUnit.SECONDS);
    }

    /** Moves the clock once these members were asked. Earlier, it would end the attempt to connect to them. */
    private Result resultOfSilence(LeaderRound round, Semaphore... asked) throws InterruptedException {
        round.start(results::add);
        for (Semaphore member : asked) {
            assertTrue(member.tryAcquire(30, TimeUnit.SECONDS));
        }
        assertNull(results.poll());
        clock.advance(PATIENCE);
        return results.poll(30, TimeUnit.SECONDS);
    }

    @Test
    void when_oneConfirms_then_thatIsEnough() throws InterruptedException {
        c = LeaderRoundTest::silence;
        assertEquals(Result.CONFIRMED, result(round()));
        c = () -> says("c", TERM);
        b = () -> says("b", TERM + 1);
        assertEquals(Result.CONFIRMED, result(round()));
        assertNull(results.poll(), "a round reports once");
    }

    /** But for those in which all are asked, one a second at most. */
    @Test
    void when_oneConfirms_then_theOtherIsNotAskedInMostRounds() throws InterruptedException {
        LeaderRound round = round();
        b = () -> says("b", TERM + 1);
        assertEquals(Result.CONFIRMED, result(round));
        assertTrue(askedOfB.tryAcquire(30, TimeUnit.SECONDS));
        for (int i = 0; i < 500; i++) {
            assertEquals(Result.CONFIRMED, result(round));
        }
        assertEquals(501, askedOfC.availablePermits());
        assertEquals(0, askedOfB.availablePermits());
        clock.advance(Duration.ofSeconds(1));
        assertEquals(Result.CONFIRMED, result(round));
        assertTrue(askedOfB.tryAcquire(30, TimeUnit.SECONDS));
    }

    @Test
    void when_theOneToAskFallsSilent_then_theNextRoundAsksTheOther() throws InterruptedException {
        LeaderRound round = round();
        b = LeaderRoundTest::silence;
        assertEquals(Result.CONFIRMED, result(round));
        b = () -> says("b", TERM);
        c = LeaderRoundTest::silence;
        askedOfC.drainPermits();
        assertEquals(Result.RETRY, resultOfSilence(round, askedOfC));
        assertEquals(Result.CONFIRMED, result(round));
    }

    /** Or it would be waited for in the next round, and again when it answers that late. */
    @Test
    void when_memberConfirmsLate_then_itIsNotTheOneToAsk() throws InterruptedException {
        LeaderRound round = round();
        CompletableFuture<PeerResponse> late = new CompletableFuture<>();
        CountDownLatch asked = new CountDownLatch(1);
        b = () -> {
            asked.countDown();
            return late;
        };
        assertEquals(Result.CONFIRMED, result(round), "c confirms, as all are asked in the first round");
        asked.await();
        b = LeaderRoundTest::silence;
        late.complete(says("b", TERM).join());
        for (int i = 0; i < 200; i++) {
            assertEquals(Result.CONFIRMED, result(round));
        }
    }

    @Test
    void when_nobodyIsInTheTerm_then_roundIsRetried() throws InterruptedException {
        b = () -> says("b", TERM + 1);
        c = () -> says("c", TERM - 1);
        assertEquals(Result.RETRY, result(round()));
    }

    @Test
    void when_nobodyAnswers_then_roundIsRetried() throws InterruptedException {
        b = LeaderRoundTest::silence;
        c = LeaderRoundTest::silence;
        assertEquals(Result.RETRY, resultOfSilence(round(), askedOfB, askedOfC));
    }

    @Test
    void when_allVotersAreFarAway_then_theNextRoundWaitsLongEnough_untilOneIsNear() throws InterruptedException {
        LeaderRound round = round();
        b = LeaderRoundTest::silence;
        c = LeaderRoundTest::silence;
        assertEquals(Result.RETRY, resultOfSilence(round, askedOfB, askedOfC));

        CompletableFuture<PeerResponse> far = new CompletableFuture<>();
        c = () -> far;
        round.start(results::add);
        assertTrue(askedOfC.tryAcquire(30, TimeUnit.SECONDS));
        clock.advance(PATIENCE.plusMillis(100));
        far.complete(says("c", TERM).join());
        assertEquals(Result.CONFIRMED, results.poll(30, TimeUnit.SECONDS));

        assertEquals(Result.CONFIRMED, result(round));
        c = LeaderRoundTest::silence;
        askedOfC.drainPermits();
        assertEquals(Result.RETRY, resultOfSilence(round, askedOfC));
    }

    @Test
    void when_answersAreRefusals_then_roundIsRetried() throws InterruptedException {
        b = () -> CompletableFuture.completedFuture(PeerResponse.refused("another cluster"));
        c = () -> CompletableFuture.completedFuture(PeerResponse.ok(new byte[] {9}));
        assertEquals(Result.RETRY, result(round()));
    }

    @Test
    void when_nodeDoesNotLead_then_nobodyIsAsked() throws InterruptedException {
        leader.leadership.stopped(Leadership.End.LOSS, "another leads");
        assertEquals(Result.RETRY, result(round()));
        assertEquals(0, askedOfB.availablePermits());
    }

    @Test
    void when_oneMoreVoterIsNotEnough_then_nobodyIsAsked() throws InterruptedException {
        leader.node.voting = PlayedLeader.peers(1, 2, 3, 4);
        leader.members = PlayedLeader.members("a", "b", "c", "d");
        leader.reconciler.run();
        assertEquals(Result.RETRY, result(round()));
        assertEquals(0, askedOfB.availablePermits());
    }

    @Test
    void when_storeIsBehindTheReadIndex_then_roundWaitsForIt() throws InterruptedException {
        applied.set(69);
        round().start(results::add);
        assertNull(results.poll(300, TimeUnit.MILLISECONDS));
        applied.set(70);
        appliedIndexes.wake();
        assertEquals(Result.CONFIRMED, results.poll(30, TimeUnit.SECONDS));
    }
}

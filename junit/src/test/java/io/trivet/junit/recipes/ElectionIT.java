package io.trivet.junit.recipes;

import static io.trivet.client.Election.State.CANDIDATE;
import static io.trivet.client.Election.State.CLOSED;
import static io.trivet.client.Election.State.LEADER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.Election;
import io.trivet.client.Lock;
import io.trivet.client.LockLostException;
import io.trivet.client.Range;
import io.trivet.client.TrivetException;
import io.trivet.testing.Poll;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ElectionIT extends WithCluster {
    private final Events<Election.State> events = new Events<>();
    private final BlockingQueue<String> log = new LinkedBlockingQueue<>();

    private Lock.Task<InterruptedException> leading(String name) {
        return lock -> {
            log.add(name + " leads");
            try {
                new CountDownLatch(1).await();
            } finally {
                log.add(name + " stops");
            }
        };
    }

    private void awaitWaiter() {
        Poll.until(() -> direct.locks(Range.all()).locks().get(0).waiting() == 1);
    }

    @Test
    void when_theLeaderIsCutOff_then_itStopsBeforeAnotherLeads_andStandsAgain() throws Exception {
        try (Election ann =
                linked.elect("leader", "ann", o -> events.listenTo(o).ttl(TTL.multipliedBy(3)), leading("ann"))) {
            assertEquals("ann leads", log.take());
            Election bob = direct.elect("leader", "bob", leading("bob"));
            assertEquals(Optional.of("ann"), bob.leader());
            assertTrue(ann.isLeader());
            assertFalse(bob.isLeader());

            link.cut();

            assertEquals("ann stops", log.take());
            assertEquals("bob leads", log.take());
            assertInstanceOf(LockLostException.class, events.nextFailure());

            link.heal();
            awaitWaiter();
            bob.close();

            assertEquals("bob stops", log.take());
            assertEquals("ann leads", log.take());
        }
        assertEquals("missing", stored("leader"));
        for (Election.State state : new Election.State[] {CANDIDATE, LEADER, CANDIDATE, LEADER, CLOSED}) {
            events.expect(state);
        }
    }

    @Test
    void when_theClusterIsDownAtFirst_then_thatIsReported_andItLeadsLater() throws Exception {
        trivet.leader().kill();
        try (Election ann = linked.elect("leader", "ann", events::listenTo, leading("ann"))) {
            assertInstanceOf(TrivetException.class, events.nextFailure());
            assertEquals(CANDIDATE, ann.state());
            trivet.start();
            assertEquals("ann leads", log.take());
        }
    }

    @Test
    void when_theTaskReturnsOrThrows_then_itRunsAgainWithAHigherToken() throws Exception {
        AtomicInteger runs = new AtomicInteger();
        BlockingQueue<Long> tokens = new LinkedBlockingQueue<>();
        Error bug = new AssertionError("a bug in the task");
        try (Election election = direct.elect("leader", "ann", events::listenTo, lock -> {
            tokens.add(lock.token());
            Thread.currentThread().interrupt();
            if (runs.incrementAndGet() == 1) {
                throw bug;
            }
        })) {
            assertEquals(bug, events.nextFailure());
            long first = tokens.take();
            long second = tokens.take();
            assertTrue(first < second && second < tokens.take());
            assertFalse(election.state() == CLOSED);
        }
    }

    @Test
    void when_aClosedLeaderIgnoresItsInterrupt_then_noOtherLeadsUntilItsTaskEnds() throws Exception {
        CompletableFuture<Void> finished = new CompletableFuture<>();
        Election ann = direct.elect("leader", "ann", o -> o.ttl(TTL), lock -> {
            log.add("ann leads");
            finished.join();
            log.add("ann stops");
        });
        assertEquals("ann leads", log.take());
        try (Election bob = linked.elect("leader", "bob", leading("bob"))) {
            ann.close();
            assertEquals(Optional.empty(), direct.tryLock("leader", Duration.ofSeconds(1)));
            assertEquals(Optional.of("ann"), bob.leader());

            finished.complete(null);

            assertEquals("ann stops", log.take());
            assertEquals("bob leads", log.take());
        }
    }

    @Test
    void when_aCandidateOrItsClientIsClosed_then_itLeavesTheElection() throws Exception {
        Election ann = linked.elect("leader", "ann", events::listenTo, leading("ann"));
        assertEquals("ann leads", log.take());
        Election bob = direct.elect("leader", "bob", leading("bob"));
        awaitWaiter();

        bob.close();
        Poll.until(() -> direct.locks(Range.all()).locks().get(0).waiting() == 0);
        linked.close();

        assertEquals("ann stops", log.take());
        assertEquals(CLOSED, ann.state());
    }
}

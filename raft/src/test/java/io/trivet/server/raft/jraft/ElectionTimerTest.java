package io.trivet.server.raft.jraft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.util.timer.RaftTimerFactory;
import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ElectionTimerTest {
    private static final long STALL = Duration.ofMillis(200).toNanos();

    @AutoClose("stop")
    private final ElectionTimer timer = new ElectionTimer("test", CompletableFuture.completedFuture(null), () -> false);

    @Test
    void when_theProcessWasStalled_then_aTaskLeavesOthersAsMuchTimeToReadWhatHasArrived() {
        CompletableFuture<Long> due = new CompletableFuture<>();
        CompletableFuture<Long> goesOn = new CompletableFuture<>();
        CompletableFuture<Long> ran = new CompletableFuture<>();
        timer.newTimeout(
                stall -> {
                    while (System.nanoTime() - due.join() < STALL) {
                        Thread.onSpinWait();
                    }
                    goesOn.complete(System.nanoTime());
                },
                0,
                TimeUnit.MILLISECONDS);
        timer.newTimeout(late -> ran.complete(System.nanoTime()), 0, TimeUnit.MILLISECONDS);
        due.complete(System.nanoTime());
        assertTrue(ran.join() - goesOn.join() >= STALL);
    }

    /** Which factory it takes depends on {@code META-INF/services} and the priority. */
    @Test
    void when_jraftNeedsTimers_then_itGetsThese() {
        RaftTimerFactory factory = JRaftUtils.raftTimerFactory();
        for (Timer each : List.of(
                factory.getElectionTimer(true, "test"),
                factory.getVoteTimer(true, "test"),
                factory.getStepDownTimer(true, "test"))) {
            assertInstanceOf(ElectionTimer.class, each).stop();
        }
    }

    @Test
    void when_aTimeoutIsCancelled_then_itNeverRuns() {
        assertTrue(timer.newTimeout(never -> {}, 1, TimeUnit.HOURS).cancel());
    }

    @Test
    void when_aTimerIsHeld_then_itsTaskRunsOnlyAfterwardsAndOnce() {
        AtomicInteger checks = new AtomicInteger();
        ElectionTimer held =
                new ElectionTimer("held", CompletableFuture.completedFuture(null), () -> checks.incrementAndGet() < 3);
        CompletableFuture<Integer> ran = new CompletableFuture<>();
        Timeout timeout = held.newTimeout(due -> ran.complete(checks.get()), 1, TimeUnit.MILLISECONDS);
        assertEquals(3, ran.join());
        assertTrue(timeout.isExpired());
        assertFalse(timeout.cancel());
        held.stop();
    }

    @Test
    void when_aNodeStarts_then_itsTimersWaitForTheEndOfTheStart() {
        AtomicBoolean hasStarted = new AtomicBoolean();
        CompletableFuture<Boolean> ran = new CompletableFuture<>();
        Timer early = ElectionTimers.heldDuring(() -> false, () -> {
            Timer made = JRaftUtils.raftTimerFactory().getVoteTimer(true, "test");
            made.newTimeout(due -> ran.complete(hasStarted.get()), 0, TimeUnit.MILLISECONDS);
            LockSupport.parkNanos(STALL / 4); // it would run now
            hasStarted.set(true);
            return made;
        });
        assertTrue(ran.join());
        early.stop();
    }
}

package io.trivet.server.cli.systemd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.Poll;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LivenessTest {
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final ExecutorService other = Executors.newSingleThreadExecutor();

    @AfterEach
    void stop() {
        thread.shutdownNow();
        other.shutdownNow();
    }

    /** Has it learn which thread that is. */
    private Liveness following(Duration longestTurn) {
        Liveness liveness = new Liveness(List.of(thread), longestTurn);
        assertNull(liveness.check(true));
        CompletableFuture.runAsync(() -> {}, thread).join();
        return liveness;
    }

    private static void spin() {
        while (!Thread.currentThread().isInterrupted()) {
            Thread.onSpinWait();
        }
    }

    @Test
    void when_anIoThreadIsBlocked_then_theNodeIsFrozenUntilItRunsAgain() {
        Liveness liveness = following(Duration.ofHours(1));
        Semaphore blocked = new Semaphore(0);
        thread.execute(blocked::acquireUninterruptibly);
        try {
            Poll.until(() -> {
                Liveness.Freeze freeze = liveness.check(true);
                return freeze != null && freeze.stacks().contains("acquireUninterruptibly");
            });
        } finally {
            blocked.release();
        }
        Poll.until(() -> liveness.check(true) == null);
    }

    @Test
    void when_anIoThreadWorksOnOneLongTask_then_theNodeLives() {
        Liveness liveness = following(Duration.ofHours(1));
        thread.execute(LivenessTest::spin);
        for (int i = 0; i < 5; i++) {
            Poll.until(() -> liveness.check(true) == null);
        }
    }

    @Test
    void when_anIoThreadLoopsEndlessly_then_theNodeIsFrozen() {
        Liveness liveness = following(Duration.ZERO);
        thread.execute(LivenessTest::spin);
        assertNull(liveness.check(true));
        for (int i = 0; i < 1000; i++) {
            assertNotNull(liveness.check(true));
        }
    }

    @Test
    void when_starvedThreadsNeverRunInTheSameInterval_then_theNodeLives() {
        Queue<Runnable> first = new ArrayDeque<>();
        Queue<Runnable> second = new ArrayDeque<>();
        Liveness liveness = new Liveness(List.of(first::add, second::add), Duration.ZERO);
        assertNull(liveness.check(true));

        first.remove().run();
        assertNotNull(liveness.check(true));
        assertNotNull(liveness.check(true));
        second.remove().run();
        assertNull(liveness.check(true));
    }

    @Test
    void when_theThreadsHaveStoppedForATakeover_then_theNodeLives() {
        Liveness liveness = following(Duration.ZERO);
        thread.shutdown();
        for (int i = 0; i < 3; i++) {
            assertNull(liveness.check(true));
        }
    }

    @Test
    void when_otherThreadsAreDeadlocked_then_aNodeThatIsNotReadyIsFrozen() {
        Liveness liveness = new Liveness(List.of(Runnable::run));
        Lock a = new ReentrantLock();
        Lock b = new ReentrantLock();
        CyclicBarrier both = new CyclicBarrier(2);
        thread.submit(() -> lockBoth(a, both, b));
        other.submit(() -> lockBoth(b, both, a));

        Poll.until(() -> liveness.check(false) != null);
        assertEquals("threads are deadlocked", liveness.check(false).cause());
        assertTrue(liveness.check(false).stacks().contains("lockBoth"));
        assertNull(liveness.check(true));
    }

    private static Void lockBoth(Lock first, CyclicBarrier both, Lock second) throws Exception {
        first.lock();
        try {
            both.await();
            second.lockInterruptibly();
            second.unlock();
        } finally {
            first.unlock();
        }
        return null;
    }
}

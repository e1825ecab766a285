package io.trivet.client.http;

import static io.trivet.client.http.CallbackPool.THREADS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.testing.Poll;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("it starts hundreds of threads")
class CallbackPoolTest {
    private final Queue<Runnable> timers = new ConcurrentLinkedQueue<>();
    private final AtomicInteger threads = new AtomicInteger();
    private final Semaphore started = new Semaphore(0);
    private final Semaphore released = new Semaphore(0);
    private final CallbackPool pool = new CallbackPool(this::newThread, (delay, task) -> timers.add(task));
    private volatile int allowedThreads = Integer.MAX_VALUE;

    private Thread newThread(Runnable work) {
        if (threads.get() >= allowedThreads) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        threads.incrementAndGet();
        return new ClientThreads().named("test").newThread(work);
    }

    @AfterEach
    void stop() {
        released.release(10 * THREADS);
        Poll.until(() -> !released.hasQueuedThreads());
        pool.shutdown();
    }

    private void block(int tasks) {
        for (int i = 0; i < tasks; i++) {
            pool.execute(() -> {
                started.release();
                released.acquireUninterruptibly();
            });
        }
    }

    @Test
    void when_tasksAreSlow_then_thePoolGrowsOnlyOnceNoneFinishes() throws Exception {
        block(2 * THREADS + 2);
        started.acquire(THREADS);
        released.release();
        started.acquire();

        timers.remove().run();
        assertEquals(THREADS, threads.get());
        timers.remove().run();
        started.acquire(THREADS);
        assertEquals(2 * THREADS, threads.get());
    }

    @Test
    void when_theSystemRefusesThreads_then_noTaskIsLost() throws Exception {
        allowedThreads = 2;
        block(5);
        started.acquire(2);
        timers.remove().run();

        allowedThreads = Integer.MAX_VALUE;
        timers.remove().run();
        started.acquire(3);
    }
}

package io.trivet.testing;

import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;

/** Occupies every thread of the common pool, as a program's parallel stream does. The test must be {@code @Isolated}. */
public final class BusyCommonPool {
    private BusyCommonPool() {}

    /** Runs a step while no task of the common pool can run. */
    public static void during(Runnable step) {
        int threads = ForkJoinPool.getCommonPoolParallelism();
        Semaphore occupied = new Semaphore(0);
        Semaphore released = new Semaphore(0);
        for (int i = 0; i < threads; i++) {
            ForkJoinPool.commonPool().execute(() -> {
                occupied.release();
                released.acquireUninterruptibly();
            });
        }
        try {
            occupied.acquireUninterruptibly(threads);
            step.run();
        } finally {
            released.release(threads);
        }
    }
}

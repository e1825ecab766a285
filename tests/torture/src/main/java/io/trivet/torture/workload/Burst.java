package io.trivet.torture.workload;

import io.trivet.torture.cluster.Unchecked;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/** Makes many calls, with a limit on how many are in flight. */
public final class Burst {

    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(60);

    private Burst() {}

    /**
     * Makes calls number 0 to {@code count - 1}, at most {@code inFlight} at a time, and waits for all of them.
     *
     * @return how long it took
     * @throws IllegalStateException when no call completes for a minute
     */
    public static Duration run(int count, int inFlight, IntFunction<CompletableFuture<?>> call) {
        Semaphore permits = new Semaphore(inFlight);
        long start = System.nanoTime();
        for (int i = 0; i < count; i++) {
            acquire(permits, 1, i);
            var _ = call.apply(i).whenComplete((reply, failure) -> permits.release());
        }
        acquire(permits, inFlight, count);
        return Duration.ofNanos(System.nanoTime() - start);
    }

    private static void acquire(Semaphore permits, int number, int calls) {
        if (!Unchecked.get(() -> permits.tryAcquire(number, STALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS))) {
            throw new IllegalStateException("stuck after " + calls + " calls");
        }
    }
}

package io.trivet.server;

import io.trivet.client.TrivetClient;
import io.trivet.client.http.Clock;
import io.trivet.client.http.Transport;
import java.lang.reflect.Constructor;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The clock of one Java client. It runs in real time, so that retries work, and a test can skip the wait for a renewal. */
final class SkippingClock implements Clock {
    private final ScheduledExecutorService ticks = Executors.newSingleThreadScheduledExecutor();
    private final Map<FutureTask<?>, Long> timers = new HashMap<>();
    private long skipped;

    TrivetClient client(int port, Supplier<String> token) throws ReflectiveOperationException {
        Duration timeout = Duration.ofMinutes(1);
        List<URI> nodes = List.of(URI.create("http://127.0.0.1:" + port));
        Constructor<TrivetClient> hidden = TrivetClient.class.getDeclaredConstructor(Transport.class, Duration.class);
        hidden.setAccessible(true);
        ticks.scheduleWithFixedDelay(() -> skip(Duration.ZERO), 0, 10, TimeUnit.MILLISECONDS);
        return hidden.newInstance(new Transport(nodes, null, timeout, token, true, false, this), timeout);
    }

    synchronized void skip(Duration time) {
        skipped += time.toNanos();
        Map.copyOf(timers).forEach((timer, due) -> {
            if (due - nanoTime() <= 0) {
                timer.run();
            }
        });
        timers.keySet().removeIf(Future::isDone);
    }

    @Override
    public synchronized long nanoTime() {
        return System.nanoTime() + skipped;
    }

    @Override
    public synchronized Future<?> after(Duration delay, Runnable task) {
        FutureTask<?> timer = new FutureTask<>(task, null);
        timers.put(timer, nanoTime() + delay.toNanos());
        return timer;
    }

    @Override
    public void stop() {
        ticks.shutdown();
    }
}

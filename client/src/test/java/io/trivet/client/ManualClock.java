package io.trivet.client;

import io.trivet.client.http.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** A clock that moves only when a test advances it. */
final class ManualClock implements Clock {
    private final List<Timer> timers = new ArrayList<>();
    private long now;

    private record Timer(long due, FutureTask<?> task) {}

    /** Runs the timers that become due, in their order. */
    synchronized void advance(Duration time) {
        now += time.toNanos();
        List<Timer> due = timers.stream()
                .filter(timer -> timer.due <= now)
                .sorted(Comparator.comparingLong(Timer::due))
                .toList();
        timers.removeAll(due);
        due.forEach(timer -> timer.task.run());
    }

    /** Whether a timer is due in exactly this time. */
    synchronized boolean hasTimerIn(Duration time) {
        return timers.stream().anyMatch(timer -> timer.due == now + time.toNanos() && !timer.task.isDone());
    }

    /** Whether a timer is due in at most this time. */
    synchronized boolean hasTimerWithin(Duration time) {
        return timers.stream().anyMatch(timer -> timer.due <= now + time.toNanos() && !timer.task.isDone());
    }

    @Override
    public synchronized long nanoTime() {
        return now;
    }

    @Override
    public synchronized Future<?> after(Duration delay, Runnable task) {
        FutureTask<?> future = new FutureTask<>(task, null);
        timers.add(new Timer(now + delay.toNanos(), future));
        advance(Duration.ZERO);
        return future;
    }

    @Override
    public synchronized void stop() {
        timers.clear();
    }
}

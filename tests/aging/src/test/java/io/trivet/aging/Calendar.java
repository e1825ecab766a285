package io.trivet.aging;

import io.trivet.server.Node;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.raft.write.ClusterClock;
import io.trivet.server.service.CompactionTask;
import io.trivet.torture.cluster.Clock;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the days, and moves the wall clock, the cluster's time and the clock of retention. The JVM's monotonic clock stays, or each night
 * would look like a hung disk and time out every request.
 */
final class Calendar {
    static final int YEAR = 365;

    /** Holds the offset of the wall clock. */
    static final String FILE = "clock";

    private static final Duration DAY = Duration.ofDays(1);

    private final Clock wallClock;

    /** When each day has ended, by the machine's clock. */
    private final long[] midnights;

    private final AtomicInteger today = new AtomicInteger();

    Calendar(Path directory, int days) {
        wallClock = new Clock(directory.resolve(FILE));
        midnights = new long[days];
    }

    int days() {
        return midnights.length;
    }

    /** Counts from 0. */
    int today() {
        return today.get();
    }

    /** Today's part of what happens in a year. */
    int share(long perYear) {
        return (int) (perYear * (today() + 1) / YEAR - perYear * today() / YEAR);
    }

    void skipNight(Collection<Node> nodes) {
        midnights[today()] = System.currentTimeMillis() - today() * DAY.toMillis();
        wallClock.set(DAY.multipliedBy(today.incrementAndGet()));
        for (Node node : nodes) {
            Internals.set(Internals.find(node, CompactionTask.class), "scheduler", new Skipping());
        }
        skipClusterTime(nodes, DAY);
    }

    static void skipClusterTime(Collection<Node> nodes, Duration time) {
        List<ClusterClock> clocks = nodes.stream()
                .map(node -> Internals.find(node, ClusterClock.class))
                .toList();
        long ahead = clocks.stream()
                .mapToLong(clock -> (long) Internals.get(clock, "ahead"))
                .max()
                .orElseThrow();
        clocks.forEach(clock -> Internals.set(clock, "ahead", ahead + time.toNanos()));
    }

    /** Converts a time that the kernel has given a file. */
    Instant ofMachine(Instant time) {
        long nights = Arrays.stream(midnights, 0, today())
                .filter(end -> end <= time.toEpochMilli())
                .count();
        return time.plus(DAY.multipliedBy(nights));
    }

    private final class Skipping implements Scheduler {
        private final long skipped = today() * DAY.toNanos();

        @Override
        public long nanoTime() {
            return System.nanoTime() + skipped;
        }

        @Override
        public Scheduler.Timeout at(long nanoTime, Runnable task) {
            return SystemScheduler.INSTANCE.at(nanoTime - skipped, task);
        }

        @Override
        public TimerThread timer(String name) {
            return SystemScheduler.INSTANCE.timer(name);
        }

        @Override
        public ExecutorService pool(String name, int threads, int maxQueued) {
            return SystemScheduler.INSTANCE.pool(name, threads, maxQueued);
        }
    }
}

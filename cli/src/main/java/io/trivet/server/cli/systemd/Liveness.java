package io.trivet.server.cli.systemd;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes a frozen node from a slow one. A node is frozen while an I/O thread is blocked or loops endlessly, or
 * while a deadlock keeps it from being ready. Wall-clock time is ignored: a thread that is starved of CPU counts as
 * alive as long as it gets any. Not thread-safe.
 */
final class Liveness {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    /** An I/O thread that uses more CPU time than this to reach its next task is in an endless loop. */
    private static final Duration MAX_TASK_CPU = Duration.ofSeconds(30);

    /** @param threads the IDs of the stuck threads */
    record Freeze(String cause, List<Long> threads) {
        /** The stack traces of the stuck threads, beginning with a line break. */
        String stacks() {
            return threads.stream()
                    .filter(id -> id > 0)
                    .map(id -> THREADS.getThreadInfo(id, Integer.MAX_VALUE))
                    .filter(Objects::nonNull)
                    .map(Freeze::stack)
                    .collect(Collectors.joining());
        }

        private static String stack(ThreadInfo thread) {
            return Arrays.stream(thread.getStackTrace())
                    .map(frame -> "\n\tat " + frame)
                    .collect(Collectors.joining("", "\n" + thread.getThreadName(), ""));
        }
    }

    private final List<IoThread> ioThreads;
    private final Duration maxTaskCpu;

    Liveness(List<Executor> ioThreads) {
        this(ioThreads, MAX_TASK_CPU);
    }

    Liveness(List<Executor> ioThreads, Duration maxTaskCpu) {
        this.ioThreads = ioThreads.stream().map(IoThread::new).toList();
        this.maxTaskCpu = maxTaskCpu;
    }

    /** Returns null if each I/O thread has made progress since null was last returned, and there is no deadlock. Does not block. */
    @Nullable Freeze check(boolean isReady) {
        ioThreads.forEach(IoThread::poll);
        List<Long> stuck = ioThreads.stream()
                .filter(thread -> !thread.hasProgressed)
                .map(thread -> thread.id)
                .toList();
        if (!stuck.isEmpty()) {
            return new Freeze("an I/O thread does not respond", stuck);
        }
        ioThreads.forEach(thread -> thread.hasProgressed = false);
        long[] deadlocked = isReady ? null : THREADS.findDeadlockedThreads(); // pauses all threads
        return deadlocked == null
                ? null
                : new Freeze(
                        "threads are deadlocked",
                        Arrays.stream(deadlocked).boxed().toList());
    }

    private final class IoThread {
        private final Executor executor;
        private final AtomicBoolean hasRun = new AtomicBoolean(true);

        /** The thread's ID; negative until the first task has run. */
        private volatile long id = -1;

        private boolean hasProgressed;
        private long cpuAtLastTask;
        private long cpuAtLastPoll;

        IoThread(Executor executor) {
            this.executor = executor;
        }

        void poll() {
            boolean ran = hasRun.getAndSet(false);
            long cpu = id < 0 ? 0 : THREADS.getThreadCpuTime(id);
            if (ran) {
                cpuAtLastTask = cpu;
            }
            hasProgressed |= ran || (cpu > cpuAtLastPoll && cpu - cpuAtLastTask < maxTaskCpu.toNanos());
            cpuAtLastPoll = cpu;
            try {
                executor.execute(this::run);
            } catch (RejectedExecutionException e) { // the node stops, or restarts for a takeover
                hasProgressed = true;
            }
        }

        private void run() {
            id = Thread.currentThread().threadId();
            hasRun.set(true);
        }
    }
}

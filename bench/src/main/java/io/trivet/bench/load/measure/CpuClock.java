package io.trivet.bench.load.measure;

import io.trivet.torture.cluster.ProcessFigures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * The CPU time of one process since this clock was created, by kind of thread. The kernel counts a process in ticks of 10 ms, which is too
 * coarse for a measurement of a second. It counts threads in nanoseconds, but only until they exit. So the clock adds up the threads, and
 * takes from the process's count only what exited threads have used since their last sample. Not thread-safe.
 */
public final class CpuClock {
    /** The kernel rounds down user time and system time, each by up to a tick. */
    private static final long ROUNDING_NANOS = 20_000_000;

    private final Path tasks;
    private final Supplier<ProcessFigures> process;
    private final Duration processBefore;
    private final Map<String, ThreadTime> threads = new HashMap<>();

    /** A thread's CPU time when the clock started, and at the last sample, in nanoseconds. */
    private record ThreadTime(ThreadKind kind, long first, long last) {}

    public CpuClock(long pid) {
        this(Path.of("/proc", Long.toString(pid), "task"), () -> ProcessFigures.of(pid));
    }

    CpuClock(Path tasks, Supplier<ProcessFigures> process) {
        this.tasks = tasks;
        this.process = process;
        threadIds().forEach(this::sample);
        threads.replaceAll((id, thread) -> new ThreadTime(thread.kind(), thread.last(), thread.last()));
        processBefore = process.get().cpu();
    }

    /**
     * Samples new, compiler and periodic threads, so that their time keeps its kind if they exit. The JVM stops a
     * compiler thread only after it was idle for seconds, so a sample each second misses nothing.
     */
    void sample() {
        for (String id : threadIds()) {
            ThreadTime known = threads.get(id);
            if (known == null || known.kind() != ThreadKind.REQUESTS) {
                sample(id);
            }
        }
    }

    /** Returns what the process has used so far. */
    public Cost read() {
        ProcessFigures now = process.get();
        threadIds().forEach(this::sample);
        long sampled = threads.values().stream()
                .mapToLong(thread -> thread.last() - thread.first())
                .sum();
        long exited = now.cpu().minus(processBefore).toNanos() - sampled;
        return new Cost(
                (sampled + (exited > ROUNDING_NANOS ? exited : 0)) / 1e9,
                seconds(ThreadKind.C1),
                seconds(ThreadKind.C2),
                seconds(ThreadKind.PERIODIC),
                now.residentKib() / 1024,
                now.peakKib() / 1024);
    }

    private double seconds(ThreadKind kind) {
        return threads.values().stream()
                .filter(thread -> thread.kind() == kind)
                .mapToDouble(thread -> (thread.last() - thread.first()) / 1e9)
                .sum();
    }

    private List<String> threadIds() {
        return List.of(Objects.requireNonNullElse(tasks.toFile().list(), new String[0]));
    }

    private void sample(String id) {
        try {
            String name = Files.readString(tasks.resolve(id).resolve("comm"), StandardCharsets.ISO_8859_1);
            String nanos =
                    Files.readString(tasks.resolve(id).resolve("schedstat")).split(" ", -1)[0];
            long first = threads.containsKey(id) ? threads.get(id).first() : 0;
            threads.put(id, new ThreadTime(ThreadKind.of(name.strip()), first, Long.parseLong(nanos)));
        } catch (IOException e) {
            // The thread has exited, and keeps its last sample.
        }
    }
}

package io.trivet.bench.load.measure;

import io.trivet.torture.cluster.ProcessFigures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The CPU time of a process since this clock was created, by the kind of thread. {@link Meter} counts in ticks of 10 ms, which
 * is too coarse for a measurement of a second. The kernel has nanoseconds, but only for the threads that still run.
 */
public final class CpuClock {
    /** The kernel rounds down user time and system time, each by up to a tick. */
    private static final long ROUNDING_NANOS = 20_000_000;

    private final long pid;
    private final Map<String, Long> threadsBefore = new HashMap<>();
    private final Duration processBefore;

    private record ThreadTime(String id, ThreadKind kind, long nanos) {}

    public CpuClock(long pid) {
        this.pid = pid;
        threads().forEach(thread -> threadsBefore.put(thread.id(), thread.nanos()));
        processBefore = ProcessFigures.of(pid).cpu();
    }

    /** Threads that have exited count as {@link ThreadKind#REQUESTS}. */
    public Map<ThreadKind, Long> nanos() {
        long exited = ProcessFigures.of(pid).cpu().minus(processBefore).toNanos();
        Map<ThreadKind, Long> nanos = new EnumMap<>(ThreadKind.class);
        for (ThreadTime thread : threads()) {
            long spent = thread.nanos() - threadsBefore.getOrDefault(thread.id(), 0L);
            nanos.merge(thread.kind(), spent, Long::sum);
            exited -= spent;
        }
        nanos.merge(ThreadKind.REQUESTS, exited > ROUNDING_NANOS ? exited : 0, Long::sum);
        return nanos;
    }

    private List<ThreadTime> threads() {
        try (Stream<Path> tasks = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
            return tasks.flatMap(CpuClock::read).toList();
        } catch (IOException e) {
            throw new UncheckedIOException("process " + pid + " has exited", e);
        }
    }

    /** Empty if the thread has exited. */
    private static Stream<ThreadTime> read(Path task) {
        try {
            String name = Files.readString(task.resolve("comm"), StandardCharsets.ISO_8859_1)
                    .strip();
            String nanos = Files.readString(task.resolve("schedstat")).split(" ", -1)[0];
            return Stream.of(new ThreadTime(task.toString(), ThreadKind.of(name), Long.parseLong(nanos)));
        } catch (IOException e) {
            return Stream.empty();
        }
    }
}

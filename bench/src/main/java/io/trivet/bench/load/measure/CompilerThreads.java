package io.trivet.bench.load.measure;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * What the JIT compiler threads of one process have done since the first sample. A thread that has exited keeps its last
 * figures. The JVM ends one only after it was idle for seconds, so a sample each second misses nothing. Not thread-safe.
 */
final class CompilerThreads {
    /** The kernel cuts a thread's name to 15 characters. */
    static final String C1 = "C1 CompilerThre";

    static final String C2 = "C2 CompilerThre";

    private static final double TICKS_PER_SECOND = 100;

    /** Positions in {@code stat}, after the name. */
    private static final int USER_TICKS = 11;

    private static final int SYSTEM_TICKS = 12;

    private final Path tasks;
    private final Map<String, Compiler> compilers = new HashMap<>();
    private final Set<String> others = new HashSet<>();

    private record Sample(long nanos, String name, boolean runnable, long ticks, long waitNanos) {}

    /** @param stalledNanos the time between samples in which it was runnable, and did not run */
    private record Compiler(Sample first, Sample last, long stalledNanos) {
        Compiler with(Sample next) {
            boolean stalled = last.runnable() && next.runnable() && last.ticks() == next.ticks();
            return new Compiler(first, next, stalledNanos + (stalled ? next.nanos() - last.nanos() : 0));
        }

        /** The kernel counts a wait only when it ends, and some kernels count none. */
        long waitNanos() {
            return Math.max(stalledNanos, last.waitNanos() - first.waitNanos());
        }
    }

    /**
     * Takes the first sample.
     *
     * @param tasks {@code /proc/PID/task}
     */
    CompilerThreads(Path tasks, long nanos) {
        this.tasks = tasks;
        sample(nanos);
        compilers.replaceAll((id, compiler) -> new Compiler(compiler.last(), compiler.last(), 0));
    }

    void sample(long nanos) {
        for (String id : Objects.requireNonNullElse(tasks.toFile().list(), new String[0])) {
            if (!others.contains(id)) {
                sample(id, nanos);
            }
        }
    }

    /** The CPU time of the threads with this name. */
    double cpuSeconds(String name) {
        long ticks = compilers.values().stream()
                .filter(compiler -> compiler.last().name().equals(name))
                .mapToLong(
                        compiler -> compiler.last().ticks() - compiler.first().ticks())
                .sum();
        return ticks / TICKS_PER_SECOND;
    }

    /** The longest time that one of them has waited for a CPU. */
    double waitSeconds() {
        return compilers.values().stream().mapToLong(Compiler::waitNanos).max().orElse(0) / 1e9;
    }

    private void sample(String id, long nanos) {
        String stat = read(id, "stat");
        if (stat.isEmpty()) {
            return;
        }
        String name = stat.substring(stat.indexOf('(') + 1, stat.lastIndexOf(')'));
        if (!name.equals(C1) && !name.equals(C2)) {
            others.add(id);
            return;
        }
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        long ticks = Long.parseLong(fields[USER_TICKS]) + Long.parseLong(fields[SYSTEM_TICKS]);
        Sample born = new Sample(nanos, name, false, 0, 0);
        Compiler known = compilers.getOrDefault(id, new Compiler(born, born, 0));
        String[] schedule = read(id, "schedstat").split(" ", -1);
        long waitNanos =
                schedule.length > 1 ? Long.parseLong(schedule[1]) : known.last().waitNanos();
        compilers.put(id, known.with(new Sample(nanos, name, fields[0].equals("R"), ticks, waitNanos)));
    }

    /** Empty if the thread has exited, or the kernel has no such file. */
    private String read(String id, String file) {
        try {
            return Files.readString(tasks.resolve(id).resolve(file), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }
}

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

    /** A thread's CPU time at the first sample and at the last. */
    private record Compiler(String name, long firstTicks, long ticks) {}

    /**
     * Takes the first sample.
     *
     * @param tasks {@code /proc/PID/task}
     */
    CompilerThreads(Path tasks) {
        this.tasks = tasks;
        sample();
        compilers.replaceAll((id, compiler) -> new Compiler(compiler.name(), compiler.ticks(), compiler.ticks()));
    }

    void sample() {
        for (String id : Objects.requireNonNullElse(tasks.toFile().list(), new String[0])) {
            if (!others.contains(id)) {
                sample(id);
            }
        }
    }

    /** The CPU time of the threads with this name. */
    double cpuSeconds(String name) {
        long ticks = compilers.values().stream()
                .filter(compiler -> compiler.name().equals(name))
                .mapToLong(compiler -> compiler.ticks() - compiler.firstTicks())
                .sum();
        return ticks / TICKS_PER_SECOND;
    }

    private void sample(String id) {
        String stat = stat(id);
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
        Compiler known = compilers.get(id);
        compilers.put(id, new Compiler(name, known == null ? 0 : known.firstTicks(), ticks));
    }

    /** Empty if the thread has exited. */
    private String stat(String id) {
        try {
            return Files.readString(tasks.resolve(id).resolve("stat"), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }
}

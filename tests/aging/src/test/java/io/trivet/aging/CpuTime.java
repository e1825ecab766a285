package io.trivet.aging;

import io.trivet.statemachine.disk.Disk;
import io.trivet.torture.cluster.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A stopwatch for this process's CPU time, without the JIT compilers and the garbage collector. They would hide a slowdown. */
final class CpuTime {
    private static final List<Path> JVM_THREADS = Unchecked.get(() -> Disk.list(Path.of("/proc/self/task"))).stream()
            .filter(thread -> read(thread.resolve("comm")).matches("(C[12] Compiler.*|VM Thread)\n"))
            .toList();

    private final long start = now();

    long elapsedNanos() {
        return Math.max(0, now() - start);
    }

    private static long now() {
        long ofJvm = JVM_THREADS.stream()
                .mapToLong(thread ->
                        Long.parseLong(read(thread.resolve("schedstat")).split(" ", 2)[0]))
                .sum();
        return 1_000 * Libc.clock() - ofJvm;
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return ""; // the thread has exited
        }
    }
}

package io.trivet.bench.load.measure;

import io.trivet.bench.load.system.Target;
import io.trivet.torture.cluster.ProcessFigures;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Measures the {@link Usage} of the generator and the servers, from its creation on. Thread-safe. */
public final class Meter implements AutoCloseable {
    private static final ScheduledExecutorService SAMPLER = Executors.newSingleThreadScheduledExecutor(work -> {
        Thread thread = new Thread(work, "meter");
        thread.setDaemon(true);
        return thread;
    });

    private final long start = System.nanoTime();
    private final Map<String, Metered> processes = new LinkedHashMap<>();
    private final Future<?> sampling;

    private record Metered(long pid, Duration cpuBefore, CompilerThreads compilers) {
        Cost cost() {
            ProcessFigures now = ProcessFigures.of(pid);
            return new Cost(
                    now.cpu().minus(cpuBefore).toMillis() / 1e3,
                    compilers.cpuSeconds(CompilerThreads.C1),
                    compilers.cpuSeconds(CompilerThreads.C2),
                    now.residentKib() / 1024,
                    now.peakKib() / 1024);
        }
    }

    /** For a load that this process makes. */
    public Meter(Target target) {
        this(target, ProcessHandle.current().pid());
    }

    /** For a load that the process with the id {@code generator} makes. */
    public Meter(Target target, long generator) {
        add(Usage.GENERATOR, generator);
        target.processes().forEach(this::add);
        sampling = SAMPLER.scheduleWithFixedDelay(this::sample, 1, 1, TimeUnit.SECONDS);
    }

    /** The usage so far. */
    public synchronized Usage read() {
        sample();
        Map<String, Cost> costs = new LinkedHashMap<>();
        processes.forEach((name, process) -> costs.put(name, process.cost()));
        return new Usage((System.nanoTime() - start) / 1e9, costs);
    }

    @Override
    public void close() {
        sampling.cancel(false);
    }

    private void add(String name, long pid) {
        Duration cpu = ProcessFigures.of(pid).cpu();
        processes.put(name, new Metered(pid, cpu, new CompilerThreads(Path.of("/proc", Long.toString(pid), "task"))));
    }

    private synchronized void sample() {
        processes.values().forEach(process -> process.compilers().sample());
    }
}

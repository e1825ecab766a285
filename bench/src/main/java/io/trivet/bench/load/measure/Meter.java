package io.trivet.bench.load.measure;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.trivet.bench.cluster.Target;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Measures the {@link Usage} of the generator and the servers, from its creation on. Thread-safe. */
public final class Meter implements AutoCloseable {

    private static final ScheduledExecutorService SAMPLER =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("meter", true));

    private final long start = System.nanoTime();
    private final Map<String, CpuClock> clocks = new LinkedHashMap<>();
    private final Future<?> sampling;

    /** Starts measuring a load that this process generates. */
    public Meter(Target target) {
        this(target, ProcessHandle.current().pid());
    }

    /** Starts measuring a load that the process with the id {@code generator} generates. */
    public Meter(Target target, long generator) {
        clocks.put(Usage.GENERATOR, new CpuClock(generator));
        target.processes().forEach((name, pid) -> clocks.put(name, new CpuClock(pid)));
        sampling = SAMPLER.scheduleWithFixedDelay(this::sample, 1, 1, TimeUnit.SECONDS);
    }

    /** Returns the usage so far. */
    public synchronized Usage read() {
        Map<String, Cost> costs = new LinkedHashMap<>();
        clocks.forEach((name, clock) -> costs.put(name, clock.read()));
        return new Usage((System.nanoTime() - start) / 1e9, costs);
    }

    @Override
    public void close() {
        sampling.cancel(false);
    }

    private synchronized void sample() {
        clocks.values().forEach(CpuClock::sample);
    }
}

package io.trivet.bench.load.measure;

import io.trivet.bench.load.generator.Generator;
import io.trivet.bench.load.generator.LoadResult;
import io.trivet.bench.load.generator.Schedule;
import io.trivet.bench.load.generator.Second;
import io.trivet.bench.load.generator.Work;
import io.trivet.bench.load.system.Target;
import io.trivet.torture.cluster.ProcessFigures;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * One measurement: after a warm-up, the load, and the resources that the processes used for it.
 *
 * @param load the results of the calls
 * @param costs the resources that the generator and each server used
 */
public record Measured(LoadResult load, Map<String, Cost> costs) {

    /** The name of this process among the costs. */
    public static final String GENERATOR = "generator";

    private static final int READ_BACK = 1_000;

    /**
     * The resources that one process has used.
     *
     * @param cpuSeconds CPU time in seconds
     * @param residentMib resident memory at the end
     */
    public record Cost(double cpuSeconds, long residentMib) {}

    /**
     * Runs a measurement.
     *
     * @param work makes the calls of a run from a seed
     * @param progress receives each second of the load
     */
    public static Measured of(
            Target target,
            Generator generator,
            LongFunction<Work> work,
            Schedule schedule,
            Duration warmUp,
            Duration length,
            Consumer<Second> progress) {
        generator.run(work.apply(seed()), schedule, warmUp, second -> {});
        Map<String, ProcessFigures> before = figures(target);
        LoadResult load = generator.run(work.apply(seed()), schedule, length, progress);
        Map<String, Cost> used = new LinkedHashMap<>();
        figures(target).forEach((name, after) -> {
            Duration cpu = after.cpu().minus(before.getOrDefault(name, after).cpu());
            used.put(name, new Cost(cpu.toMillis() / 1e3, after.residentKib() / 1024));
        });
        generator.sample(READ_BACK, seed());
        return new Measured(load, used);
    }

    private static Map<String, ProcessFigures> figures(Target target) {
        Map<String, ProcessFigures> figures = new LinkedHashMap<>();
        figures.put(GENERATOR, ProcessFigures.of(ProcessHandle.current().pid()));
        target.processes().forEach((name, pid) -> figures.put(name, ProcessFigures.of(pid)));
        return figures;
    }

    private static long seed() {
        return ThreadLocalRandom.current().nextLong();
    }
}

package io.trivet.bench.load.measure;

import io.trivet.bench.load.generator.Generator;
import io.trivet.bench.load.generator.LoadResult;
import io.trivet.bench.load.generator.Schedule;
import io.trivet.bench.load.generator.Second;
import io.trivet.bench.load.generator.Work;
import io.trivet.bench.load.system.Target;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;

/**
 * One measurement: after a warm-up, the load, and the resources that the processes used for it.
 *
 * @param load the results of the calls
 * @param usage the resources that the generator and each server used
 */
public record Measured(LoadResult load, Usage usage) {

    private static final int READ_BACK = 1_000;

    /** The load of a measurement, for its warm-up. The arguments are those of {@link #of}. */
    public static ToLongFunction<Duration> load(Generator generator, LongFunction<Work> work, Schedule schedule) {
        return length -> generator
                .run(work.apply(seed()), schedule, length, second -> {})
                .answered();
    }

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
        Measured measured;
        try (Meter meter = new Meter(target)) {
            LoadResult load = generator.run(work.apply(seed()), schedule, length, progress);
            measured = new Measured(load, meter.read());
        }
        generator.sample(READ_BACK, seed());
        return measured;
    }

    private static long seed() {
        return ThreadLocalRandom.current().nextLong();
    }
}

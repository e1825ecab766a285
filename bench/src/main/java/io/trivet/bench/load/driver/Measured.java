package io.trivet.bench.load.driver;

import io.trivet.bench.load.generator.LoadResult;
import io.trivet.bench.load.measure.Usage;

/** The results of the calls of one measurement, and the resources that the processes used for them. */
public record Measured(LoadResult load, Usage usage) {

    /** Converts CPU seconds to microseconds per response. */
    public double microsPerResponse(double cpuSeconds) {
        return cpuSeconds * 1e6 / Math.max(1, load.responses());
    }
}

package io.trivet.bench.load.report;

import io.trivet.bench.load.driver.Measured;
import io.trivet.bench.load.generator.LoadResult;
import io.trivet.bench.load.measure.Usage;

/**
 * The figures of one turn, as {@code result.json} has them.
 *
 * @param throughput responses per second
 * @param p50 median latency in milliseconds
 * @param p99 99th percentile of the latency in milliseconds
 * @param failed calls that failed
 * @param generatorMicros CPU time of the generator per response, in microseconds
 * @param serverMicros CPU time of all servers together per response, in microseconds
 * @param residentMib resident memory of the largest server
 * @param peakMib the peak resident memory of a server since its start
 */
public record Figures(
        double throughput,
        double p50,
        double p99,
        long failed,
        double generatorMicros,
        double serverMicros,
        long residentMib,
        long peakMib,
        Compilers compilers) {

    /**
     * The part of the CPU time that the JIT compilers took.
     *
     * @param generatorMicros in the generator per response, in microseconds
     * @param serverMicros in all servers together
     * @param share of the CPU time of the generator and the servers, from 0 to 1
     * @param warm whether they had finished
     */
    public record Compilers(double generatorMicros, double serverMicros, double share, boolean warm) {}

    public static Figures of(Measured measured) {
        LoadResult load = measured.load();
        Usage usage = measured.usage();
        return new Figures(
                load.throughput(),
                load.millis(50),
                load.millis(99),
                load.failed(),
                measured.microsPerResponse(usage.generator().cpuSeconds()),
                measured.microsPerResponse(usage.servers().cpuSeconds()),
                usage.servers().residentMib(),
                usage.servers().peakMib(),
                new Compilers(
                        measured.microsPerResponse(usage.generator().compilerSeconds()),
                        measured.microsPerResponse(usage.servers().compilerSeconds()),
                        usage.compilerShare(),
                        usage.isWarm()));
    }
}

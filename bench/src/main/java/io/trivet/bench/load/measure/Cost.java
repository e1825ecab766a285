package io.trivet.bench.load.measure;

/**
 * The resources that one process has used during a measurement, or several together.
 *
 * @param cpuSeconds CPU time, that of the JIT compilers included
 * @param c1Seconds CPU time of the JVM's first compiler
 * @param c2Seconds CPU time of its second compiler
 * @param compilerWaitSeconds how long a compiler thread had work but no CPU; of the thread that waited longest
 * @param residentMib resident memory at the end; of the largest process
 * @param peakMib the most resident memory since the process started; of the largest process
 */
public record Cost(
        double cpuSeconds,
        double c1Seconds,
        double c2Seconds,
        double compilerWaitSeconds,
        long residentMib,
        long peakMib) {

    static final Cost NONE = new Cost(0, 0, 0, 0, 0, 0);

    /** CPU time of both compilers. */
    public double compilerSeconds() {
        return c1Seconds + c2Seconds;
    }

    /** Together with another process, at the same time. */
    Cost beside(Cost other) {
        return plus(other, Math.max(compilerWaitSeconds, other.compilerWaitSeconds));
    }

    /** Together with a later measurement of the same process. */
    Cost then(Cost later) {
        return plus(later, compilerWaitSeconds + later.compilerWaitSeconds);
    }

    private Cost plus(Cost other, double waitSeconds) {
        return new Cost(
                cpuSeconds + other.cpuSeconds,
                c1Seconds + other.c1Seconds,
                c2Seconds + other.c2Seconds,
                waitSeconds,
                Math.max(residentMib, other.residentMib),
                Math.max(peakMib, other.peakMib));
    }
}

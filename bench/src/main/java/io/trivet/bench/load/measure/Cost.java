package io.trivet.bench.load.measure;

/**
 * The resources that one process has used during a measurement, or several together.
 *
 * @param cpuSeconds all CPU time, including the next three
 * @param c1Seconds CPU time of the JVM's first compiler
 * @param c2Seconds CPU time of its second compiler
 * @param periodicSeconds CPU time of Trivet's integrity checks and monitor
 * @param residentMib resident memory at the end; of the largest process
 * @param peakMib the peak resident memory since the process started; of the largest process
 */
public record Cost(
        double cpuSeconds, double c1Seconds, double c2Seconds, double periodicSeconds, long residentMib, long peakMib) {

    public static final Cost NONE = new Cost(0, 0, 0, 0, 0, 0);

    public double compilerSeconds() {
        return c1Seconds + c2Seconds;
    }

    /** Adds the cost of another process, or of a later measurement. */
    public Cost plus(Cost other) {
        return new Cost(
                cpuSeconds + other.cpuSeconds,
                c1Seconds + other.c1Seconds,
                c2Seconds + other.c2Seconds,
                periodicSeconds + other.periodicSeconds,
                Math.max(residentMib, other.residentMib),
                Math.max(peakMib, other.peakMib));
    }
}

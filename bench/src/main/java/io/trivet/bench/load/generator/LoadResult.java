package io.trivet.bench.load.generator;

import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * The results of a run.
 *
 * @param seconds how long it lasted
 * @param responses how many calls succeeded in this time
 * @param latencies of the calls that were due in it, in nanoseconds, by kind
 * @param errors how many of those calls failed, by code
 * @param unsent how many of those calls could not be sent before its end; each is in {@code latencies} with the time
 *     that it had waited
 * @param timeline the run second by second
 */
public record LoadResult(
        double seconds,
        long responses,
        Map<Kind, Histogram> latencies,
        Map<String, Long> errors,
        long unsent,
        List<Second> timeline) {

    /** Returns the responses per second. */
    public double throughput() {
        return responses / seconds;
    }

    /** Returns how many calls failed. */
    public long failed() {
        return errors.values().stream().mapToLong(Long::longValue).sum();
    }

    public LoadResult withErrors(Map<String, Long> others) {
        return new LoadResult(seconds, responses, latencies, others, unsent, timeline);
    }

    /** The latencies of all kinds of calls together. */
    public Histogram latency() {
        Histogram all = Recorder.histogram();
        latencies.values().forEach(all::add);
        return all;
    }

    /** A percentile of all latencies, in milliseconds; 0 without any response. */
    public double millis(double percentile) {
        return latency().getValueAtPercentile(percentile) / 1e6;
    }
}

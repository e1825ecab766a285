package io.trivet.bench.load.generator;

/**
 * One second of a run.
 *
 * @param at its end, in seconds since the run began
 * @param answered calls that succeeded in it; the name is that of the field in {@code result.json}
 * @param failed calls that failed in it
 * @param p50 median latency in milliseconds of those calls, 0 if there were none
 * @param p99 the 99th percentile of these latencies
 * @param longest the longest of these latencies
 */
public record Second(double at, long answered, long failed, double p50, double p99, double longest) {}

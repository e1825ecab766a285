package io.trivet.bench.load;

import io.trivet.bench.load.generator.LoadResult;
import io.trivet.bench.load.measure.Measured;
import java.util.Formatter;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/** Describes a measurement as text. */
final class Summary {

    private Summary() {}

    static String of(Measured measured) {
        Formatter text = new Formatter(Locale.ROOT);
        LoadResult load = measured.load();
        text.format(
                "throughput %,.0f a second, %,d calls answered in %.1f s%n",
                load.throughput(), load.answered(), load.seconds());
        text.format(
                "%-10s %10s %9s %9s %9s %9s %9s%n", "latency, ms", "calls", "p50", "p90", "p99", "p99.9", "longest");
        load.latencies().forEach((kind, latency) -> latency(text, kind.name().toLowerCase(Locale.ROOT), latency));
        if (load.unsent() > 0) {
            text.format("%,d calls were due and could not be sent in time: the rate is too high%n", load.unsent());
        }
        load.errors().forEach((code, times) -> text.format("error %-26s %,d%n", code, times));
        measured.usage()
                .costs()
                .forEach((name, cost) -> text.format(
                        "%-10s %6.2f s of CPU, %.0f us a call, %d MiB resident, %d at its peak; compilers %.2f s (C1 %.2f, C2 %.2f)%n",
                        name,
                        cost.cpuSeconds(),
                        cost.cpuSeconds() * 1e6 / Math.max(1, load.answered()),
                        cost.residentMib(),
                        cost.peakMib(),
                        cost.compilerSeconds(),
                        cost.c1Seconds(),
                        cost.c2Seconds()));
        text.format("%s%n", measured.usage().verdict());
        return text.toString();
    }

    private static void latency(Formatter text, String name, Histogram latency) {
        text.format(
                "%-11s %,10d %9.2f %9.2f %9.2f %9.2f %9.2f%n",
                name,
                latency.getTotalCount(),
                latency.getValueAtPercentile(50) / 1e6,
                latency.getValueAtPercentile(90) / 1e6,
                latency.getValueAtPercentile(99) / 1e6,
                latency.getValueAtPercentile(99.9) / 1e6,
                latency.getMaxValue() / 1e6);
    }
}

package io.trivet.bench.load;

import io.trivet.bench.load.driver.Measured;
import io.trivet.bench.load.generator.LoadResult;
import io.trivet.bench.load.generator.Second;
import io.trivet.bench.load.report.Report;
import io.trivet.torture.report.Plot;
import io.trivet.torture.report.Svg;
import java.util.Formatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Builds the report of {@code bin/bench run}. */
final class RunReport {

    private static final List<String> PERCENTILES = List.of("50", "90", "99", "99.9");

    private RunReport() {}

    /** @param what was measured, in one line */
    static Report of(String what, Measured measured) {
        String headline =
                String.format(Locale.ROOT, "%,.0f a second", measured.load().throughput());
        return new Report(headline, json(what, measured), drawing(measured.load()), text(measured));
    }

    private static Map<String, Object> json(String what, Measured measured) {
        LoadResult load = measured.load();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("run", what);
        json.put("seconds", load.seconds());
        json.put("answered", load.responses());
        json.put("throughput", load.throughput());
        json.put("unsent", load.unsent());
        json.put("errors", load.errors());
        json.put("latency_ms", latencies(load));
        json.put("costs", measured.usage().costs());
        json.put("compiler_share", measured.usage().compilerShare());
        json.put("warm", measured.usage().isWarm());
        json.put("timeline", load.timeline());
        return json;
    }

    /** Returns, for each kind of call, their number and their percentiles in milliseconds. */
    private static Map<String, Map<String, Number>> latencies(LoadResult load) {
        Map<String, Map<String, Number>> kinds = new LinkedHashMap<>();
        load.latencies().forEach((kind, nanos) -> {
            Map<String, Number> figures = new LinkedHashMap<>();
            figures.put("calls", nanos.getTotalCount());
            PERCENTILES.forEach(percent ->
                    figures.put("p" + percent, nanos.getValueAtPercentile(Double.parseDouble(percent)) / 1e6));
            figures.put("longest", nanos.getMaxValue() / 1e6);
            kinds.put(kind.name().toLowerCase(Locale.ROOT), figures);
        });
        return kinds;
    }

    private static String text(Measured measured) {
        Formatter text = new Formatter(Locale.ROOT);
        LoadResult load = measured.load();
        text.format(
                "throughput %,.0f a second, %,d responses in %.1f s%n",
                load.throughput(), load.responses(), load.seconds());
        text.format(
                "%-10s %10s %9s %9s %9s %9s %9s%n", "latency, ms", "calls", "p50", "p90", "p99", "p99.9", "longest");
        latencies(load)
                .forEach((kind, figures) -> text.format("%-11s", kind)
                        .format(
                                " %,10d %9.2f %9.2f %9.2f %9.2f %9.2f%n",
                                figures.values().toArray()));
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
                        measured.microsPerResponse(cost.cpuSeconds()),
                        cost.residentMib(),
                        cost.peakMib(),
                        cost.compilerSeconds(),
                        cost.c1Seconds(),
                        cost.c2Seconds()));
        return text.format("%s%n", measured.usage().verdict()).toString();
    }

    private static String drawing(LoadResult load) {
        Svg svg = new Svg(load.seconds());
        new Plot(svg, "calls a second: answered, failed")
                .counts(Map.of("ok", line(load, Second::answered), "failed", line(load, Second::failed)));
        new Plot(svg, "latency of responses, milliseconds: p50, p99, longest")
                .millis(Map.of(
                        "p50",
                        line(load, Second::p50),
                        "p99",
                        line(load, Second::p99),
                        "longest",
                        line(load, Second::longest)));
        Plot.axis(svg, load.seconds());
        return svg.toString();
    }

    private static double[] line(LoadResult load, ToDoubleFunction<Second> value) {
        return load.timeline().stream().mapToDouble(value).toArray();
    }
}

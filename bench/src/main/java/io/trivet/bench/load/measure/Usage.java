package io.trivet.bench.load.measure;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What the generator and the servers have used during a measurement, and whether their JVMs were still compiling.
 *
 * @param seconds how long it lasted
 * @param costs by the name of the process
 */
public record Usage(double seconds, Map<String, Cost> costs) {

    /** The name of the process that makes the load. */
    public static final String GENERATOR = "generator";

    /** A system is warm while its compilers take less than this share of all CPU time. */
    static final double MAX_COMPILER_SHARE = 0.05;

    /** Adds up several measurements of the same processes. */
    public static Usage sum(List<Usage> parts) {
        Map<String, Cost> costs = new LinkedHashMap<>();
        parts.forEach(part -> part.costs.forEach((name, cost) -> costs.merge(name, cost, Cost::plus)));
        return new Usage(parts.stream().mapToDouble(Usage::seconds).sum(), costs);
    }

    public Cost generator() {
        return costs.getOrDefault(GENERATOR, Cost.NONE);
    }

    /** Returns the cost of all servers together. */
    public Cost servers() {
        return costs.entrySet().stream()
                .filter(process -> !process.getKey().equals(GENERATOR))
                .map(Map.Entry::getValue)
                .reduce(Cost.NONE, Cost::plus);
    }

    /** The compilers' share of the CPU time of the generator and the servers, from 0 to 1. */
    public double compilerShare() {
        Cost all = servers().plus(generator());
        return all.cpuSeconds() == 0 ? 0 : all.compilerSeconds() / all.cpuSeconds();
    }

    /** Whether the compilers were almost idle. */
    public boolean isWarm() {
        return compilerShare() < MAX_COMPILER_SHARE;
    }

    /** Says in one sentence whether the figures are warm, and why. */
    public String verdict() {
        return verdict(MAX_COMPILER_SHARE);
    }

    String verdict(double maxCompilerShare) {
        String warm = seesServers() ? "warm: " : "the generator is warm, the servers are unknown: ";
        return String.format(
                Locale.ROOT,
                "%scompilers took %.1f %% of the CPU time (servers %.2f s, generator %.2f s)",
                compilerShare() < maxCompilerShare ? warm : "NOT WARM: ",
                100 * compilerShare(),
                servers().compilerSeconds(),
                generator().compilerSeconds());
    }

    /** Whether the servers were measured, which requires that they were started here. */
    public boolean seesServers() {
        return costs.keySet().stream().anyMatch(name -> !name.equals(GENERATOR));
    }
}

package io.trivet.simulation;

import io.trivet.simulation.engine.Trace;
import io.trivet.simulation.run.Layout;
import io.trivet.simulation.run.Simulation;
import io.trivet.simulation.run.Step;
import io.trivet.simulation.scenario.Scenarios;
import io.trivet.torture.options.CommandLines;
import io.trivet.torture.options.ToolCommand;
import io.trivet.torture.options.UsageException;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code bin/simulate}: runs many seeds, or replays one. */
@Command(
        name = "bin/simulate",
        description = "Runs clusters in simulated time, one for each seed, until a check fails.",
        footer = "Exit code: 0 all checks passed, 1 a violation was found, 2 it could not run.")
public final class Simulate implements ToolCommand {
    private static final int DEFAULT_RUNS = 1_000;
    private static final int MAX_SEEDS = 1_000_000_000;
    private static final double NANOS_PER_MILLI = 1e6;

    @Option(names = "--seed", paramLabel = "0..", description = "replays the run with this seed")
    private @Nullable Long seed;

    @Option(
            names = "--from",
            paramLabel = "0.." + (Long.MAX_VALUE - MAX_SEEDS),
            description = "the seed of the first of many runs; random and printed by default")
    private @Nullable Long from;

    @Option(
            names = "--runs",
            paramLabel = "1.." + MAX_SEEDS,
            description = "how many runs; " + DEFAULT_RUNS + " by default")
    private @Nullable Integer runs;

    @Option(
            names = "--trace",
            paramLabel = "FILE",
            description = "with --seed: writes a trace; a failing run is shrunk until no single step can be dropped")
    private @Nullable Path trace;

    @Option(names = "--members", description = "volumes are lost and return, and the cluster grows and shrinks")
    private boolean members;

    Simulate() {}

    /** Runs a command line and exits with its exit code. */
    public static void main(String[] arguments) {
        System.exit(CommandLines.run(new Simulate(), List.of(arguments), System.out, System.err));
    }

    @Override
    public void complete() {
        if (trace != null && seed == null) {
            throw new UsageException("--trace needs --seed");
        } else if (seed != null && (from != null || runs != null)) {
            throw new UsageException("--seed is for one run, --from and --runs are for many");
        } else if (trace != null && !canBeWritten(trace.toAbsolutePath())) {
            throw new UsageException("--trace cannot write " + trace);
        }
    }

    @Override
    public int run(PrintStream out) throws IOException {
        try (Simulation simulation = new Simulation(members ? Scenarios.MEMBERS : Scenarios.ALL, members)) {
            return seed != null
                    ? replay(out, simulation, seed, trace)
                    : many(
                            out,
                            simulation,
                            from == null ? ThreadLocalRandom.current().nextInt(MAX_SEEDS) : from,
                            runs == null ? DEFAULT_RUNS : runs);
        } catch (UncheckedIOException e) {
            throw e;
        } catch (RuntimeException e) {
            e.printStackTrace(); // a bug in the code that is simulated, or in the simulation
            return VIOLATION;
        }
    }

    private static boolean canBeWritten(Path file) {
        return Files.exists(file)
                ? !Files.isDirectory(file) && Files.isWritable(file)
                : Files.isWritable(file.resolveSibling(""));
    }

    private static int many(PrintStream out, Simulation simulation, long from, int runs) {
        out.println("simulate: " + runs + " runs, the first with --seed " + from);
        long begun = System.nanoTime();
        for (int i = 0; i < runs; i++) {
            List<String> violations = simulation.run(from + i, simulation.steps(from + i), Trace.NONE);
            if (!violations.isEmpty()) {
                out.println("run " + (i + 1) + " fails; --seed " + (from + i) + " plays it again");
                out.println(Layout.of(from + i));
                violations.forEach(out::println);
                return VIOLATION;
            }
        }
        out.printf(
                Locale.ROOT,
                "every check holds; %.0f ms a run%n",
                (System.nanoTime() - begun) / NANOS_PER_MILLI / runs);
        return CORRECT;
    }

    private static int replay(PrintStream out, Simulation simulation, long seed, @Nullable Path trace)
            throws IOException {
        out.println(Layout.of(seed));
        List<Step> steps = simulation.steps(seed);
        List<String> violations = simulation.run(seed, steps, Trace.NONE);
        if (!violations.isEmpty()) {
            int all = steps.size();
            steps = simulation.shortest(seed, steps);
            violations = simulation.run(seed, steps, Trace.NONE);
            out.println("it fails with " + steps.size() + " of its " + all + " steps:");
            violations.forEach(out::println);
        } else {
            out.println("every check holds");
        }
        if (trace != null) {
            write(simulation, seed, steps, trace);
            out.println("what happened is in " + trace);
        }
        return violations.isEmpty() ? CORRECT : VIOLATION;
    }

    private static void write(Simulation simulation, long seed, List<Step> steps, Path trace) throws IOException {
        StringBuilder lines = new StringBuilder();
        simulation.run(
                seed,
                steps,
                (nanos, who, what) -> lines.append(
                        String.format(Locale.ROOT, "%12.6f ms  %-8s %s%n", nanos / NANOS_PER_MILLI, who, what)));
        try {
            Files.writeString(trace, lines);
        } catch (IOException e) {
            throw new IOException("--trace cannot write " + trace + ": " + e.getMessage(), e);
        }
    }
}

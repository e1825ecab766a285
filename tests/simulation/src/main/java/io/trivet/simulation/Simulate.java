package io.trivet.simulation;

import io.trivet.simulation.engine.Trace;
import io.trivet.simulation.run.Simulation;
import io.trivet.simulation.run.Step;
import io.trivet.simulation.scenario.Scenarios;
import io.trivet.torture.options.Arguments;
import io.trivet.torture.options.UsageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** {@code bin/simulate}. */
public final class Simulate {
    private static final int CORRECT = 0;
    private static final int VIOLATION = 1;
    private static final int CANNOT_RUN = 2;
    private static final int DEFAULT_RUNS = 1_000;
    private static final int MOST_SEEDS = 1_000_000_000;
    private static final double NANOS_PER_MILLI = 1e6;

    private static final String HELP = """
            Usage: bin/simulate [OPTION…]          runs clusters in simulated time, one for each seed, until a check fails
                   bin/simulate --seed N           replays the run with this seed

              --seed N        the seed to replay
              --from N        the seed of the first of many runs; random and printed by default
              --runs N        how many runs; 1000 by default
              --trace FILE    with --seed: writes a trace; a failing run is shrunk to the fewest steps that still fail

            Exit code: 0 all checks passed, 1 a violation was found, 2 it could not run.
            """;

    private Simulate() {}

    /** Runs a command line and ends the process with its exit code. */
    public static void main(String[] arguments) {
        System.exit(run(List.of(arguments)));
    }

    private static int run(List<String> arguments) {
        if (arguments.contains("--help") || arguments.contains("-h")) {
            System.out.print(HELP);
            return CORRECT;
        }
        try {
            return run(new Arguments(arguments));
        } catch (UsageException e) {
            System.err.println("simulate: " + e.getMessage() + "; see bin/simulate --help");
        } catch (UncheckedIOException | IOException e) {
            System.err.println("simulate: it could not run: " + e.getMessage());
        }
        return CANNOT_RUN;
    }

    static int run(Arguments words) throws UsageException, IOException {
        Long seed = null;
        Long from = null;
        Integer runs = null;
        Path trace = null;
        while (words.more()) {
            switch (words.option()) {
                case "--seed" -> seed = words.number(0, Long.MAX_VALUE);
                case "--from" -> from = words.number(0, Long.MAX_VALUE - MOST_SEEDS);
                case "--runs" -> runs = words.integer(1, MOST_SEEDS);
                case "--trace" -> trace = Path.of(words.value());
                default -> throw words.unknown();
            }
        }
        if (trace != null && seed == null) {
            throw new UsageException("--trace needs --seed");
        } else if (seed != null && (from != null || runs != null)) {
            throw new UsageException("--seed is for one run, --from and --runs are for many");
        } else if (trace != null && !canBeWritten(trace.toAbsolutePath())) {
            throw new UsageException("--trace cannot write " + trace);
        }
        try (Simulation simulation = new Simulation(Scenarios.ALL)) {
            return seed != null
                    ? again(simulation, seed, trace)
                    : many(
                            simulation,
                            from == null ? ThreadLocalRandom.current().nextInt(MOST_SEEDS) : from,
                            runs == null ? DEFAULT_RUNS : runs);
        }
    }

    private static boolean canBeWritten(Path file) {
        return Files.exists(file)
                ? !Files.isDirectory(file) && Files.isWritable(file)
                : Files.isWritable(file.resolveSibling(""));
    }

    private static int many(Simulation simulation, long from, int runs) {
        System.out.println("simulate: " + runs + " runs, the first with --seed " + from);
        long begun = System.nanoTime();
        for (int i = 0; i < runs; i++) {
            List<String> violations = simulation.run(from + i, simulation.steps(from + i), Trace.NONE);
            if (!violations.isEmpty()) {
                System.out.println("run " + (i + 1) + " fails; --seed " + (from + i) + " plays it again");
                violations.forEach(System.out::println);
                return VIOLATION;
            }
        }
        System.out.printf(
                Locale.ROOT,
                "every check holds; %.0f ms a run%n",
                (System.nanoTime() - begun) / NANOS_PER_MILLI / runs);
        return CORRECT;
    }

    private static int again(Simulation simulation, long seed, @Nullable Path trace) throws IOException {
        List<Step> steps = simulation.steps(seed);
        List<String> violations = simulation.run(seed, steps, Trace.NONE);
        if (!violations.isEmpty()) {
            int all = steps.size();
            steps = simulation.shortest(seed, steps);
            violations = simulation.run(seed, steps, Trace.NONE);
            System.out.println("it fails with " + steps.size() + " of its " + all + " steps:");
            violations.forEach(System.out::println);
        } else {
            System.out.println("every check holds");
        }
        if (trace != null) {
            write(simulation, seed, steps, trace);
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
        System.out.println("what happened is in " + trace);
    }
}

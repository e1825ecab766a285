package io.trivet.bench.load.measure;

import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Function;

/**
 * Repeats a load before it is measured, until the JIT compilers have finished or the time is up. Servers that were not started here
 * cannot be observed, and get the whole time.
 *
 * @param limit the value of {@code --settle}
 */
public record WarmUp(Duration limit, PrintStream out) {

    /** The description of {@code --settle}. */
    public static final String HELP =
            "the most seconds of warm-up for each system; it ends once the JIT compilers take under 5 percent of the CPU time,"
                    + " after at least 32,768 requests for each node";

    private static final Duration STEP = Duration.ofSeconds(5);

    /** {@code bin/trivet} gives a method to C2 after this number of calls. Before that, an idle compiler proves nothing. */
    private static final long CALLS_BEFORE_C2 = 1 << 15;

    /** What a part of the warm-up has used, and how many requests it has made. */
    public record Step(Usage usage, long requests) {}

    /**
     * The conditions under which a system is warm.
     *
     * @param compilerShare the compilers take less than this share of the CPU time
     * @param requests the minimum number of requests, unless the servers compile nothing
     */
    public record Goal(double compilerShare, long requests) {

        /** Returns the goal of fully compiled code on every node. */
        public static Goal compiled(int nodes) {
            return new Goal(Usage.MAX_COMPILER_SHARE, nodes * CALLS_BEFORE_C2);
        }
    }

    /**
     * Warms up, prints the outcome, and returns whether the goal was reached.
     *
     * @param load runs a step of about the given length
     */
    public boolean run(String name, Goal goal, Function<Duration, Step> load) {
        double seconds = 0;
        long requests = 0;
        long needed = 0;
        for (Duration left = limit; left.toMillis() > 0; ) {
            // The last step takes the rest, so that none is too short to judge.
            Step step = load.apply(left.compareTo(STEP.multipliedBy(2)) < 0 ? left : STEP);
            Usage usage = step.usage();
            seconds += usage.seconds();
            requests += step.requests();
            needed = usage.servers().compilerSeconds() > 0 ? goal.requests() : needed;
            left = limit.minusMillis(Math.round(seconds * 1e3));
            boolean isQuiet = usage.compilerShare() < goal.compilerShare();
            boolean isWarm = isQuiet && requests >= needed;
            if ((isWarm && usage.seesServers()) || left.compareTo(Duration.ofSeconds(1)) < 0) {
                String advice = isQuiet ? "; more may be compiled until " + needed + " requests" : "; raise --settle";
                String verdict = usage.verdict(goal.compilerShare()) + (isWarm ? "" : advice);
                out.printf(Locale.ROOT, "%s, after %.0f s and %d requests: %s%n", name, seconds, requests, verdict);
                return isWarm;
            }
        }
        return false;
    }
}

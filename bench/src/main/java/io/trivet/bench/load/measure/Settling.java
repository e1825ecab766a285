package io.trivet.bench.load.measure;

import io.trivet.bench.load.system.Target;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * The warm-up before a measurement: repeats its load until the JIT compilers have finished, or the time is up. Servers that were not
 * started here cannot be observed, and get the whole time.
 */
public final class Settling {
    /** The description of {@code --settle}. */
    public static final String HELP =
            "the most seconds of warm-up for each system; it ends once the JIT compilers take under 5 percent of the CPU time,"
                    + " after at least 32,768 requests for each node";

    private static final Duration STEP = Duration.ofSeconds(5);

    /** {@code bin/trivet} gives a method the second compiler after so many calls. Before that, an idle compiler proves nothing. */
    private static final long CALLS_BEFORE_C2 = 1 << 15;

    private final String name;
    private final Duration limit;
    private final PrintStream out;

    /** What a part of the warm-up has used, and how many requests it has made. */
    public record Step(Usage usage, long requests) {}

    /** @param name what warms up, for the line that is printed at the end */
    public Settling(String name, Duration limit, PrintStream out) {
        this.name = name;
        this.limit = limit;
        this.out = out;
    }

    /**
     * Warms up with a load that this process makes.
     *
     * @param load runs for the given time, and returns how many requests it has made
     */
    public void under(Target target, ToLongFunction<Duration> load) {
        run(target.processes().size(), length -> {
            try (Meter meter = new Meter(target)) {
                long requests = load.applyAsLong(length);
                return new Step(meter.read(), requests);
            }
        });
    }

    /** The same with whole turns, of which the last may overrun. Returns whether the compilers have finished. */
    public boolean inTurns(int nodes, Supplier<Step> turn) {
        return run(nodes, length -> turn.get());
    }

    boolean run(int nodes, Function<Duration, Step> load) {
        double seconds = 0;
        long requests = 0;
        long needed = 0;
        for (Duration left = limit; left.toMillis() > 0; ) {
            // The last step takes the rest, so that none is too short to judge.
            Step step = load.apply(left.compareTo(STEP.multipliedBy(2)) < 0 ? left : STEP);
            Usage usage = step.usage();
            seconds += usage.seconds();
            requests += step.requests();
            needed = usage.servers().compilerSeconds() > 0 ? nodes * CALLS_BEFORE_C2 : needed;
            left = limit.minusMillis(Math.round(seconds * 1e3));
            boolean isWarm = usage.isWarm() && requests >= needed;
            if ((isWarm && usage.seesServers()) || left.compareTo(Duration.ofSeconds(1)) < 0) {
                out.printf(
                        Locale.ROOT,
                        "%s, after %.0f s and %d requests: %s%s%n",
                        name,
                        seconds,
                        requests,
                        usage.verdict(),
                        isWarm ? "" : advice(usage, needed));
                return isWarm;
            }
        }
        return false;
    }

    private static String advice(Usage usage, long needed) {
        return usage.isWarm() ? "; more may be compiled until " + needed + " requests" : "; raise --settle";
    }
}

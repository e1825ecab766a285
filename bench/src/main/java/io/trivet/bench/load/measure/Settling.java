package io.trivet.bench.load.measure;

import io.trivet.bench.load.system.Target;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The warm-up before a measurement: repeats its load until the JIT compilers have finished, or the time is up. Servers that were not
 * started here cannot be observed, and get the whole time.
 */
public final class Settling {
    /** The description of {@code --settle}. */
    public static final String HELP =
            "the most seconds of warm-up for each system; it ends once the JIT compilers take under 5 %% of the CPU time";

    private static final Duration STEP = Duration.ofSeconds(5);

    private final String name;
    private final Duration limit;
    private final PrintStream out;

    /** @param name what warms up, for the line that is printed at the end */
    public Settling(String name, Duration limit, PrintStream out) {
        this.name = name;
        this.limit = limit;
        this.out = out;
    }

    /** Warms up with a load that this process makes for a given time. */
    public void under(Target target, Consumer<Duration> load) {
        run(1, length -> {
            try (Meter meter = new Meter(target)) {
                load.accept(length);
                return meter.read();
            }
        });
    }

    /**
     * The same with whole turns. The last may overrun. Returns whether the compilers have finished.
     *
     * @param least before so many turns, idle compilers only wait for more calls
     */
    public boolean inTurns(int least, Supplier<Usage> turn) {
        return run(least, length -> turn.get());
    }

    boolean run(int leastSteps, Function<Duration, Usage> step) {
        double seconds = 0;
        Duration left = limit;
        for (int steps = 1; left.toMillis() > 0; steps++) {
            // The last step takes the rest, so that none is too short to judge.
            Usage usage = step.apply(left.compareTo(STEP.multipliedBy(2)) < 0 ? left : STEP);
            seconds += usage.seconds();
            left = limit.minusMillis(Math.round(seconds * 1e3));
            boolean isWarm = usage.isWarm() && steps >= leastSteps;
            if ((isWarm && usage.seesServers()) || left.compareTo(Duration.ofSeconds(1)) < 0) {
                String verdict =
                        steps < leastSteps ? "NOT WARM: " + steps + " of " + leastSteps + " turns" : usage.verdict();
                out.printf(
                        Locale.ROOT,
                        "%s, after %.0f s: %s%s%n",
                        name,
                        seconds,
                        verdict,
                        isWarm ? "" : "; raise --settle");
                return isWarm;
            }
        }
        return false;
    }
}

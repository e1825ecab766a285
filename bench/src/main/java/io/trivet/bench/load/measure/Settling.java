package io.trivet.bench.load.measure;

import io.trivet.bench.load.system.Target;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * The warm-up before a measurement: repeats its load until the JIT compilers have finished, or the time is up.
 *
 * <p>If the load starves a compiler, the next step runs at a lower rate. A pause would not do: the JVM drops queued methods
 * that are no longer called. Servers that were not started here cannot be observed, and get the whole time.
 */
public final class Settling {
    /** The description of {@code --settle}. */
    public static final String HELP = "the most seconds of warm-up for each system; it ends once the JIT compilers take"
            + " under 5 %% of the CPU time, and are not starved";

    private static final Duration STEP = Duration.ofSeconds(5);
    private static final int SLOWDOWN = 4;

    private final String name;
    private final Duration limit;
    private final PrintStream out;

    /** A load whose rate can be set. */
    public interface Load {
        /**
         * Runs it, and returns how many requests per second it has made.
         *
         * @param rate requests per second; 0 for the rate of the measurement
         */
        double run(Duration length, int rate);
    }

    /** One step of the warm-up, with the arguments of {@link Load#run}. */
    interface Step {
        Done run(Duration length, int rate);
    }

    record Done(Usage usage, double rate) {}

    /** @param name what warms up, for the line that is printed at the end */
    public Settling(String name, Duration limit, PrintStream out) {
        this.name = name;
        this.limit = limit;
        this.out = out;
    }

    /** Warms up with a load that this process makes, and returns whether the compilers have finished. */
    public boolean under(Target target, Load load) {
        return run((length, rate) -> {
            try (Meter meter = new Meter(target)) {
                double reached = load.run(length, rate);
                return new Done(meter.read(), reached);
            }
        });
    }

    /** The same with whole turns, in which phases with one client leave CPU time to the compilers. The last may overrun. */
    public boolean inTurns(Supplier<Usage> turn) {
        return run((length, rate) -> new Done(turn.get(), 0));
    }

    boolean run(Step step) {
        double seconds = 0;
        int rate = 0;
        for (Duration left = limit; left.toMillis() > 0; ) {
            // The last step takes the rest, so that none is too short to judge.
            boolean last = left.compareTo(STEP.multipliedBy(2)) < 0;
            Done done = step.run(last ? left : STEP, rate);
            Usage usage = done.usage();
            seconds += usage.seconds();
            left = limit.minusMillis(Math.round(seconds * 1e3));
            boolean warm = usage.isWarm(false);
            if ((warm && usage.seesServers()) || left.compareTo(Duration.ofSeconds(1)) < 0) {
                String advice = warm ? "" : "; raise --settle";
                out.printf(Locale.ROOT, "%s, after %.0f s: %s%s%n", name, seconds, usage.verdict(false), advice);
                return warm;
            }
            rate = rate == 0 && usage.isStarved() ? Math.max(1, (int) (done.rate() / SLOWDOWN)) : 0;
        }
        return false;
    }
}

package io.trivet.simulation.run;

import io.trivet.simulation.cluster.Cluster;
import io.trivet.simulation.cluster.Stores;
import io.trivet.simulation.engine.EventLoop;
import io.trivet.simulation.engine.Trace;
import io.trivet.statemachine.StoreView;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Runs a cluster for some simulated seconds, and checks the results. One thread. */
public final class Simulation implements AutoCloseable {
    /** The time that the cluster gets for its first election. */
    private static final Duration START = Duration.ofMillis(100);

    /**
     * The time after the last fault by which the cluster must serve again. It covers elections, and the timeouts of
     * silent connections.
     */
    private static final Duration RECOVERY = Duration.ofSeconds(8);

    /** The time after the recovery for clients to get their responses, and for leases to expire. */
    private static final Duration QUIET = Duration.ofSeconds(4);

    /** The {@code toString} of a byte array, which differs in each process. */
    private static final Pattern BYTES = Pattern.compile("\\[B@[0-9a-f]+");

    private static final Duration MOMENT = Duration.ofMillis(10);
    private static final int MOMENTS = 100;
    private static final int SLOWER_FOR_MEMBERS = 5;

    /**
     * A scenario, and its share of the steps.
     *
     * @param begin creates the scenario for one run
     */
    public record Part(int weight, Supplier<Scenario> begin) {}

    private final Stores stores = new Stores();
    private final ErrorLog errors = ErrorLog.open();
    private final List<Part> parts;

    private final boolean changesMembers;

    public Simulation(List<Part> parts) {
        this(parts, false);
    }

    /**
     * @param changesMembers whether the nodes have {@code cluster.rejoin}, and the run is slowed down to leave time for
     *     membership changes
     */
    public Simulation(List<Part> parts, boolean changesMembers) {
        this.parts = parts;
        this.changesMembers = changesMembers;
    }

    /** The steps of a seed. */
    public List<Step> steps(long seed) {
        return Step.of(seed, parts.stream().map(Part::weight).toList(), Layout.of(seed));
    }

    /**
     * Runs steps. The same seed and steps have the same result, and write the same trace.
     *
     * @param steps the steps of the seed, or some of them
     * @return every violation
     */
    public List<String> run(long seed, List<Step> steps, Trace trace) {
        EventLoop loop = new EventLoop(seed, (nanos, who, what) -> trace.line(nanos, who, withoutAddresses(what)));
        Layout layout = Layout.of(seed);
        loop.trace("cluster", "has " + layout);
        Run run = new Run(loop, new Cluster(loop, stores, layout.nodes(), layout.distance(), changesMembers));
        try {
            play(run, steps);
        } catch (RuntimeException | Error e) {
            run.complain("it failed with " + e + " at " + Arrays.toString(e.getStackTrace()));
        }
        errors.take().forEach(run::complain);
        return run.violations().stream().map(Simulation::withoutAddresses).toList();
    }

    private static String withoutAddresses(String text) {
        return text.contains("[B@") ? BYTES.matcher(text).replaceAll("bytes") : text;
    }

    /** Shrinks a failing run until it would pass without any one of its steps. */
    public List<Step> shortest(long seed, List<Step> steps) {
        return Shortening.of(steps, some -> !run(seed, some, Trace.NONE).isEmpty());
    }

    private void play(Run run, List<Step> steps) {
        EventLoop loop = run.loop();
        List<Scenario> scenarios =
                parts.stream().map(part -> part.begin().get()).toList();
        int slower = changesMembers ? SLOWER_FOR_MEMBERS : 1;
        loop.runUntil(START.toNanos());
        scenarios.forEach(scenario -> scenario.begin(run));
        for (Step step : steps) {
            loop.runUntil(START.toNanos() + slower * step.at());
            loop.trace("step", String.valueOf(step.number()));
            scenarios.get(step.scenario()).step(run, new Random(step.seed()));
        }
        scenarios.forEach(scenario -> scenario.calm(run));
        run.cluster().repair();
        loop.runUntil(loop.now() + slower * RECOVERY.toNanos());
        scenarios.forEach(scenario -> scenario.recovered(run));
        loop.runUntil(loop.now() + QUIET.toNanos());
        scenarios.forEach(scenario -> scenario.check(run).forEach(run::complain));
        compareStores(run);
    }

    private static void compareStores(Run run) {
        Cluster cluster = run.cluster();
        for (int i = 0; i < MOMENTS && !cluster.isInStep(); i++) { // the last entry may be in flight
            run.loop().runUntil(run.now() + MOMENT.toNanos());
        }
        if (!cluster.isInStep()) {
            run.complain("the nodes have not applied the same entries, long after the last fault");
            return;
        }
        byte[] first = cluster.running(0).store().view(StoreView::digest);
        for (int id = 1; id < cluster.size(); id++) {
            if (!Arrays.equals(first, cluster.running(id).store().view(StoreView::digest))) {
                run.complain("n0 and n" + id + " have applied the same entries, and differ");
                return;
            }
        }
    }

    @Override
    public void close() {
        stores.close();
    }
}

package io.trivet.torture.fault;

import io.trivet.torture.cluster.Links;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Unchecked;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** One occurrence of a fault: what it may use, and what it reports. Used only by the fault's thread. */
public final class Injection {

    /** The exit status after SIGKILL. */
    public static final int KILLED = 137;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final LocalCluster cluster;
    private final FaultPlan.Planned planned;
    private final Casualties casualties;
    private final Alarms alarms;
    private final Clients clients;
    private final CountDownLatch stop;
    private final Consumer<String> violations;
    private final Random random;
    private final List<NodeProcess> taken = new ArrayList<>();
    private final List<NodeProcess> hit = new ArrayList<>();
    private final Map<NodeProcess, Integer> corruptedAtLine = new HashMap<>();
    private final List<String> notes = new ArrayList<>();

    Injection(
            LocalCluster cluster,
            FaultPlan.Planned planned,
            Casualties casualties,
            Alarms alarms,
            Clients clients,
            CountDownLatch stop,
            Consumer<String> violations) {
        this.cluster = cluster;
        this.planned = planned;
        this.casualties = casualties;
        this.alarms = alarms;
        this.clients = clients;
        this.stop = stop;
        this.violations = violations;
        this.random = new Random(planned.seed());
    }

    /** There is nothing to break at this moment. */
    public static final class Skipped extends RuntimeException {

        public Skipped(String reason) {
            super(reason);
        }
    }

    public LocalCluster cluster() {
        return cluster;
    }

    /** The links of the cluster, for faults that request them in {@link Fault#needs}. */
    public Links links() {
        return cluster.links().orElseThrow(() -> new IllegalStateException("the nodes share one network"));
    }

    public Clients clients() {
        return clients;
    }

    public Variant variant() {
        return planned.variant();
    }

    /** The generator for the fault's random choices. */
    public Random random() {
        return random;
    }

    /**
     * Takes the nodes of the target. No other fault breaks their processes until this one ends.
     *
     * @throws Skipped when other faults hold all of them
     */
    public List<NodeProcess> take() {
        List<NodeProcess> nodes = casualties.take(variant().target(), random);
        if (nodes.isEmpty()) {
            throw new Skipped("another fault holds the " + variant().target());
        }
        taken.addAll(nodes);
        hit.addAll(nodes);
        return nodes;
    }

    /**
     * Takes one node as {@link #take} does, whose data may be lost until {@link #restored}.
     *
     * @throws Skipped when more than a minority of the voters would then be without their data
     */
    public NodeProcess takeWithData() {
        NodeProcess node = take().get(0);
        riskData(node);
        return node;
    }

    /** As {@link #takeWithData}, for a node that is already taken. */
    public void riskData(NodeProcess node) {
        if (!casualties.mayLoseData(node)) {
            throw new Skipped("as many nodes are without their data as a majority can do without");
        }
    }

    /** From now until this fault is over, the node may report that its data is corrupt. */
    public void corrupts(NodeProcess node) {
        corruptedAtLine.putIfAbsent(node, node.logLines().size());
    }

    /** How many lines with a text a node has logged since {@link #corrupts}. */
    public long loggedSinceCorruption(NodeProcess node, String text) {
        return node.logLines().stream()
                .skip(corruptedAtLine.getOrDefault(node, Integer.MAX_VALUE))
                .filter(line -> line.contains(text))
                .count();
    }

    /** Releases one of the nodes of {@link #take} for other faults, before this one ends. */
    public void release(NodeProcess node) {
        if (taken.remove(node)) {
            casualties.release(List.of(node));
        }
    }

    /** The node has all the data again that it acknowledged. */
    public void restored(NodeProcess node) {
        casualties.restored(node);
    }

    /** Chooses one node of the target, for a fault that does not break its process. */
    public NodeProcess choose() {
        NodeProcess node = casualties.choose(variant().target(), random).get(0);
        hit.add(node);
        return node;
    }

    /** Waits for the planned time, or until the run ends. */
    public void hold() {
        hold(planned.lasting());
    }

    /** Waits for some time, or until the run ends. */
    public void hold(Duration time) {
        var _ = Unchecked.get(() -> stop.await(time.toMillis(), TimeUnit.MILLISECONDS));
    }

    /**
     * Waits for some time, until the condition holds, or until the run ends.
     *
     * @return whether the condition holds
     */
    public boolean hold(Duration longest, BooleanSupplier enough) {
        long begin = System.nanoTime();
        while (!enough.getAsBoolean()) {
            if (stopping() || System.nanoTime() - begin >= longest.toNanos()) {
                return false;
            }
            hold(POLL_INTERVAL);
        }
        return true;
    }

    /** How long the fault is to last. */
    public Duration lasting() {
        return planned.lasting();
    }

    /** Whether the run is ending, and everything has to be repaired. */
    public boolean stopping() {
        return stop.getCount() == 0;
    }

    /** Restarts a node if it has exited. Its exit status must be one of those that the fault allows. */
    public void restartIfExited(NodeProcess node, int... allowed) {
        OptionalInt status = node.exitStatus();
        if (status.isEmpty()) {
            return;
        }
        if (IntStream.of(allowed).noneMatch(code -> code == status.getAsInt())) {
            violation(node, "ended with exit code " + status.getAsInt());
        }
        node.start();
    }

    /** Reports behaviour of a node that no fault excuses. */
    public void violation(NodeProcess node, String what) {
        violations.accept(node + " " + what + " during " + planned + "; its log ends:\n" + node.logTail());
    }

    /** Adds to the report on this fault. */
    public void note(String text) {
        notes.add(text);
    }

    FaultEvent event(long start, long end) {
        String nodes = hit.stream().map(NodeProcess::id).sorted().collect(Collectors.joining(" "));
        String target = nodes.isEmpty() ? variant().toString() : variant() + ": " + nodes;
        return new FaultEvent(planned.fault().name(), target, start, end, String.join("; ", notes));
    }

    void release() {
        corruptedAtLine.forEach(alarms::excuse);
        casualties.release(taken);
    }
}

package io.trivet.simulation.scenario;

import io.trivet.simulation.cluster.Cluster;
import io.trivet.simulation.cluster.Machine;
import io.trivet.simulation.cluster.SimulatedMembers;
import io.trivet.simulation.run.Run;
import io.trivet.simulation.run.Scenario;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.BiPredicate;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Volumes are lost and return while the cluster grows and shrinks. Faults also strike right after the steps of a rejoin. In the end all members
 * must vote, without help as long as there is a leader.
 */
public final class Volumes implements Scenario {
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration OUTAGE = Duration.ofSeconds(4);
    private static final Duration LONGEST_SLEEP = Duration.ofSeconds(12);
    private static final Duration LEADERLESS_TIMEOUT = Duration.ofSeconds(7);
    private static final String CATCH_UP = "begins the catch-up of ";
    private static final Pattern STEP =
            Pattern.compile("lets n|appends entry \\d+: ChangeMembers|configures|joins as|moves its data|" + CATCH_UP);

    /** The nodes that should not be members. */
    private final BitSet surplus = new BitSet();

    /** Until when each node stays down. */
    private final Map<Integer, Long> downUntil = new HashMap<>();

    /** Pending faults. Each receives the node and the trace line of a step, and returns whether it has fired. */
    private final List<BiPredicate<Integer, String>> traps = new ArrayList<>();

    private Membership newest = Membership.NONE;
    private long ledAt;
    private boolean isCalm;

    @Override
    public void begin(Run run) {
        run.disturb();
        run.loop().listen((nanos, who, what) -> {
            if (!traps.isEmpty() && STEP.matcher(what).lookingAt()) {
                traps.removeIf(trap -> trap.test(Integer.valueOf(who.substring(1)), what));
            }
        });
        tick(run, run.loop().random("volumes"));
    }

    @Override
    public void step(Run run, Random random) {
        int size = run.cluster().size();
        int id = random.nextInt(size);
        switch (random.nextInt(10)) {
            case 0, 1 -> {
                IntStream.range(0, size).forEach(other -> surplus.set(other, other != id && random.nextInt(3) == 0));
            }
            case 2 -> returnVolume(run, id, random);
            case 3 -> sleepThroughRejoin(run, id, random);
            case 4 -> returnBesideLaggard(run, id, random);
            case 5 ->
                run.cluster()
                        .orphan(
                                random.nextBoolean()
                                        ? Objects.requireNonNullElse(
                                                run.cluster().leader(), id)
                                        : id);
            case 6 -> removeDuringCatchUp(run, id, random);
            default -> {
                loseVolume(run, id);
                int[] steps = {random.nextInt(8)};
                trap(run, random, (node, line) -> steps[0]-- == 0, node -> strike(run, id, node, random));
            }
        }
    }

    /** Injects a fault within a few messages after a matching step. */
    private void trap(Run run, Random random, BiPredicate<Integer, String> isDue, IntConsumer strike) {
        traps.add((node, line) -> {
            boolean strikes = isDue.test(node, line);
            if (strikes) {
                run.loop().after(random.nextInt(1 << (18 + random.nextInt(11))), () -> {
                    if (!isCalm) {
                        strike.accept(node);
                    }
                });
            }
            return strikes;
        });
    }

    private void strike(Run run, int newcomer, int actor, Random random) {
        Cluster cluster = run.cluster();
        int any = random.nextInt(cluster.size());
        switch (random.nextInt(6)) {
            case 0 -> loseVolume(run, newcomer);
            case 1 -> returnVolume(run, newcomer, random);
            case 2 -> cluster.crash(actor);
            case 3 -> stop(run, Objects.requireNonNullElse(cluster.leader(), any), OUTAGE);
            case 4 -> cluster.campaign(any);
            default -> {
                cluster.misdirect(newcomer, any);
                cluster.misdirect(any, newcomer);
                run.loop().after(OUTAGE.toNanos() / 2, cluster::reconnect);
            }
        }
    }

    /** A voter, or the leader, misses that it is removed and that others are replaced. When it wakes, only a newcomer runs. */
    private void sleepThroughRejoin(Run run, int sleeper, Random random) {
        Cluster cluster = run.cluster();
        int kept = (sleeper + 1) % cluster.size();
        cluster.pause(sleeper, LONGEST_SLEEP);
        surplus.set(0, cluster.size());
        surplus.clear(kept);
        run.loop().after(LONGEST_SLEEP.toNanos() / 2, surplus::clear);
        trap(run, random, (node, line) -> line.startsWith("joins as"), newcomer -> {
            stop(run, kept, OUTAGE);
            cluster.resume(sleeper);
        });
    }

    /** The old volume returns when the newcomer has the vote. The others restart, so their stores are behind their logs. */
    private void returnBesideLaggard(Run run, int id, Random random) {
        Cluster cluster = run.cluster();
        loseVolume(run, id);
        int[] changes = {0};
        trap(run, random, (node, line) -> line.startsWith("configures") && ++changes[0] == 2, leader -> {
            IntStream.range(0, cluster.size()).forEach(cluster::crash);
            stop(run, leader, OUTAGE);
            returnVolume(run, id, random);
        });
    }

    /** A newcomer is removed just when it is about to get its vote. */
    private void removeDuringCatchUp(Run run, int id, Random random) {
        loseVolume(run, id);
        trap(
                run,
                random,
                (node, line) -> line.equals(CATCH_UP + "n" + id),
                leader -> Scaler.remove(run.cluster(), leader, id));
    }

    private void stop(Run run, int id, Duration time) {
        run.cluster().crash(id);
        downUntil.put(id, run.now() + time.toNanos());
    }

    private static void loseVolume(Run run, int id) {
        run.cluster().crash(id);
        run.cluster().machine(id).loseVolume();
    }

    private static void returnVolume(Run run, int id, Random random) {
        List<String> lost = run.cluster().machine(id).lostVolumes();
        if (!lost.isEmpty()) {
            run.cluster().crash(id);
            run.cluster().machine(id).returnVolume(lost.get(random.nextInt(lost.size())));
        }
    }

    /** Starts the nodes that are down, and scales. */
    private void tick(Run run, Random random) {
        Cluster cluster = run.cluster();
        for (int id = 0; id < cluster.size(); id++) {
            SimulatedMembers members = cluster.machine(id).members();
            if (members != null && members.current().index() > newest.index()) {
                newest = members.current();
            }
            if (run.now() >= downUntil.getOrDefault(id, 0L)) {
                cluster.start(id);
            }
        }
        String orphan = cluster.orphanedInstance();
        if (orphan != null && newest.removed().contains(orphan) && random.nextInt(20) == 0) {
            cluster.killOrphan(); // it has learned of its removal
        }
        Integer leader = cluster.leader();
        if (leader != null) {
            ledAt = run.now();
            int id = random.nextInt(cluster.size());
            Scaler.step(cluster, leader, id, !surplus.get(id));
            if (id != leader && random.nextInt(3) == 0) {
                restartIfRemoved(run, id, random);
            }
        } else if (run.now() - ledAt > LEADERLESS_TIMEOUT.toNanos()) {
            ledAt = run.now();
            findVolumes(run);
        }
        run.loop().after(TICK.toNanos(), () -> tick(run, random));
    }

    /** Restarts a removed node, as a real one exits. Its volume may be deleted. */
    private void restartIfRemoved(Run run, int id, Random random) {
        if (newest.removed().contains(run.cluster().machine(id).identity().instance())) {
            run.cluster().crash(id);
            if (isCalm || random.nextInt(4) == 0) {
                loseVolume(run, id);
            }
        }
    }

    /** Returns the members' lost volumes: without a quorum, nothing happens until they are back. */
    private void findVolumes(Run run) {
        run.cluster().killOrphan();
        for (int id = 0; id < run.cluster().size(); id++) {
            Machine machine = run.cluster().machine(id);
            Member listed = newest.member(machine.config().nodeId());
            List<String> lost = machine.lostVolumes();
            String instance = listed == null ? "instance " + id : listed.instance();
            if (lost.contains(instance)) {
                run.cluster().crash(id);
                machine.returnVolume(instance);
            }
        }
    }

    @Override
    public void calm(Run run) {
        isCalm = true;
        surplus.clear();
        downUntil.clear();
        IntStream.range(0, run.cluster().size()).forEach(run.cluster()::resume);
    }

    @Override
    public List<String> check(Run run) {
        Integer leader = run.cluster().leader();
        return leader != null && run.cluster().voters(leader) == run.cluster().size()
                ? List.of()
                : List.of("not all members vote, long after the last fault: " + newest);
    }
}

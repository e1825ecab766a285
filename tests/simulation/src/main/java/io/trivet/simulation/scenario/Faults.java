package io.trivet.simulation.scenario;

import io.trivet.simulation.cluster.Cluster;
import io.trivet.simulation.raft.RaftFiles;
import io.trivet.simulation.run.Run;
import io.trivet.simulation.run.Scenario;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Injects faults into the nodes and the network between them. */
public final class Faults implements Scenario {
    private static final int MAX_MILLIS = 2_000;
    private static final List<RaftFiles.Fault> FAULTS = List.of(RaftFiles.Fault.values());
    private static final Duration BEHIND = Duration.ofMillis(200);
    private static final int MAX_LOST_PERCENT = 30;
    private static final int MAX_SKEW_HOURS = 100;
    private static final int RUNS_PER_QUIET_ONE = 4;

    private boolean isQuiet;
    private boolean sparesFiles;

    /** Creates faults that leave files alone, for runs in which a quorum may have no second copy of a file. */
    static Faults sparingFiles() {
        Faults faults = new Faults();
        faults.sparesFiles = true;
        return faults;
    }

    @Override
    public void begin(Run run) {
        isQuiet = run.loop().random().nextInt(RUNS_PER_QUIET_ONE) == 0;
    }

    @Override
    public void step(Run run, Random random) {
        if (isQuiet) {
            return;
        }
        run.disturb();
        Cluster cluster = run.cluster();
        Integer leader = cluster.leader();
        int id = leader != null && random.nextBoolean() ? leader : random.nextInt(cluster.size());
        int other = (id + 1 + random.nextInt(cluster.size() - 1)) % cluster.size();
        boolean isDeaf = random.nextBoolean();
        Duration time = Duration.ofMillis(random.nextInt(MAX_MILLIS));
        switch (random.nextInt(sparesFiles ? 13 : 15)) {
            case 0, 1 -> {
                cluster.crash(id);
                run.loop().after(time.toNanos(), () -> cluster.start(id));
            }
            case 2, 3 -> cluster.pause(id, time);
            case 4 -> cluster.campaign(id);
            case 5 -> cut(run, time, () -> cluster.isolate(id, true, true));
            case 6 -> cut(run, time, () -> cluster.isolate(id, isDeaf, !isDeaf));
            case 7 -> cut(run, time, () -> cluster.cut(id, other));
            case 8 -> cut(run, time, () -> cluster.lose(random.nextInt(MAX_LOST_PERCENT)));
            case 9 -> cluster.shiftClock(id, Duration.ofHours(random.nextInt(2 * MAX_SKEW_HOURS) - MAX_SKEW_HOURS));
            case 10 -> cluster.snapshot(id);
            case 11 ->
                cut(run, time, () -> {
                    cluster.misdirect(id, other);
                    cluster.misdirect(other, id);
                });
            case 12 -> cut(run, time.multipliedBy(3), () -> cluster.block(id, isDeaf));
            case 13 -> restartWithFault(run, id, FAULTS.get(random.nextInt(FAULTS.size())), time);
            default -> {
                if (random.nextBoolean()) {
                    loseQuorum(run, random, id, other, time);
                } else {
                    startWithoutDisk(run, id, time);
                }
            }
        }
    }

    private static void restartWithFault(Run run, int id, RaftFiles.Fault fault, Duration time) {
        run.cluster().crash(id);
        run.cluster().machine(id).injectFault(fault);
        run.loop().after(time.toNanos() / 4, () -> run.cluster().start(id));
    }

    /**
     * Of three nodes, only two have the last entries. Both crash, and the one that returns first has lost entries. The third
     * may inherit the other's address.
     */
    private static void loseQuorum(Run run, Random random, int id, int other, Duration time) {
        Cluster cluster = run.cluster();
        RaftFiles.Fault loss = random.nextBoolean() ? RaftFiles.Fault.LOST_ALL : RaftFiles.Fault.TRUNCATED_LOG;
        int third = IntStream.range(0, cluster.size())
                .filter(node -> node != id && node != other)
                .findFirst()
                .orElseThrow();
        boolean isInherited = random.nextBoolean();
        cut(run, BEHIND, () -> cluster.cut(id, third));
        run.loop().after(BEHIND.toNanos(), () -> {
            cluster.crash(id);
            if (isInherited) {
                cut(run, time, () -> cluster.misdirect(id, third));
            }
            restartWithFault(run, other, loss, Duration.ZERO);
            run.loop().after(2 * time.toNanos(), () -> cluster.start(id));
        });
    }

    private static void startWithoutDisk(Run run, int id, Duration time) {
        Cluster cluster = run.cluster();
        cluster.crash(id);
        cluster.machine(id).unmount();
        cluster.start(id);
        run.loop().after(time.toNanos(), () -> {
            cluster.machine(id).mount();
            cluster.start(id);
        });
    }

    private static void cut(Run run, Duration time, Runnable fault) {
        fault.run();
        run.loop().after(time.toNanos(), run.cluster()::reconnect);
    }
}

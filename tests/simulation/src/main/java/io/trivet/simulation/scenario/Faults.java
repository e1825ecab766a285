package io.trivet.simulation.scenario;

import io.trivet.simulation.cluster.Cluster;
import io.trivet.simulation.run.Run;
import io.trivet.simulation.run.Scenario;
import java.time.Duration;
import java.util.Random;

/** What happens to nodes and to the network between them. */
public final class Faults implements Scenario {
    private static final int LONGEST_MILLIS = 2_000;
    private static final int MOST_LOST_PERCENT = 30;
    private static final int MOST_HOURS = 100;
    private static final int RUNS_TO_A_QUIET_ONE = 4;

    private boolean isQuiet;

    @Override
    public void begin(Run run) {
        isQuiet = run.loop().random().nextInt(RUNS_TO_A_QUIET_ONE) == 0;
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
        Duration time = Duration.ofMillis(random.nextInt(LONGEST_MILLIS));
        switch (random.nextInt(11)) {
            case 0, 1 -> {
                cluster.crash(id);
                run.loop().after(time.toNanos(), () -> cluster.start(id));
            }
            case 2, 3 -> cluster.pause(id, time);
            case 4 -> cluster.campaign(id);
            case 5 -> cut(run, time, () -> cluster.isolate(id, true, true));
            case 6 -> cut(run, time, () -> cluster.isolate(id, isDeaf, !isDeaf));
            case 7 -> cut(run, time, () -> cluster.cut(id, other));
            case 8 -> cut(run, time, () -> cluster.lose(random.nextInt(MOST_LOST_PERCENT)));
            case 9 -> cluster.shiftClock(id, Duration.ofHours(random.nextInt(2 * MOST_HOURS) - MOST_HOURS));
            default -> cluster.snapshot(id);
        }
    }

    private static void cut(Run run, Duration time, Runnable fault) {
        fault.run();
        run.loop().after(time.toNanos(), run.cluster()::reconnect);
    }
}

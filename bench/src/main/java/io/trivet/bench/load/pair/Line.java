package io.trivet.bench.load.pair;

import io.trivet.bench.load.generator.Schedule;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/**
 * One line of the result: a workload, and how it is sent.
 *
 * @param clients how many requests may be in flight
 * @param percent of the usual number of operations and keys
 */
record Line(Workload workload, Api api, int clients, int percent) {
    private static final int TURNS_PER_WARM_UP_TURN = 5;

    /** Writes overlap at this rate. At full speed, the wait for a CPU would hide the delay of their events. */
    private static final int WATCHED_SETS_PER_SECOND = 500;

    enum Api {
        HTTP,
        GRPC;

        /** Returns its name on a command line. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The figures that are judged. */
    Set<Figure> figures() {
        return workload.isWatched() ? EnumSet.range(Figure.CPU_MICROS, Figure.EVENT_LAG_MILLIS) : Figure.PER_OPERATION;
    }

    Schedule schedule() {
        return Schedule.of(workload.isWatched() && clients > 1 ? WATCHED_SETS_PER_SECOND : 0, clients);
    }

    int operationsPerTurn() {
        return clients == 1 ? 1 : clients * workload.operationsPerClient();
    }

    /** How many turns of each cluster are measured. */
    int turns() {
        return Math.max(1, scaled(workload.operations(clients)) / operationsPerTurn());
    }

    /** How many operations of each cluster are measured. */
    int operations() {
        return turns() * operationsPerTurn();
    }

    int warmUpTurns() {
        return Math.max(1, turns() / TURNS_PER_WARM_UP_TURN);
    }

    int scaled(int usual) {
        return usual * percent / 100;
    }

    @Override
    public String toString() {
        return workload + ", " + api + ", " + clients + (clients == 1 ? " client" : " clients");
    }
}

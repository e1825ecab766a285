package io.trivet.bench.load.pair;

import io.trivet.bench.load.generator.Schedule;
import java.time.Duration;
import java.util.random.RandomGenerator;

/** When the calls of a line are sent, and how they are divided into turns. */
sealed interface Traffic {
    /** A line's warm-up is this many times shorter than its measurement. */
    int WARM_UP_DIVISOR = 5;

    /** No line has more calls in flight. */
    int MAX_CLIENTS = 1_024;

    /** The turns that each cluster gets. */
    record Turns(int count, int operationsEach) {
        int operations() {
            return count * operationsEach;
        }
    }

    /** How many calls may be in flight. */
    int clients();

    /** Returns the schedule of one turn. */
    Schedule schedule(Workload workload, RandomGenerator random);

    /** @param percent of the usual number of operations */
    Turns measured(Workload workload, int percent);

    Turns warmUp(Turns measured);

    /**
     * Clients that each send a call when their last has returned.
     *
     * @param repeat lengthens the turns of several clients, so that they reach a steady state
     */
    record ClosedLoop(int clients, int repeat) implements Traffic {
        /** Writes overlap at this rate. At full speed, the wait for a CPU would hide the delay of their events. */
        private static final int WATCHED_SETS_PER_SECOND = 500;

        @Override
        public Schedule schedule(Workload workload, RandomGenerator random) {
            return Schedule.of(workload.isWatched() && clients > 1 ? WATCHED_SETS_PER_SECOND : 0, clients);
        }

        @Override
        public Turns measured(Workload workload, int percent) {
            int each = clients == 1 ? 1 : clients * workload.operationsPerClient();
            return new Turns(
                    Math.max(1, workload.operations(clients) * percent / 100 / each), clients == 1 ? 1 : each * repeat);
        }

        @Override
        public Turns warmUp(Turns measured) {
            return new Turns(Math.max(1, measured.count() / WARM_UP_DIVISOR), measured.operationsEach());
        }

        @Override
        public String toString() {
            return clients + (clients == 1 ? " client" : " clients");
        }
    }

    /**
     * Calls that arrive at random times, whether or not earlier ones have returned.
     *
     * @param turn the mean length of a turn; it begins with nothing in flight, so it must span many calls' latencies
     */
    record OpenLoop(int perSecond, Duration turn, int turns) implements Traffic {
        private static final int MIN_CLIENTS = 32;

        /** Enough for the calls of a second. In a longer stall, calls wait in the generator, and that time counts. */
        @Override
        public int clients() {
            return Math.clamp(perSecond, MIN_CLIENTS, MAX_CLIENTS);
        }

        @Override
        public Schedule schedule(Workload workload, RandomGenerator random) {
            return Schedule.random(perSecond, random);
        }

        @Override
        public Turns measured(Workload workload, int percent) {
            return new Turns(turns, Math.toIntExact(Math.ceilDiv(perSecond * turn.toMillis(), 1_000)));
        }

        @Override
        public Turns warmUp(Turns measured) {
            return new Turns(1, Math.ceilDiv(measured.operations(), WARM_UP_DIVISOR));
        }

        @Override
        public String toString() {
            return perSecond + " a second";
        }
    }
}

package io.trivet.bench.load.pair;

import java.util.Locale;

/**
 * One line of the result: a workload, and how it is sent.
 *
 * @param percent of the usual number of operations and keys
 */
record Line(Workload workload, Api api, Role to, Traffic traffic, int percent) {

    enum Api {
        HTTP,
        GRPC;

        /** Returns its name on a command line. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The members that get the calls. */
    enum Role {
        ALL,
        LEADER,
        FOLLOWER;

        /** Returns a client's member, counted from the leader. */
        int member(int client) {
            return switch (this) {
                case ALL -> client;
                case LEADER -> 0;
                case FOLLOWER -> 1;
            };
        }

        /** Returns its name on a command line. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    Traffic.Turns measured() {
        return traffic.measured(workload, percent);
    }

    Traffic.Turns warmUp() {
        return traffic.warmUp(measured());
    }

    /** How many operations of each cluster are measured. */
    int operations() {
        return measured().operations();
    }

    @Override
    public String toString() {
        return workload + ", " + api + ", " + (to == Role.ALL ? "" : to + ", ") + traffic;
    }
}

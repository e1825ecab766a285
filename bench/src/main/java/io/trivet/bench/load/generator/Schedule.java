package io.trivet.bench.load.generator;

import java.util.random.RandomGenerator;

/**
 * Decides when a client makes its calls. Latency is measured from that time, not from when the call could be sent. So a
 * system that stalls is charged for all the calls that it delayed, and not only for the one in flight ("coordinated
 * omission").
 */
public interface Schedule {

    /**
     * The time at which a client's next call is due.
     *
     * @param client its number, from 0
     * @param call how many calls it has made in this run
     * @param now nanoseconds since the run began, as is the result
     */
    long due(int client, long call, long now);

    /** Makes each call when the previous one has completed, so each client has one call in flight. */
    static Schedule closedLoop() {
        return (client, call, now) -> now;
    }

    /**
     * Makes a fixed number of calls per second, evenly spread over time and clients, however long the responses take.
     */
    static Schedule fixedRate(double callsPerSecond, int clients) {
        double interval = 1e9 / callsPerSecond;
        return (client, call, now) -> (long) ((call * clients + client) * interval);
    }

    /**
     * Makes calls at random times, as many independent users do: a Poisson process. It serves one run. A client that is
     * free takes the next time, so calls are sent on time unless a response takes as long as one arrival for each
     * client.
     */
    static Schedule random(double callsPerSecond, RandomGenerator random) {
        double[] last = {0};
        return (client, call, now) -> (long) (last[0] += random.nextExponential() * 1e9 / callsPerSecond);
    }

    /** Returns a fixed rate, or the closed loop if the rate is 0. */
    static Schedule of(int callsPerSecond, int clients) {
        return callsPerSecond == 0 ? closedLoop() : fixedRate(callsPerSecond, clients);
    }
}

package io.trivet.bench.load.pair;

import io.trivet.bench.load.generator.Keyspace;
import io.trivet.bench.load.generator.Kind;
import io.trivet.bench.load.generator.Mix;
import io.trivet.bench.load.generator.Work;
import java.util.Locale;

/** The operations that are measured, in this order. Large values come last, as they leave background work behind. */
enum Workload {
    SET(150, 1_600),
    GET(300, 3_200),
    GET_BESIDE_SET(200, 1_600),
    TXN(120, 960),
    UPDATE(120, 960),
    RENEWAL(150, 1_600),
    LIST(150, 640),
    EVENT_LEADER(120, 640),
    EVENT_FOLLOWER(120, 640),
    GET_6K(300, 1_920),
    SET_6K(120, 768),
    CREATE_6K(90, 320);

    private static final int KEYS = 1_000;
    private static final int SMALL_BYTES = 256;
    private static final int LARGE_BYTES = 6_000;
    private static final int CREATED_AT_ONCE = 10;

    private final int loneOperations;
    private final int concurrentOperations;

    Workload(int loneOperations, int concurrentOperations) {
        this.loneOperations = loneOperations;
        this.concurrentOperations = concurrentOperations;
    }

    /**
     * Returns the number of operations, about a second's work. It is a count and not a duration, so that all stores and
     * JIT compilers reach the same state in each round.
     */
    int operations(int clients) {
        return clients == 1 ? loneOperations : concurrentOperations;
    }

    /** Returns how many operations each of many clients sends in a turn. Short turns cancel noise best. */
    int operationsPerClient() {
        return isWatched() || this == CREATE_6K ? 1 : 2;
    }

    boolean writes() {
        return this != GET && this != LIST && this != GET_6K;
    }

    /** Whether the latency of these calls counts. */
    boolean times(Kind kind) {
        return this != GET_BESIDE_SET || kind == Kind.GET;
    }

    boolean isWatched() {
        return this == EVENT_LEADER || this == EVENT_FOLLOWER;
    }

    /** Whether its keys are written before it runs. */
    boolean needsRecords() {
        return this != CREATE_6K;
    }

    /** Lines of a workload share their keys, unless they create them. */
    Keyspace keyspace(Line line) {
        int keys = Math.max(Work.PAGE, KEYS * line.percent() / 100);
        return switch (this) {
            case SET, GET, GET_BESIDE_SET, TXN, RENEWAL, LIST, EVENT_LEADER, EVENT_FOLLOWER ->
                new Keyspace(keys, SMALL_BYTES);
            // An update that overtook another of its key would conflict, and not be timed.
            case UPDATE -> new Keyspace("updated-", 2 * Traffic.MAX_CLIENTS, SMALL_BYTES);
            case GET_6K, SET_6K -> new Keyspace("large-", keys, LARGE_BYTES);
            case CREATE_6K ->
                new Keyspace(
                        line.toString().replaceAll("\\W+", "-") + "-",
                        (line.warmUp().operations() + line.operations()) * CREATED_AT_ONCE,
                        LARGE_BYTES);
        };
    }

    Work work(int keys, long seed) {
        return switch (this) {
            case SET, SET_6K, EVENT_LEADER, EVENT_FOLLOWER -> Work.random(Mix.SET, keys, seed);
            case GET, GET_6K -> Work.random(Mix.GET, keys, seed);
            case GET_BESIDE_SET -> GET.work(keys, seed).alternatingWith(SET.work(keys, seed + 1));
            case TXN -> Work.random(Mix.TXN, keys, seed);
            case UPDATE -> Work.inOrder(Kind.CAS, 0, keys);
            case RENEWAL -> Leases.renewals();
            case LIST -> Work.random(Mix.LIST, keys, seed);
            case CREATE_6K -> Work.fill(keys, CREATED_AT_ONCE);
        };
    }

    /** Returns its name on a command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}

package io.trivet.torture;

import io.trivet.torture.Step.Kind;
import io.trivet.torture.workload.Values;
import java.time.Duration;
import java.util.Iterator;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;

/** The endless sequence of steps of one client. It depends only on what is drawn. */
final class Steps implements Iterator<Step> {

    private static final int HOT_KEYS = 5;
    private static final int COLD_KEYS = 1_000;
    private static final int SHORTEST_MILLIS = 300;
    private static final int LONGEST_MILLIS = 3_000;

    /** Kinds by the end of their share of 100. */
    private static final NavigableMap<Integer, Kind> SHARES = shares();

    private final int client;
    private final int nodes;
    private final Random random;
    private long taken;

    /** @param nodes how many nodes there are */
    Steps(int client, int nodes, Random random) {
        this.client = client;
        this.nodes = nodes;
        this.random = random;
    }

    private static NavigableMap<Integer, Kind> shares() {
        NavigableMap<Integer, Kind> shares = new TreeMap<>();
        int end = 0;
        shares.put(end += 26, Kind.PUT);
        shares.put(end += 4, Kind.CREATE);
        shares.put(end += 16, Kind.COMPARE_AND_SET);
        shares.put(end += 5, Kind.DELETE);
        shares.put(end += 3, Kind.COMPARE_AND_DELETE);
        shares.put(end += 22, Kind.GET);
        shares.put(end += 4, Kind.HEAD);
        shares.put(end += 6, Kind.GET_AT_LEAST);
        shares.put(end += 4, Kind.GET_PAST);
        shares.put(end += 5, Kind.SET_MESSAGE);
        shares.put(end + 5, Kind.GET_MESSAGE);
        return shares;
    }

    @Override
    public boolean hasNext() {
        return true;
    }

    @Override
    public Step next() {
        Kind kind = SHARES.higherEntry(random.nextInt(SHARES.lastKey())).getValue();
        String key = random.nextBoolean() ? "hot/" + random.nextInt(HOT_KEYS) : "cold/" + random.nextInt(COLD_KEYS);
        int node = random.nextInt(nodes);
        Duration timeout = Duration.ofMillis(random.nextInt(SHORTEST_MILLIS, LONGEST_MILLIS + 1));
        taken++;
        return new Step(kind, key, node, Values.of(String.valueOf(client), taken), timeout);
    }
}

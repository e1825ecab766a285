package io.trivet.torture;

import io.trivet.torture.Step.Kind;
import io.trivet.torture.workload.Values;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** The endless sequence of steps of one client. It depends only on the random generator. */
final class Steps implements Iterator<Step> {

    private static final int HOT_KEYS = 5;
    private static final int COLD_KEYS = 1_000;
    private static final int SHORTEST_MILLIS = 300;
    private static final int LONGEST_MILLIS = 3_000;

    /** Contains each kind as many times as its share. */
    private static final List<Kind> KINDS = Stream.of(Kind.values())
            .flatMap(kind -> Collections.nCopies(kind.share, kind).stream())
            .toList();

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

    @Override
    public boolean hasNext() {
        return true;
    }

    @Override
    public Step next() {
        Kind kind = KINDS.get(random.nextInt(KINDS.size()));
        String key = random.nextBoolean() ? "hot/" + random.nextInt(HOT_KEYS) : "cold/" + random.nextInt(COLD_KEYS);
        int node = random.nextInt(nodes);
        Duration timeout = Duration.ofMillis(random.nextInt(SHORTEST_MILLIS, LONGEST_MILLIS + 1));
        taken++;
        return new Step(kind, key, node, Values.of(String.valueOf(client), taken), timeout);
    }
}

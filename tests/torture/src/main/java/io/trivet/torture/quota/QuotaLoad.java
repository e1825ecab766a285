package io.trivet.torture.quota;

import io.trivet.testing.Poll;
import io.trivet.torture.client.KvClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The clients of the records under quotas, and what they observe. Nothing is written before the quotas are set, so the clients are idle
 * until the cluster has the level for that. Safe for use by many threads.
 */
public final class QuotaLoad {
    /** The prefix of all these records, and of the outer quota. */
    public static final String PREFIX = "limited/";

    static final List<String> KEYS = Stream.of("a", "b", "c", "inner/a", "inner/b", "inner/c", "inner/d")
            .map(PREFIX::concat)
            .toList();

    private static final Duration PAUSE = Duration.ofMillis(50);

    private final List<KvClient> nodes;
    private final boolean needsTokens;
    private final Queue<Observation> observations = new ConcurrentLinkedQueue<>();
    private volatile boolean hasQuotas;

    /** @param nodes clients that may do everything */
    public QuotaLoad(List<KvClient> nodes, boolean needsTokens) {
        this.nodes = nodes;
        this.needsTokens = needsTokens;
    }

    /** Sets the quotas, and then reads until it is stopped. One thread runs it. */
    public void read(Random random, BooleanSupplier stopped) {
        QuotaReader reader = new QuotaReader(() -> anyNode(random), random, observations::add);
        while (!stopped.getAsBoolean()) {
            if (hasQuotas) {
                reader.step();
            } else {
                hasQuotas = Quota.ALL.stream().allMatch(quota -> set(quota, anyNode(random)));
            }
            Poll.pause(PAUSE);
        }
    }

    private static boolean set(Quota quota, KvClient node) {
        Object limits = Map.of("max_bytes", quota.maxBytes(), "max_keys", quota.maxKeys());
        return node.putJson("/v1/quotas?prefix=" + quota.prefix(), limits).ok();
    }

    /** Writes until it is stopped. Each thread that runs it needs its own name. */
    public void write(String name, Random random, BooleanSupplier stopped) {
        QuotaWriter writer = new QuotaWriter(name, needsTokens, random, observations::add);
        while (!stopped.getAsBoolean()) {
            if (hasQuotas) {
                writer.step(anyNode(random));
            }
            Poll.pause(PAUSE);
        }
    }

    private KvClient anyNode(Random random) {
        return nodes.get(random.nextInt(nodes.size()));
    }

    /** How much there is to check so far, by what is counted. */
    public Map<String, Long> counts() {
        return new QuotaCheck(List.copyOf(observations)).counts();
    }

    /** Describes every violation. The clients must have stopped. */
    public List<String> check() {
        return new QuotaCheck(List.copyOf(observations)).violations();
    }
}

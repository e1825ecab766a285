package io.trivet.torture.workload;

import io.trivet.torture.client.Endpoint;
import io.trivet.torture.client.ReadOptions;
import io.trivet.torture.client.Reply;
import io.trivet.torture.client.WriteOptions;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * A certain amount of data: keys with values of one length that do not compress. The values are derived from key and
 * version, so a check needs no record of what was written.
 *
 * @param name the keys' prefix
 * @param keys how many keys, numbered from 0
 * @param valueBytes the length of each value
 */
public record DataSet(String name, int keys, int valueBytes) {

    private static final byte[] LETTERS =
            "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_".getBytes(StandardCharsets.US_ASCII);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** The key with this number. */
    public String key(int number) {
        return name + "/" + number;
    }

    /** The value for a version of a key. */
    public String value(int number, int version) {
        SplittableRandom random = new SplittableRandom(number * 1_000_003L + version);
        byte[] value = new byte[valueBytes];
        random.nextBytes(value);
        for (int i = 0; i < valueBytes; i++) {
            value[i] = LETTERS[value[i] & (LETTERS.length - 1)];
        }
        return new String(value, StandardCharsets.US_ASCII);
    }

    /** The total size of the values of one version. */
    public long bytes() {
        return (long) keys * valueBytes;
    }

    /**
     * Puts a version of every key, spread over the nodes.
     *
     * @param inFlight how many puts may be in flight
     * @return how long it took
     * @throws IllegalStateException when a put is not acknowledged
     */
    public Duration put(List<? extends Endpoint> nodes, int version, int inFlight) {
        Queue<String> refused = new ConcurrentLinkedQueue<>();
        Duration took = Burst.run(
                keys,
                inFlight,
                i -> nodes.get(i % nodes.size())
                        .client()
                        .putAsync(key(i), value(i, version), WriteOptions.PLAIN.within(TIMEOUT))
                        .whenComplete((reply, failure) -> {
                            if (reply == null || !reply.ok()) {
                                refused.add("the put of " + key(i) + " was answered " + reply);
                            }
                        }));
        if (!refused.isEmpty()) {
            throw new IllegalStateException(refused.size() + " puts failed, first: " + refused.peek());
        }
        return took;
    }

    /**
     * Reads every key from one node's own store, once that store has reached a revision.
     *
     * @return a sentence for each key that does not have the version
     */
    public List<String> differences(Endpoint node, int version, long minRevision, int inFlight) {
        Queue<String> wrong = new ConcurrentLinkedQueue<>();
        ReadOptions local = ReadOptions.staleAtLeast(minRevision);
        Burst.run(
                keys,
                inFlight,
                i -> node.client().getAsync(key(i), local).whenComplete((reply, failure) -> {
                    if (!(reply instanceof Reply.Response response)
                            || response.status() != 200
                            || !response.text().equals(value(i, version))) {
                        wrong.add(key(i) + " in the store of " + node + " is not as it was put: " + reply);
                    }
                }));
        return List.copyOf(wrong);
    }
}

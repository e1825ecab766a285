package io.trivet.torture.fault.client;

import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.ReadOptions;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.fault.FaultRunner;
import java.time.Duration;

/** A well-behaved client, which shares its node with others. */
final class Neighbour {

    static final String KEY = FaultRunner.KEYS + "value";

    /** The value is long enough for the node to account for its memory, as an upload and as a response. */
    private static final String VALUE = "x".repeat(200_000);

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final KvClient client;

    Neighbour(KvClient client) {
        this.client = client;
    }

    /** Whether a write and a read succeed now. */
    boolean isServed() {
        return client.put(KEY, VALUE, WriteOptions.PLAIN.within(TIMEOUT)).ok()
                && client.get(KEY, ReadOptions.LINEARIZABLE.within(TIMEOUT)).ok();
    }
}

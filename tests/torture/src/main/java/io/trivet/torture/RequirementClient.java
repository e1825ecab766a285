package io.trivet.torture;

import io.trivet.testing.Poll;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.Reply;
import io.trivet.torture.history.History;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/**
 * Clears and stores the cluster's requirement of tokens. All nodes have a root token, so no other client may notice, and the replicas must
 * stay equal. One thread runs it; any may read its count.
 */
final class RequirementClient {
    private static final int LONGEST_PAUSE_MILLIS = 1_000;

    private final List<KvClient> nodes;
    private final History history;
    private final Random random;
    private final LongAdder changes = new LongAdder();

    /** @param nodes clients with the root token */
    RequirementClient(List<KvClient> nodes, History history, Random random) {
        this.nodes = nodes;
        this.history = history;
        this.random = random;
    }

    /** The number of acknowledged changes. */
    long changes() {
        return changes.sum();
    }

    void run(BooleanSupplier stopped) {
        while (!stopped.getAsBoolean()) {
            String method = random.nextBoolean() ? "PUT" : "DELETE";
            Reply reply = nodes.get(random.nextInt(nodes.size())).call(method, "/v1/auth/requirement");
            if (reply.ok()) {
                changes.increment();
            } else if (reply.status() == 401 || reply.status() == 403) { // the last release responds with 404
                history.complain("the root token was refused", method + " of the requirement: " + reply);
            }
            Poll.pause(Duration.ofMillis(random.nextInt(LONGEST_PAUSE_MILLIS)));
        }
    }
}

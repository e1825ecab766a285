package io.trivet.bench.crowd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.bench.crowd.Outcome.Clients;
import io.trivet.torture.cluster.ClusterSpec;
import java.time.Duration;
import java.util.List;

/** Runs clients against one node of the selected {@link Subject}, with default settings. {@code -Dtrivet.tls=true} turns TLS on. */
final class SingleNode {

    private SingleNode() {}

    static void assertServes(Clients clients) {
        assertServes(Duration.ZERO, clients);
    }

    /** Fails if the node refuses or fails any request, or exits. */
    static void assertServes(Duration syncDelay, Clients clients) {
        Subject subject = Subject.selected();
        ClusterSpec spec = ClusterSpec.asShipped("overload", 1);
        try (Deployment node = subject.start(Boolean.getBoolean("trivet.tls") ? spec.withTls() : spec, syncDelay)) {
            Outcome outcome = Outcome.of(node.servers().get(0), clients);
            String result = subject + ": " + outcome;
            System.out.println("  " + result);
            assertEquals(List.of(), node.exits(), result);
            if (!outcome.isServed()) {
                throw new AssertionError(result, outcome.failure().orElse(null));
            }
        }
    }
}

package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;

/** {@link Node#close} in each phase. Each start proves that the last node has released its ports and its directory. */
class NodeTest extends ChangingCluster {
    @Test
    void when_itWaitsForMembers_then_itSaysSo_andCanBeClosedTwice() throws Exception {
        for (int i = 0; i < 2; i++) {
            Node node = cluster.start(config("n1", "n1", "n2"));
            cluster.await("the reason", () -> node.readiness().reason().contains("n2"));
            node.close();
            node.close();
            assertThrows(CancellationException.class, node::awaitStart);
            assertEquals(Optional.empty(), node.failure());
        }
    }

    @Test
    void when_itIsClosedAtAnyTime_then_itKeepsItsData() throws Exception {
        startAll("n1");
        assertEquals(201, put("n1", "key", "kept").status());
        Node node;
        int millis = 0;
        do {
            node = cluster.start(config("n1", "n1"));
            Thread.sleep(millis);
            node.close();
            assertEquals(Optional.empty(), node.failure());
            millis += 1 + millis / 3;
        } while (node.started().isCompletedExceptionally());
        startAll("n1");
        assertEquals("kept", get("n1", "/v1/kv/key").text());
    }
}

package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trivet.statemachine.disk.Disk;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@link Node#close} during a start. Each start proves that the last node has released its ports and its directory. */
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
    @Tag("gate")
    void when_itIsClosedDuringARepair_then_theNextStartFinishesThat() throws Exception {
        String[] all = {"n1", "n2", "n3"};
        startAll(all);
        await(() -> put("n1", "key", "kept").status() < 300);
        stopAll();
        Disk.deleteTree(folder.resolve("n1/raft/log"));
        Node node = cluster.start(config("n1", all));
        cluster.await("the repair", () -> node.readiness().reason().contains("wait"));
        node.close();
        assertThrows(CancellationException.class, node::awaitStart);
        startAll(all);
        assertEquals("kept", decided(() -> get("n1", "/v1/kv/key")).text());
    }

    @Test
    void when_itIsClosedAtAnyTime_then_itKeepsItsData() throws Exception {
        startAll("n1");
        assertEquals(201, put("n1", "key", "kept").status());
        Node node;
        int millis = 0;
        do {
            node = cluster.start(config("n1", "n1"));
            Thread.sleep(millis); // chooses the moment; any must do
            node.close();
            assertEquals(Optional.empty(), node.failure());
            millis += 1 + millis / 3;
        } while (node.started().isCompletedExceptionally());
        startAll("n1");
        assertEquals("kept", get("n1", "/v1/kv/key").text());
    }
}

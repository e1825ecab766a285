package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.client.Reply;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Nodes with a low limit of open files, and clients that leak connections. */
@Tag("release:limits")
@EnabledOnOs(OS.LINUX)
class OpenFilesIT {
    private static final int LIMIT = 400;
    private static final int LEAKED = 500;

    /** The values fill more than one file of the log. */
    private static final int WRITES = 12;

    private static final String VALUE = "x".repeat(1 << 20);

    private final List<SocketChannel> leaked = new ArrayList<>();

    @AfterEach
    void closeLeaked() throws IOException {
        for (SocketChannel connection : leaked) {
            connection.close();
        }
    }

    @Test
    void when_connectionsToBothPortsAreLeaked_then_nodesWriteTheirFiles_andServe() throws IOException {
        try (LocalCluster cluster = start(ClusterSpec.of("open-files", 3).steady(), LIMIT)) {
            cluster.awaitReady(Clusters.PATIENCE);
            for (NodeProcess node : cluster.nodes()) {
                leak(node.http());
                leak(URI.create("//" + node.raft()));
            }
            for (int i = 0; i < WRITES; i++) {
                write(cluster, cluster.nodes().get(i % 3), "key" + i);
            }
            closeLeaked();
            for (NodeProcess node : cluster.nodes()) {
                write(cluster, node, "afterwards");
                String log = String.join("\n", node.logLines());
                assertFalse(log.contains("Too many open files"), log);
                assertTrue(log.contains("may open only " + LIMIT + " files"), log);
                assertTrue(log.contains("connections of clients that it takes"), log);
            }
        }
    }

    @Test
    void when_theLimitLeavesNoRoomForClients_then_theNodeSaysSo_andDoesNotStart() throws IOException {
        try (LocalCluster cluster = start(ClusterSpec.of("too-few-files", 1), 150)) {
            NodeProcess node = cluster.nodes().get(0);
            Steps.assertExits(node, 2, "may open only 150 files");
        }
    }

    private LocalCluster start(ClusterSpec spec, int files) {
        LocalCluster cluster = Clusters.layOut(spec);
        cluster.nodes().forEach(node -> node.wrap(List.of("sh", "-c", "ulimit -n " + files + "; exec \"$@\"", "sh")));
        cluster.startAll();
        return cluster;
    }

    /** Does not wait for the connections, as the node's queue of them may be full. */
    private void leak(URI address) throws IOException {
        for (int i = 0; i < LEAKED; i++) {
            SocketChannel connection = SocketChannel.open();
            leaked.add(connection);
            connection.configureBlocking(false);
            connection.connect(new InetSocketAddress(address.getHost(), address.getPort()));
        }
    }

    /** Tries again, because the node closes idle connections to make room, also those of this client. */
    private static void write(LocalCluster cluster, NodeProcess node, String key) {
        Poll.until(node.id() + " takes a write", () -> {
            cluster.nodes().forEach(any -> assertTrue(any.alive(), any::logTail));
            return node.client().setMessageAsync(key, VALUE).join() instanceof Reply.Response answer
                    && answer.status() == 200;
        });
    }
}

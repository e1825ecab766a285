package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.client.Reply;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.ProjectRoot;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with a planted leak: each request takes far more memory than flow control counts. */
@Tag("gate:limits")
class HeapFullIT {
    /** They would keep three times the heap. */
    private static final int POLLS = 3_000;

    private static final byte[] POLL =
            "GET /v1/kv/none?wait=60s HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    @ParameterizedTest
    @ValueSource(strings = {"", "-XX:+UseG1GC "})
    void when_uncountedMemoryFillsTheHeap_then_theNodeStaysUp_raisesAnAlert_andRecovers(String collector)
            throws IOException {
        ClusterSpec spec =
                ClusterSpec.of("heap-full", 1).withJavaOptions(collector + "-Xmx128m " + agent("uncounted-memory"));
        try (LocalCluster cluster = Clusters.start(spec)) {
            NodeProcess node = cluster.nodes().get(0);
            List<Socket> polls = new ArrayList<>();
            try {
                for (int i = 0; i < POLLS; i++) {
                    polls.add(new Socket(node.http().getHost(), node.http().getPort()));
                    polls.getLast().getOutputStream().write(POLL);
                }
                Poll.until(() -> Steps.hasLogged(node.requireAlive(), "the heap is nearly full"));

                Steps.put(node, "small", "v");
            } finally {
                for (Socket poll : polls) {
                    poll.close();
                }
            }

            Poll.until(() -> raisesAlert(node));
            Poll.until(() -> node.logged("the heap has room again") == node.logged("the heap is nearly full"));
            Steps.put(node, "large", "v".repeat(1 << 20));
            assertEquals("v", Steps.get(node, "small"));
            assertTrue(node.alive(), node::logTail);
        }
    }

    private static boolean raisesAlert(NodeProcess node) {
        return node.requireAlive().client().call("GET", "/v1/cluster") instanceof Reply.Response status
                && new String(status.body(), StandardCharsets.UTF_8).contains("TrivetHeapFull");
    }

    private static String agent(String sabotage) throws IOException {
        try (Stream<Path> built = Files.list(ProjectRoot.find().directory().resolve("server/target/sabotage"))) {
            Path jar = built.filter(file -> file.toString().endsWith("-sabotage.jar"))
                    .max(Path::compareTo)
                    .orElseThrow();
            return "-javaagent:" + jar + "=" + sabotage;
        }
    }
}

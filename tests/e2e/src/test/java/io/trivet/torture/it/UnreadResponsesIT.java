package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hundreds of clients ask a node with a small heap for a large value in every way, and read nothing. */
@Tag("gate:limits")
class UnreadResponsesIT {
    private static final int CLIENTS = 600;
    private static final int PIPELINED = 8;
    private static final String GET = "{\"op\":\"get\",\"key\":\"large\"}";
    private static final List<String> REQUESTS = List.of(
            get("/v1/kv/large", "*/*"),
            get("/v1/kv?prefix=l", "*/*"),
            get("/v1/kv?prefix=l", "application/x-ndjson"),
            get("/v1/watch?key=large&from=oldest", "*/*"),
            post("/v1/txn", "{\"then\":[" + GET + "]}"),
            post("/v1/txn", "{\"then\":[{\"op\":\"add\",\"key\":\"count\",\"by\":1}," + GET + "]}"),
            post("/v3/kv/range", "{\"key\":\"bGFyZ2U=\"}"),
            post("/v3/kv/range", "{\"key\":\"bA==\",\"range_end\":\"bQ==\"}"));

    @Test
    void when_theirResponsesWouldFillTheHeap_then_othersAreServed() throws IOException {
        List<Socket> sockets = new ArrayList<>();
        try (LocalCluster cluster =
                Clusters.start(ClusterSpec.of("unread-responses", 1).withJavaOptions("-Xmx128m"))) {
            NodeProcess node = cluster.nodes().get(0);
            String large = "x".repeat(1_400_000);
            Steps.put(node, "large", large);
            Steps.put(node, "larger", large);
            for (String request : REQUESTS) {
                for (int i = 0; i < CLIENTS; i++) {
                    Socket socket =
                            new Socket(node.http().getHost(), node.http().getPort());
                    sockets.add(socket);
                    socket.getOutputStream().write(request.repeat(PIPELINED).getBytes(StandardCharsets.US_ASCII));
                }
                awaitFirstBytes(sockets);
                Steps.put(node, "small", request);
                assertEquals(request, Steps.get(node, "small"));
                assertTrue(node.alive(), node::logTail);
                close(sockets);
            }
        } finally {
            close(sockets);
        }
    }

    /** Each client gets the beginning of a response, or a refusal. Those of long lists may wait for memory, so a few are enough. */
    private static void awaitFirstBytes(List<Socket> sockets) {
        Poll.until(
                "responses begin",
                () -> sockets.stream().filter(UnreadResponsesIT::hasBytes).count() >= CLIENTS / 10);
    }

    private static boolean hasBytes(Socket socket) {
        try {
            return socket.getInputStream().available() > 0;
        } catch (IOException reset) {
            return true;
        }
    }

    private static void close(List<Socket> sockets) throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        sockets.clear();
    }

    private static String get(String target, String accept) {
        return "GET " + target + " HTTP/1.1\r\nHost: x\r\nAccept: " + accept + "\r\n\r\n";
    }

    private static String post(String path, String body) {
        return "POST " + path + " HTTP/1.1\r\nHost: x\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }
}

package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Thousands of WebSockets stop in the middle of a message, at a node with a small heap. */
@Tag("release:memory")
class UnfinishedMessagesIT {

    private static final int CONNECTIONS = 6_200;
    private static final int MESSAGE_BYTES = 26_200;
    private static final String HANDSHAKE =
            "GET /v3/watch HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: upgrade\r\n"
                    + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n\r\n";

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void when_theyWouldFillTheHeap_then_theNodeGoesOnWriting(boolean isText) throws IOException {
        List<Socket> sockets = new ArrayList<>();
        try (LocalCluster cluster =
                Clusters.start(ClusterSpec.of("unfinished-messages", 1).withJavaOptions("-Xmx128m"))) {
            NodeProcess node = cluster.nodes().get(0);
            for (int i = 0; i < CONNECTIONS; i++) {
                Socket socket = new Socket(node.http().getHost(), node.http().getPort());
                sockets.add(socket);
                sendUnfinished(socket, isText);
            }

            Steps.put(node, "k", "v".repeat(100_000));
            assertTrue(node.alive(), node::logTail);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private static void sendUnfinished(Socket socket, boolean isText) throws IOException {
        socket.setSoTimeout((int) Clusters.PATIENCE.toMillis());
        socket.getOutputStream().write(HANDSHAKE.getBytes(StandardCharsets.US_ASCII));
        assertEquals("HTTP/1.1 101", new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII));
        ByteBuffer frame = ByteBuffer.allocate(MESSAGE_BYTES); // with a mask of zeros; it lacks the length of its head
        frame.put((byte) (isText ? 0x81 : 0x82)).put((byte) 0xFE).putShort((short) MESSAGE_BYTES);
        socket.getOutputStream().write(frame.array());
    }
}

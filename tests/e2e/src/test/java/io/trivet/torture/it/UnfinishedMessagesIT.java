package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Thousands of WebSockets stop in the middle of a message, at a node with a small heap. */
@Tag("gate:limits")
class UnfinishedMessagesIT {

    private static final int CONNECTIONS = 6_200;
    private static final int MESSAGE_BYTES = 24_000;
    private static final String HANDSHAKE =
            "GET /v3/watch HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: upgrade\r\n"
                    + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n\r\n";

    @ParameterizedTest
    @EnumSource
    void when_theyWouldFillTheHeap_then_theNodeGoesOnWriting(Unfinished message) throws IOException {
        List<Socket> sockets = new ArrayList<>();
        try (LocalCluster cluster =
                Clusters.start(ClusterSpec.of("unfinished-messages", 1).withJavaOptions("-Xmx128m"))) {
            NodeProcess node = cluster.nodes().get(0);
            for (int i = 0; i < CONNECTIONS; i++) {
                Socket socket = new Socket(node.http().getHost(), node.http().getPort());
                sockets.add(socket);
                upgrade(socket);
                socket.getOutputStream().write(message.frame());
            }

            Steps.put(node, "k", "v".repeat(100_000));
            assertTrue(node.alive(), node::logTail);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private static void upgrade(Socket socket) throws IOException {
        socket.setSoTimeout((int) Clusters.PATIENCE.toMillis());
        socket.getOutputStream().write(HANDSHAKE.getBytes(StandardCharsets.US_ASCII));
        List<String> head = new BufferedReader(
                        new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII))
                .lines()
                .takeWhile(line -> !line.isEmpty())
                .toList();
        assertEquals("HTTP/1.1 101 Switching Protocols", head.get(0));
    }

    /** The ways in which a message stays unfinished. */
    private enum Unfinished {
        TEXT_WITHOUT_LAST_BYTE(0x81, 1),
        BINARY_WITHOUT_LAST_BYTE(0x82, 1),
        FIRST_FRAGMENT(0x01, 0);

        private final int flagsAndOpcode;
        private final int missingBytes;

        Unfinished(int flagsAndOpcode, int missingBytes) {
            this.flagsAndOpcode = flagsAndOpcode;
            this.missingBytes = missingBytes;
        }

        byte[] frame() {
            // One character outside Latin-1 doubles the memory of a Java string.
            byte[] payload = ("€" + " ".repeat(MESSAGE_BYTES - 3 - missingBytes)).getBytes(StandardCharsets.UTF_8);
            return ByteBuffer.allocate(8 + payload.length)
                    .put((byte) flagsAndOpcode)
                    .put((byte) 0xFE) // masked, with a length of 16 bits
                    .putShort((short) MESSAGE_BYTES)
                    .putInt(0) // the mask
                    .put(payload)
                    .array();
        }
    }
}

package io.trivet.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpServer;
import io.trivet.client.TrivetClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who is to blame when a backup does not come. The node is played. */
class NodeBackupTest {
    private HttpServer server;
    private URI node;
    private TrivetClient client;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.start();
        node = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        client = TrivetClient.builder(node.toString()).repeats(false).build();
    }

    @AfterEach
    void stop() {
        client.close();
        server.stop(0);
    }

    private void answer(int status, String type, String body) {
        server.createContext("/", exchange -> {
            exchange.getResponseHeaders().set("Content-Type", type);
            exchange.sendResponseHeaders(status, body.length());
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.US_ASCII));
            exchange.close();
        });
    }

    @Test
    void when_theStreamFails_then_itIsNotTheNode() {
        answer(200, "application/octet-stream", "trivet-backup 1\n");
        IOException full = new IOException("No space left on device");
        OutputStream disk = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw full;
            }
        };
        Source backup = new NodeBackup(node, client, Duration.ofSeconds(10), null);
        assertSame(full, assertThrows(IOException.class, () -> backup.writeTo(disk)));
    }

    @Test
    void when_theNodeRefuses_then_itSaysWhy() {
        answer(429, "application/problem+json", "{\"code\":\"backup_running\",\"detail\":\"it makes one already\"}");
        Source backup = new NodeBackup(node, client, Duration.ofSeconds(10), null);
        BackupException refused =
                assertThrows(BackupException.class, () -> backup.writeTo(new ByteArrayOutputStream()));
        assertEquals(node + " gives no backup: it makes one already", refused.getMessage());
        assertEquals(BackupException.Kind.NODE, refused.kind());
    }
}

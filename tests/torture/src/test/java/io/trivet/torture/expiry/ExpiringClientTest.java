package io.trivet.torture.expiry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.history.History;
import io.trivet.torture.multikey.Node;
import io.trivet.torture.multikey.Session;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Its server grants everything, and renews nothing. */
class ExpiringClientTest {

    private final Queue<String> asked = new ConcurrentLinkedQueue<>();
    private final History complaints = new History();
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            boolean isRenewal =
                    path.endsWith("/keepalive") || exchange.getRequestHeaders().containsKey("If-Match");
            asked.add(path);
            byte[] body = "{\"id\":\"1f\"}".getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Kv-Revision", String.valueOf(asked.size()));
            exchange.sendResponseHeaders(isRenewal ? 404 : 201, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void when_aRecordOrLeaseIsGoneAtItsFirstRenewal_then_thatIsReported() {
        URI uri = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        List<Node> nodes = List.of(new Node("node1", new KvClient(HttpClient.newHttpClient(), uri)));
        Session session = new Session(7, nodes, new ConcurrentLinkedQueue<>(), complaints);
        ExpiringClient client = new ExpiringClient(
                session, 1, new Random(1), () -> !complaints.complaints().isEmpty());
        client.run();
        assertTrue(complaints.complaints().get(0).contains("7-"), complaints.complaints()::toString);
        assertEquals(1, complaints.complaints().size());
        assertTrue(asked.contains("/v1/leases"), asked::toString);
    }
}

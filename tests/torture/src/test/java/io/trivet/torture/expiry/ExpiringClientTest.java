package io.trivet.torture.expiry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.PlayedServer;
import io.trivet.torture.history.History;
import io.trivet.torture.multikey.Node;
import io.trivet.torture.multikey.Session;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Its server grants everything, and renews nothing. */
class ExpiringClientTest {

    private final Queue<String> asked = new ConcurrentLinkedQueue<>();
    private final History complaints = new History();

    @AutoClose
    private final PlayedServer server = new PlayedServer(exchange -> {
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

    @Test
    void when_aRecordOrLeaseIsGoneAtItsFirstRenewal_then_thatIsReported() {
        URI uri = server.uri();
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

package io.trivet.aging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.trivet.server.Node;
import io.trivet.server.http.connection.ClientConnections;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** An HTTP/2 connection on which the node has sent nearly 2^31 headers, as after six days with a thousand gets a second. */
final class OldConnection {
    private final HttpClient client = HttpClient.newHttpClient();
    private final Node node;

    /** An open stream keeps the connection, and completes this if it ends. */
    private final CompletableFuture<?> watch;

    /** @param node has no other HTTP/2 connection yet */
    OldConnection(Node node) throws Exception {
        this.node = node;
        client.send(get("/livez"), BodyHandlers.discarding());
        Collection<?> open = (Collection<?>) Internals.get(Internals.find(node, ClientConnections.class), "open");
        Object http2 = open.stream()
                .map(each -> Internals.get(each, "http2"))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
        synchronized (http2) {
            age(Internals.get(http2, "encoder"), Integer.MAX_VALUE - 30);
        }
        watch = client.sendAsync(get("/v1/watch?prefix=never/"), BodyHandlers.discarding());
    }

    /** An entry's index is the sum of its position and the count, and must stay. */
    private static void age(Object encoder, int entries) {
        Internals.set(encoder, "entryPositionCounter", (int) Internals.get(encoder, "entryPositionCounter") + entries);
        for (Object entry : (Collection<?>) Internals.get(encoder, "evictionQueue")) {
            Internals.set(entry, "position", (int) Internals.get(entry, "position") - entries);
        }
    }

    void assertRevision(String key, long revision) throws Exception {
        for (int i = 0; i < 2; i++) { // the second response refers to the headers of the first
            HttpResponse<Void> response = client.send(get("/v1/kv/" + key), BodyHandlers.discarding());
            assertEquals(List.of("\"" + revision + "\""), response.headers().allValues("ETag"));
        }
        assertFalse(watch.isDone());
    }

    private HttpRequest get(String path) {
        return HttpRequest.newBuilder(node.endpoint().resolve(path))
                .header("Authorization", "Bearer " + Cluster.ROOT_TOKEN)
                .timeout(Duration.ofMinutes(1))
                .build();
    }
}

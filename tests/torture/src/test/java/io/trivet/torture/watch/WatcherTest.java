package io.trivet.torture.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.torture.client.PlayedServer;
import io.trivet.torture.history.History;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Watches a server that sends what it is told, one answer after the other. */
class WatcherTest {

    private final Queue<String> answers = new ArrayDeque<>();
    private final List<String> asked = new ArrayList<>();
    private final History complaints = new History();

    @AutoClose
    private final PlayedServer server = new PlayedServer(exchange -> {
        asked.add(exchange.getRequestURI() + " " + exchange.getRequestHeaders().getFirst("Last-Event-ID"));
        exchange.getResponseHeaders().set("Kv-Revision", "4");
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write(answers.remove().getBytes(StandardCharsets.UTF_8));
        exchange.close();
    });

    @Test
    void when_aStreamEnds_then_theNextOneGoesOnBehindTheLastId() {
        answers.add(
                "id: 1\ndata: {\"revision\":1,\"changes\":[{\"type\":\"put\",\"key\":\"a\",\"value\":\"x\"}]}\n\n"
                        + "data: {\"revision\":3,\"changes\":[{\"type\":\"put\",\"key\":\"b\",\"value\":\"y\"}],\"more\":true}\n\n");
        answers.add("id: 2\n\n"
                + "data: {\"revision\":3,\"changes\":[{\"type\":\"put\",\"key\":\"b\",\"value\":\"y\"}],\"more\":true}\n\n"
                + "id: 3\ndata: {\"revision\":3,\"changes\":[{\"type\":\"delete\",\"key\":\"a\"}]}\n\nid: 4\n\n");
        URI uri = server.uri();
        Watcher watcher = new Watcher(List.of(uri), "", List.of("b", "a"), new Random(1), complaints, () -> true);
        watcher.run();
        String path = "/v1/watch?from=1&prefix=b&prefix=a&until=now ";
        assertEquals(List.of(path + "null", path + "1"), asked);
        assertEquals(
                List.of("1 {a=Optional[x]}", "3 {a=Optional.empty, b=Optional[y]}"),
                watcher.events().stream()
                        .map(event -> event.revision() + " " + new TreeMap<>(event.values()))
                        .toList());
        assertEquals(List.of(), complaints.complaints());
    }
}

package io.trivet.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.MemoryBudget;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.flow.NodeMemory;
import io.trivet.server.http.access.Rule;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.transport.IoThreads;
import io.trivet.testing.FreePorts;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DispatcherTest {
    private static final String GET = "GET /counted HTTP/1.1\r\nHost: x\r\n";

    @Test
    void when_aRequestCannotBeCounted_then_theNextOneOfItsConnectionIsAnswered() throws Exception {
        int port = FreePorts.one();
        String address = "127.0.0.1:" + port;
        NodeConfig config = ConfigLoader.load(null, List.of("http.listen=" + address, "members[0].http=" + address));
        try (IoThreads threads = IoThreads.start("test-clients", 1, () -> false)) {
            HttpServer server = new HttpServer(
                    SystemScheduler.INSTANCE,
                    config,
                    new NodeMemory(SystemScheduler.INSTANCE, MemoryBudget.of(config, 1)),
                    threads,
                    null,
                    null,
                    new Metrics(),
                    Runnable::run);
            server.serve(List.of(Route.read("/counted", Rule.OPEN, DispatcherTest::answer)));
            try (Socket client = new Socket("127.0.0.1", port)) {
                client.setSoTimeout(30_000);
                String requests = GET + "\r\n" + GET + "Connection: close\r\n\r\n";
                client.getOutputStream().write(requests.getBytes(StandardCharsets.US_ASCII));
                String answers = new String(client.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
                assertEquals(2, answers.split("HTTP/1.1 204 ", -1).length - 1, answers);
            }
            server.stop();
        }
    }

    private static CompletableFuture<Response> answer(Request request) {
        request.setSubjects(() -> {
            throw new IllegalStateException("expected by this test");
        });
        return CompletableFuture.completedFuture(Response.empty(204, Map.of()));
    }
}

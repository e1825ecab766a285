package io.trivet.server.http.answer;

import static org.junit.jupiter.api.Assertions.assertSame;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.http.message.Response;
import io.trivet.server.transport.IoThreads;
import io.trivet.testing.FreePorts;
import io.undertow.Undertow;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.SameThreadExecutor;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class RepeatedReadTest {
    private static final Duration TIMEOUT = Duration.ofMillis(1);

    @Test
    void when_theReadOutlastsTheTimeoutForMemory_then_itIsServed() throws Exception {
        Response response = Response.empty(204, Map.of());
        CompletableFuture<CompletableFuture<Response>> result = new CompletableFuture<>();
        int port = FreePorts.one();
        Undertow server = Undertow.builder()
                .setIoThreads(1)
                .addHttpListener(
                        port,
                        "127.0.0.1",
                        exchange -> exchange.dispatch(
                                SameThreadExecutor.INSTANCE, () -> result.complete(readSlowly(exchange, response))))
                .build();
        server.start();
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
            client.getOutputStream()
                    .write("PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\n"
                            .getBytes(StandardCharsets.US_ASCII));

            assertSame(response, result.get().get());
        } finally {
            server.stop();
        }
    }

    private static CompletableFuture<Response> readSlowly(HttpServerExchange exchange, Response response) {
        Backlog backlog = Backlog.of(exchange, new ResponseMemory(new ManualScheduler(), 1 << 20));
        Supplier<CompletableFuture<Response>> read = () -> {
            CompletableFuture<Response> done = new CompletableFuture<>();
            IoThreads.after(exchange.getIoThread(), TIMEOUT.multipliedBy(2), () -> done.complete(response));
            return done;
        };
        return new RepeatedRead(exchange, backlog, read).start(100, TIMEOUT);
    }
}

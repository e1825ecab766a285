package io.trivet.server.http.response;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.http.connection.TestListener;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.SameThreadExecutor;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How long a client is waited for. The test moves the clock while the writer waits. */
class ResponseWriterTest {
    /** Many times what the sockets' buffers hold. */
    private static final int BYTES = 4 << 20;

    private static final int BUFFER_BYTES = 16 << 10;

    private final ManualScheduler scheduler = new ManualScheduler();
    private final CompletableFuture<Boolean> takenAtOnce = new CompletableFuture<>();
    private final CompletableFuture<@Nullable Exception> failure = new CompletableFuture<>();

    @AutoClose
    private TestListener server;

    private volatile Duration patience = Duration.ofSeconds(30);

    @BeforeEach
    void start() throws Exception {
        server = new TestListener(
                null, exchange -> exchange.dispatch(SameThreadExecutor.INSTANCE, () -> new OnePart(exchange).send()));
    }

    /** It could hold the only backup of a node for days, a byte at a time. */
    @Test
    void when_clientTakesNextToNothing_then_itIsCutOff() throws Exception {
        try (Socket client = ask()) {
            scheduler.advance(Duration.ofHours(1));
            assertTrue(readAll(client) < BYTES);
            assertTrue(reason().startsWith("the client took only"), reason());
        }
    }

    @Test
    void when_clientIsSlowWithinReason_then_itGetsEverything() throws Exception {
        try (Socket client = ask()) {
            scheduler.advance(Duration.ofSeconds(29));
            assertTrue(readAll(client) > BYTES);
            assertNull(failure.get(30, TimeUnit.SECONDS));
        }
    }

    @Test
    void when_clientTakesNothing_then_itIsCutOff() throws Exception {
        patience = Duration.ofMillis(50);
        try (Socket client = ask()) {
            assertEquals("the client took nothing for 50 ms", reason());
            assertTrue(readAll(client) < BYTES);
        }
    }

    /** Returns once the writer waits for the client. */
    private Socket ask() throws Exception {
        Socket client = new Socket();
        client.setReceiveBufferSize(BUFFER_BYTES);
        client.setSoTimeout(30_000);
        client.connect(server.address);
        client.getOutputStream()
                .write("GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        assertFalse(takenAtOnce.get(30, TimeUnit.SECONDS));
        return client;
    }

    /** How many bytes come, with the headers. */
    private static long readAll(Socket client) throws IOException {
        return client.getInputStream().transferTo(OutputStream.nullOutputStream());
    }

    private String reason() throws Exception {
        Exception why = failure.get(30, TimeUnit.SECONDS);
        return why == null ? "none" : String.valueOf(why.getMessage());
    }

    private final class OnePart implements ResponseWriter.Listener {
        private final ResponseWriter writer;

        OnePart(HttpServerExchange exchange) {
            writer = new ResponseWriter(exchange, new ResponseLimits(scheduler, patience), FlowLimits.MIN_RATE, this);
        }

        void send() {
            takenAtOnce.complete(writer.write(ByteBuffer.allocate(BYTES)));
        }

        @Override
        public void onWritable() {
            writer.end();
        }

        @Override
        public void ended() {
            failure.complete(writer.failure());
        }
    }
}

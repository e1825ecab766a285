package io.trivet.server.http.response;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.flow.Pool;
import io.trivet.server.http.connection.TestListener;
import io.trivet.testing.Poll;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.SameThreadExecutor;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ref.WeakReference;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which clients are cut off when others need the memory.  */
class WholeResponseTest {
    private static final int MIB = 1 << 20;

    /** Many times what the sockets' buffers hold, and most of the memory. */
    private static final int BYTES = 7 * MIB;

    private static final int BUFFER_BYTES = 16 << 10;

    private final ManualScheduler scheduler = new ManualScheduler();
    private TestListener server;
    private Pool memory;
    private final Socket client = new Socket();
    private volatile WeakReference<byte[]> body = new WeakReference<>(null);

    @BeforeEach
    void start() throws Exception {
        server = new TestListener(
                null, exchange -> exchange.dispatch(SameThreadExecutor.INSTANCE, () -> send(exchange)));
        memory = server.memory.responses();
        client.setReceiveBufferSize(BUFFER_BYTES);
        client.setSoTimeout(30_000);
        client.connect(server.address);
        client.getOutputStream().write("GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        server.close();
    }

    @Test
    void when_aClientHasReadMostOfAResponse_then_thatMemoryIsFree() throws Exception {
        client.getInputStream().skipNBytes(5 * MIB);

        Poll.until(() -> {
            System.gc();
            return memory.used() <= BYTES / 2 && body.get() == null;
        });
        client.getInputStream().skipNBytes(2 * MIB);
    }

    @Test
    @Tag("gate")
    void when_aClientStops_then_itIsCutOffOnceOthersNeedItsMemory() throws Exception {
        client.getInputStream().skipNBytes(MIB);
        Poll.until(() -> memory.used() == BYTES);

        Pool.Reservation other = memory.new Account().reserve(3 * MIB, held -> {});
        assertFalse(other.isHeld());
        Poll.until(other::isHeld);
        assertEquals(3 * MIB, memory.used());
        assertTrue(rest() < BYTES - MIB);
    }

    @Test
    void when_aResponseIsSent_then_itsOpenConnectionDoesNotKeepIt() throws Exception {
        client.getInputStream().skipNBytes(BYTES);
        Poll.until(() -> {
            System.gc();
            return body.get() == null;
        });
    }

    private void send(HttpServerExchange exchange) {
        WholeResponse answer = new WholeResponse(exchange, new ResponseLimits(scheduler, Duration.ofMinutes(1)), null);
        exchange.setResponseContentLength(BYTES);

        byte[] bytes = new byte[BYTES];
        body = new WeakReference<>(bytes);
        answer.send(bytes);
    }

    private long rest() throws IOException {
        return client.getInputStream().transferTo(OutputStream.nullOutputStream());
    }
}

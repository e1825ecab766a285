package io.trivet.server.http.response;

import io.trivet.server.concurrent.Threads;
import io.trivet.server.flow.Pool;
import io.trivet.server.http.connection.ClientConnection;
import io.trivet.server.http.connection.Flow;
import io.undertow.server.HttpServerExchange;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Sends a body that is wholly in memory. Sending may start on any thread; the rest runs on the connection's I/O thread.
 */
final class WholeResponse implements ResponseWriter.Listener {
    private final HttpServerExchange exchange;
    private final ResponseLimits limits;
    private final Pool.@Nullable Reservation reserved;

    /** @param reserved closed once the body is sent; null for a tiny body */
    WholeResponse(HttpServerExchange exchange, ResponseLimits limits, Pool.@Nullable Reservation reserved) {
        this.exchange = exchange;
        this.limits = limits;
        this.reserved = reserved;
    }

    void send(byte[] body) {
        if (exchange.isInIoThread()) {
            writeInTurn(body);
        } else {
            Threads.execute(exchange.getIoThread(), () -> writeInTurn(body));
        }
    }

    /**
     * Writes the body once there is memory for it. Even a tiny body needs HTTP/2 buffers, and a connection may get
     * thousands at once.
     */
    private void writeInTurn(byte[] body) {
        if (reserved != null || Flow.hasRoom(exchange, body.length)) {
            write(body, reserved);
        } else {
            Pool.Reservation place = Flow.transfers(exchange)
                    .reserveResponse(Flow.responseBytes(exchange, body.length), granted -> write(body, granted));
            Flow.of(exchange).departure().thenRun(() -> {
                if (!place.isHeld() && exchange.isResponseChannelAvailable()) {
                    place.close();
                    ClientConnection.abortResponse(exchange, null);
                }
            });
        }
    }

    private void write(byte[] body, Pool.@Nullable Reservation memory) {
        Pool.Reservation left = memory;
        try {
            if (exchange.isResponseChannelAvailable()
                    && !exchange.isResponseComplete()) { // otherwise the connection is closed
                ResponseWriter writer = new ResponseWriter(exchange, limits, ResponseWriter.ANY_RATE, this);
                writer.adopt(memory);
                left = null;
                writer.end(ByteBuffer.wrap(body));
            }
        } finally {
            if (left != null) {
                left.close();
            }
        }
    }

    @Override
    public void onWritable() {
        // the only part is the last
    }
}

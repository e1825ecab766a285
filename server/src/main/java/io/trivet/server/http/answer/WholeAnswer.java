package io.trivet.server.http.answer;

import io.trivet.server.concurrent.Threads;
import io.undertow.server.HttpServerExchange;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Sends a body that is in memory as a whole. Any thread may begin; the rest runs on the connection's I/O thread. */
final class WholeAnswer implements AnswerWriter.Listener {
    private final HttpServerExchange exchange;
    private final AnswerLimits limits;
    private ResponseMemory.@Nullable Share reserved;

    /** @param reserved is given back once the writer counts the body; null for a tiny one */
    WholeAnswer(HttpServerExchange exchange, AnswerLimits limits, ResponseMemory.@Nullable Share reserved) {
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

    /** Even a tiny body takes buffers of HTTP/2, and a connection may get thousands at once. */
    private void writeInTurn(byte[] body) {
        Backlog backlog = Backlog.of(exchange, limits.unread());
        if (reserved != null || backlog.hasRoom(body.length, false)) {
            write(body);
        } else {
            reserved = backlog.await(body.length, false, () -> write(body));
        }
    }

    private void write(byte[] body) {
        try {
            if (exchange.isResponseChannelAvailable()
                    && !exchange.isResponseComplete()) { // or the connection has ended
                new AnswerWriter(exchange, limits, AnswerWriter.ANY_RATE, this).end(ByteBuffer.wrap(body));
            }
        } finally {
            if (reserved != null) {
                reserved.giveBack();
                reserved = null;
            }
        }
    }

    @Override
    public void taken() {
        // the only part is the last
    }

    @Override
    public boolean hasParts() {
        return false;
    }
}

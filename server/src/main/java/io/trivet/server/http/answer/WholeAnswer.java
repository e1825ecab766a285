package io.trivet.server.http.answer;

import io.trivet.server.concurrent.Threads;
import io.trivet.server.http.connection.TransferMemory;
import io.undertow.server.HttpServerExchange;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Sends a body that is in memory as a whole. Any thread may begin; the rest runs on the connection's I/O thread. */
final class WholeAnswer implements AnswerWriter.Listener {
    private final HttpServerExchange exchange;
    private final AnswerLimits limits;
    private TransferMemory.@Nullable Share share;
    private @Nullable AnswerWriter writer;

    WholeAnswer(HttpServerExchange exchange, AnswerLimits limits) {
        this.exchange = exchange;
        this.limits = limits;
    }

    /**
     * Takes memory for the body, until that is sent. Returns false if there is no room.
     *
     * @param isOfWrite whether the request may have changed data
     */
    boolean reserve(int bytes, boolean isOfWrite) {
        Runnable cutOff = () -> Threads.execute(exchange.getIoThread(), this::cutOff);
        share = isOfWrite
                ? limits.unread().tryTakeForWrite(bytes, cutOff)
                : limits.unread().tryTake(bytes, cutOff);
        return share != null;
    }

    void send(byte[] body) {
        if (exchange.isInIoThread()) {
            write(body);
        } else {
            Threads.execute(exchange.getIoThread(), () -> write(body));
        }
    }

    private void write(byte[] body) {
        if (exchange.isResponseChannelAvailable() && !exchange.isResponseComplete()) {
            writer = new AnswerWriter(exchange, limits, AnswerWriter.ANY_RATE, this);
            writer.end(ByteBuffer.wrap(body));
        } else { // the connection has ended
            ended();
        }
    }

    private void cutOff() {
        if (writer != null) {
            writer.cutOff();
        }
    }

    @Override
    public void taken() {
        // the only part is the last
    }

    @Override
    public void progressed(int bytes) {
        if (share != null) {
            share.progressed(bytes);
        }
    }

    @Override
    public void ended() {
        if (share != null) {
            share.giveBack();
        }
    }
}

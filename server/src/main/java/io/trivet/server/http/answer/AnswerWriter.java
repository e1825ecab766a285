package io.trivet.server.http.answer;

import io.trivet.server.http.connection.ClientConnection;
import io.trivet.server.transport.IoThreads;
import io.undertow.server.HttpServerExchange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.XnioExecutor;
import org.xnio.channels.StreamSinkChannel;

/**
 * Writes one answer as fast as its client takes it. Over HTTP/2 a client can leave one stream unread while it goes on with others, so each
 * answer has a limit of time of its own. Its end does not wait for that of the request's body. Runs on the thread that sends the answer, and
 * then on the connection's I/O thread.
 */
final class AnswerWriter {
    private static final Logger LOG = LoggerFactory.getLogger(AnswerWriter.class);
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final HttpServerExchange exchange;
    private final AnswerLimits limits;
    private final long minBytesPerSecond;
    private final StreamSinkChannel channel;
    private ByteBuffer bytes = NOTHING;
    private Runnable whenTaken = () -> {};
    private boolean isShut;
    private boolean hasMoved;
    private long taken;
    private long waitedNanos;
    private long waitsSince;
    private XnioExecutor.@Nullable Key timer;

    /** @param minBytesPerSecond how fast the client has to read after {@link AnswerLimits#patience}; 0 for any speed */
    AnswerWriter(HttpServerExchange exchange, AnswerLimits limits, long minBytesPerSecond) {
        this.exchange = exchange;
        this.limits = limits;
        this.minBytesPerSecond = minBytesPerSecond;
        this.channel = exchange.getResponseChannel();
        channel.getWriteSetter().set(writable -> write());
    }

    /** Sends an answer that is whole. */
    static void send(HttpServerExchange exchange, ByteBuffer body, AnswerLimits limits) {
        AnswerWriter answer = new AnswerWriter(exchange, limits, 0);
        answer.write(body, answer::end);
    }

    /** Writes a part of the answer. */
    void write(ByteBuffer part, Runnable whenItIsTaken) {
        if (isSlow()) {
            cutOff();
            return;
        }
        bytes = part;
        whenTaken = whenItIsTaken;
        write();
    }

    /** Ends the answer behind what was written. */
    void end() {
        isShut = true;
        try {
            channel.shutdownWrites();
        } catch (IOException e) {
            leave(e);
            return;
        }
        write();
    }

    private void write() {
        try {
            while (bytes.hasRemaining()) {
                int count = channel.write(bytes);
                if (count == 0) {
                    awaitClient();
                    return;
                }
                taken += count;
                hasMoved = true;
            }
            if (isShut && !channel.flush()) {
                awaitClient();
                return;
            }
        } catch (IOException e) {
            leave(e);
            return;
        }
        stop();
        if (isShut) {
            exchange.endExchange();
            return;
        }
        Runnable next = whenTaken;
        whenTaken = () -> {};
        next.run();
    }

    private void leave(IOException e) {
        LOG.debug("a client has left its answer", e);
        cutOff();
    }

    private void awaitClient() {
        if (timer == null) {
            hasMoved = false;
            waitsSince = limits.scheduler().nanoTime();
            timer = IoThreads.after(exchange.getIoThread(), limits.patience(), this::check);
        }
        channel.resumeWrites();
    }

    private void check() {
        timer = null;
        waitedNanos += limits.scheduler().nanoTime() - waitsSince;
        if (hasMoved && !isSlow()) {
            awaitClient();
        } else {
            cutOff();
        }
    }

    private boolean isSlow() {
        return minBytesPerSecond > 0
                && waitedNanos > limits.patience().toNanos() + TimeUnit.SECONDS.toNanos(taken) / minBytesPerSecond;
    }

    /** Ends the answer so that the client notices that it is not whole. */
    void cutOff() {
        stop();
        ClientConnection.cutOff(exchange, channel);
    }

    private void stop() {
        channel.suspendWrites();
        if (timer != null) {
            timer.remove();
            timer = null;
            waitedNanos += limits.scheduler().nanoTime() - waitsSince;
        }
    }
}

package io.trivet.server.http.answer;

import io.trivet.server.http.connection.ClientConnection;
import io.trivet.server.http.connection.DepartureMonitor;
import io.trivet.server.transport.IoThreads;
import io.undertow.server.HttpServerExchange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.XnioExecutor;
import org.xnio.channels.StreamSinkChannel;

/** Sends the messages of a source as the body of an answer. Short ones are sent together. */
public final class MessageSender extends Sender {
    private static final Logger LOG = LoggerFactory.getLogger(MessageSender.class);

    /** After so many bytes it is the turn of the thread's other connections. */
    private static final int TURN_BYTES = 64 << 10;

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    /** Null until the first message, as until then a failure can still have a status of HTTP. */
    private @Nullable StreamSinkChannel channel;

    private ByteBuffer message = NOTHING;

    /** A long message that is to be sent next. */
    private byte @Nullable [] following;

    private boolean isShut;
    private boolean isClosed;

    /** Whether there is something that the client does not take. */
    private boolean isHeldUp;

    /** When the client last took something, or had taken everything. */
    private long movedAt;

    private XnioExecutor.@Nullable Key timer;

    public MessageSender(HttpServerExchange exchange, AnswerLimits limits, Source source) {
        super(exchange, limits, source);
    }

    @Override
    public void start() {
        exchange.addExchangeCompleteListener((done, next) -> {
            execute(this::close);
            next.proceed();
        });
        execute(() -> {
            DepartureMonitor.watch(exchange, this::cutOff);
            send();
        });
    }

    @Override
    protected void send() {
        if (isClosed) {
            return;
        } else if (exchange.isResponseComplete()) { // the client has left
            close();
            return;
        }
        if (!isHeldUp) {
            movedAt = limits.scheduler().nanoTime();
        }
        try {
            isHeldUp = !sendMessages();
            if (isHeldUp) {
                awaitClient();
            } else if (channel != null) {
                channel.suspendWrites();
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("an answer was cut off", e);
            cutOff();
        }
    }

    /** Sends what there is; returns false when it has to go on once the client takes more. */
    private boolean sendMessages() throws IOException {
        int sent = 0;
        while (!isShut) {
            while (message.hasRemaining()) {
                int written = channel().write(message);
                if (written == 0) {
                    return false;
                }
                sent += written;
                movedAt = limits.scheduler().nanoTime();
            }
            dropMessage();
            if (following == null && source.hasEnded()) {
                isShut = true;
                channel().shutdownWrites();
            } else if (sent >= TURN_BYTES) {
                return false;
            } else if (!takeNext()) {
                return channel == null || ClientConnection.flush(channel);
            }
        }
        if (channel().flush()) {
            close();
            exchange.endExchange();
        }
        return isClosed;
    }

    private StreamSinkChannel channel() {
        if (channel == null) {
            channel = exchange.getResponseChannel();
            channel.getWriteSetter().set(writable -> send()); // over HTTP/2 in place of the watch for a departure
        }
        return channel;
    }

    private boolean takeNext() {
        byte[] next = following == null ? source.next() : following;
        following = null;
        if (next == null) {
            dropMessage();
            return false;
        }
        channel();
        message = ByteBuffer.wrap(isShort(next.length) ? together(next) : next);
        return true;
    }

    private boolean isShort(int bytes) {
        return bytes < SHORT_BYTES && !hasReserved() && !source.hasEnded();
    }

    /** Adds the short messages that come next. A long one would be copied, so it is sent after them. */
    private byte[] together(byte[] first) {
        byte[] another = source.next();
        if (another == null) {
            return first;
        }
        ByteArrayOutputStream all = new ByteArrayOutputStream(2 * SHORT_BYTES);
        all.writeBytes(first);
        while (another != null) {
            if (hasReserved() || another.length >= SHORT_BYTES) {
                following = another;
                break;
            }
            all.writeBytes(another);
            another = isShort(all.size()) ? source.next() : null;
        }
        return all.toByteArray();
    }

    private void dropMessage() {
        message = NOTHING;
        if (following == null) {
            giveBack();
        }
    }

    /** Over HTTP/2 a client may read others of its streams, so each answer has a limit of time. */
    private void awaitClient() {
        channel().resumeWrites();
        if (timer == null) {
            timer = IoThreads.after(exchange.getIoThread(), patienceLeft(), this::checkClient);
        }
    }

    private Duration patienceLeft() {
        return limits.patience().minusNanos(limits.scheduler().nanoTime() - movedAt);
    }

    private void checkClient() {
        timer = null;
        if (isHeldUp && patienceLeft().toMillis() <= 0) {
            cutOff();
        } else if (isHeldUp) {
            awaitClient();
        }
    }

    @Override
    public void cutOff() {
        if (!isClosed) {
            close();
            ClientConnection.cutOff(exchange, channel);
        }
    }

    private void close() {
        if (!isClosed) {
            isClosed = true;
            following = null;
            dropMessage();
            if (timer != null) {
                timer.remove();
            }
            source.closed();
        }
    }
}

package io.trivet.server.http.websocket;

import io.trivet.server.http.answer.AnswerLimits;
import io.trivet.server.http.answer.Sender;
import io.trivet.server.http.connection.BodyLimits;
import io.trivet.server.http.connection.RequestEnd;
import io.trivet.server.transport.IoThreads;
import io.undertow.server.HttpServerExchange;
import io.undertow.websockets.core.WebSocketCallback;
import io.undertow.websockets.core.WebSocketChannel;
import io.undertow.websockets.core.WebSockets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.IoUtils;
import org.xnio.XnioExecutor;

/**
 * Makes a request's connection a WebSocket, and sends each line of a source as one frame of text, without its line break. The connection's write
 * timeout ends a client that reads nothing.
 */
public final class WebSocketSender extends Sender implements WebSocketCallback<Void> {
    private static final Logger LOG = LoggerFactory.getLogger(WebSocketSender.class);

    /** How long a client may take to close its side once the WebSocket is closed. */
    private static final Duration FAREWELL = Duration.ofSeconds(1);

    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(500);

    private final WebSocketReceiver receiver;

    /** Null until the handshake is over. */
    private @Nullable WebSocketChannel channel;

    /** Set while a long message is sent. */
    private XnioExecutor.@Nullable Key timer;

    private boolean isSending;
    private boolean isClosed;

    /**
     * @param exchange for which {@link WebSocketHandshake#isAsked} holds
     * @param maxBytes how long a message of the client may be; a longer one ends the connection
     * @param received takes each message of the client, and must not block
     */
    public WebSocketSender(
            HttpServerExchange exchange,
            AnswerLimits limits,
            BodyLimits bodies,
            Source source,
            int maxBytes,
            Consumer<ByteBuffer> received) {
        super(exchange, limits, source);
        this.receiver = new WebSocketReceiver(maxBytes, bodies, received, () -> cutOffAfter(FAREWELL));
    }

    @Override
    public void start() {
        RequestEnd.then(exchange, () -> execute(this::close));
        execute(() -> WebSocketHandshake.answer(exchange, opened -> {
            channel = opened;
            opened.getReceiveSetter().set(receiver);
            opened.resumeReceives();
            wake();
        }));
    }

    /** Sends one message. Before the next one it is the turn of the thread's other connections. */
    @Override
    protected void send() {
        if (channel == null || channel.isCloseFrameSent() || isSending || isClosed) {
            return;
        }
        try {
            byte[] line = source.hasEnded() ? null : source.next();
            if (line != null && line.length > 0) {
                isSending = true;
                count(line);
                ByteBuffer text = ByteBuffer.wrap(line, 0, line.length - 1);
                if (hasReserved()) {
                    follow(text, 0);
                }
                WebSockets.sendText(text, channel, this);
            } else if (source.hasEnded()) {
                channel.sendClose(); // without a code, which Vitastor would take for a message
                cutOffAfter(FAREWELL);
            }
        } catch (IOException | RuntimeException e) {
            onError(channel, null, e);
        }
    }

    /** Undertow tells only when a message is sent to its end. */
    private void follow(ByteBuffer text, int before) {
        timer = IoThreads.after(exchange.getIoThread(), PROGRESS_INTERVAL, () -> {
            progressed(text.position() - before);
            follow(text, text.position());
        });
    }

    private void endMessage() {
        if (timer != null) {
            timer.remove();
            timer = null;
        }
        giveBack();
    }

    /** The socket has taken the message. */
    @Override
    public void complete(WebSocketChannel to, @Nullable Void ignored) {
        isSending = false;
        endMessage();
        wake();
    }

    @Override
    public void onError(WebSocketChannel to, @Nullable Void ignored, Throwable failure) {
        LOG.debug("a WebSocket was cut off", failure);
        cutOff();
    }

    @Override
    public void cutOff() {
        IoUtils.safeClose(channel == null ? exchange.getConnection() : channel);
    }

    private void close() {
        isClosed = true;
        receiver.close();
        endMessage();
        source.closed();
    }
}

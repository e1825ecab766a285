package io.trivet.server.http.websocket;

import com.google.common.primitives.Bytes;
import io.trivet.server.http.connection.Flow;
import io.trivet.server.http.connection.RequestEnd;
import io.trivet.server.http.response.ResponseLimits;
import io.trivet.server.http.response.Sender;
import io.trivet.server.http.response.UnreadResponseMemory;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.ImmediatePooledByteBuffer;
import io.undertow.websockets.core.StreamSinkFrameChannel;
import io.undertow.websockets.core.WebSocketChannel;
import io.undertow.websockets.core.WebSocketFrameType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.IoUtils;

/**
 * Upgrades a request's connection to a WebSocket, and sends each line of a source as one text message, without its line
 * break. A line may come in parts, which become fragments if there is no memory to join them. The connection's write
 * timeout disconnects a client that reads nothing.
 */
public final class WebSocketSender extends Sender {
    private static final Logger LOG = LoggerFactory.getLogger(WebSocketSender.class);

    /** How long a client may take to close its side once the WebSocket is closed. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final WebSocketReceiver receiver;

    /** Null until the handshake has completed. */
    private @Nullable WebSocketChannel channel;

    private final UnreadResponseMemory unread;

    /** The parts of a line of which nothing is sent yet. */
    private final List<byte[]> gathered = new ArrayList<>();

    /** The message that is being sent; null between messages. */
    private @Nullable StreamSinkFrameChannel message;

    /** The part of the message that is being sent; null when the next part is due. */
    private @Nullable ByteBuffer part;

    /** How many bytes of the part are known to be sent. */
    private int counted;

    private boolean isLastPart;
    private boolean isOneFrame;
    private boolean isClosed;

    /**
     * @param exchange a request for which {@link WebSocketHandshake#isHandshake} holds
     * @param maxBytes the maximum size of a client's message; a longer one closes the connection
     * @param received handles each message of the client, and must not block
     */
    public WebSocketSender(
            HttpServerExchange exchange,
            ResponseLimits limits,
            Source source,
            int maxBytes,
            Consumer<ByteBuffer> received) {
        super(exchange, limits, source);
        this.unread = new UnreadResponseMemory(exchange, this::noteProgress, this::abort);
        this.receiver =
                new WebSocketReceiver(maxBytes, Flow.transfers(exchange), received, () -> abortAfter(CLOSE_TIMEOUT));
    }

    @Override
    public void start() {
        RequestEnd.then(exchange, () -> execute(this::close));
        execute(() -> WebSocketHandshake.accept(exchange, opened -> {
            channel = opened;
            opened.getReceiveSetter().set(receiver);
            opened.resumeReceives();
            wake();
        }));
    }

    /** Sends one message, and then yields to the thread's other connections. */
    @Override
    protected void send() {
        if (channel == null || channel.isCloseFrameSent() || isClosed) {
            return;
        }
        try {
            byte[] text = part != null || source.hasEnded() ? null : next();
            if (text != null && text.length > 0) {
                begin(channel, text);
            }
            if (message != null && part != null) {
                write(message, part);
            } else if (source.hasEnded()) {
                channel.sendClose(); // without a code, which Vitastor would mistake for a message
                abortAfter(CLOSE_TIMEOUT);
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("a WebSocket was aborted", e);
            abort();
        } finally {
            endReservation();
        }
    }

    /** Joins the parts of a line while there is memory for that. Returns null if there is nothing to send yet. */
    private byte @Nullable [] next() {
        byte[] text = source.next();
        boolean endsLine = text != null && (text.length == 0 || text[text.length - 1] == '\n');
        if (message != null || (gathered.isEmpty() && (text == null || endsLine))) {
            return text;
        } else if (text != null) {
            gathered.add(text);
            unread.sent(text.length); // counts as progress, as this delay is not the client's
            wake();
        }
        int bytes = gathered.stream().mapToInt(one -> one.length).sum();

        unread.hold(bytes);
        if (!endsLine && !awaitsMemory() && hasRoom(bytes)) {
            return null;
        }
        byte[] joined = Bytes.concat(gathered.toArray(byte[][]::new));
        gathered.clear();
        return joined;
    }

    /** Starts to send a line, or a part of one. A whole line is one frame, as some clients cannot join fragments. */
    private void begin(WebSocketChannel to, byte[] text) throws IOException {
        boolean isFirst = message == null;
        if (message == null) {
            message = to.send(WebSocketFrameType.TEXT);
            message.getWriteSetter().set(writable -> send());
        }
        isLastPart = text[text.length - 1] == '\n';
        part = ByteBuffer.wrap(text, 0, text.length - (isLastPart ? 1 : 0));
        counted = 0;
        isOneFrame = isFirst && isLastPart;
        if (isOneFrame && !message.send(new ImmediatePooledByteBuffer(part))) {
            throw new IOException("the frame was refused");
        }
        unread.adopt(handOverReservation());
        unread.hold(text.length);
    }

    private void write(StreamSinkFrameChannel to, ByteBuffer text) throws IOException {
        while (!isOneFrame && text.hasRemaining()) {
            if (to.write(text) == 0) {
                to.resumeWrites();
                return;
            }
        }
        if (isLastPart) {
            to.shutdownWrites();
            if (!to.flush()) {
                to.resumeWrites();
                return;
            }
            message = null;
        }
        to.suspendWrites();
        part = null;
        unread.hold(0);
        wake();
    }

    /** Records progress within a frame. Undertow reports only when a frame is completely sent. */
    private void noteProgress() {
        if (part != null) {
            unread.sent(part.position() - counted);
            counted = part.position();
        }
    }

    @Override
    public void abort() {
        IoUtils.safeClose(channel == null ? exchange.getConnection() : channel);
    }

    private void close() {
        isClosed = true;
        receiver.close();
        part = null;
        unread.hold(0);
        cancelReservation();
        source.closed();
    }
}

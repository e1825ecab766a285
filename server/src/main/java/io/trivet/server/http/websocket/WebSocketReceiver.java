package io.trivet.server.http.websocket;

import io.trivet.server.flow.Transfers;
import io.undertow.websockets.core.CloseMessage;
import io.undertow.websockets.core.StreamSourceFrameChannel;
import io.undertow.websockets.core.WebSocketCallback;
import io.undertow.websockets.core.WebSocketChannel;
import io.undertow.websockets.core.WebSocketFrameType;
import io.undertow.websockets.core.WebSockets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.xnio.ChannelListener;
import org.xnio.IoUtils;

/**
 * Reads what the client of a WebSocket sends: messages of a limited size, text or binary, and pings. Undertow's own listener would keep an
 * unfinished message for ever, and in buffers that no limit counts. Runs on the connection's I/O thread.
 */
final class WebSocketReceiver implements ChannelListener<WebSocketChannel>, WebSocketCallback<Void> {
    /** The minimum size charged for an unfinished message, which covers what Undertow keeps of it. */
    private static final int FIRST_BYTES = 1 << 10;

    /** Close codes; RFC 6455, 7.4.1, and IANA's registry. */
    private static final int POLICY_VIOLATION = 1008;

    private static final int TRY_AGAIN_LATER = 1013;

    private final int maxBytes;
    private final Transfers transfers;
    private final Consumer<ByteBuffer> received;
    private final Runnable closing;

    /** The unfinished receptions: a message, and a ping between its frames. */
    private final Set<Reception> unfinished = new HashSet<>();

    private boolean isSendingPong;

    /**
     * The latest ping that arrived while a pong was being sent. Earlier ones need no pong (RFC 6455, 5.5.3), and would
     * fill the memory.
     */
    private @Nullable ByteBuffer ping;

    /** @param closing runs when the client has finished sending */
    WebSocketReceiver(int maxBytes, Transfers transfers, Consumer<ByteBuffer> received, Runnable closing) {
        this.maxBytes = maxBytes;
        this.transfers = transfers;
        this.received = received;
        this.closing = closing;
    }

    /** Called when a message begins. Undertow also synthesizes a close frame when the connection closes without one. */
    @Override
    public void handleEvent(WebSocketChannel channel) {
        try {
            StreamSourceFrameChannel message = channel.receive();
            if (message != null) {
                new Reception(channel, message).handleEvent(message);
            }
        } catch (IOException e) {
            IoUtils.safeClose(channel);
        }
    }

    /** Called when the connection has closed. */
    void close() {
        List.copyOf(unfinished).forEach(Reception::end);
    }

    private void handle(WebSocketChannel channel, WebSocketFrameType type, ByteBuffer payload) {
        switch (type) {
            case TEXT, BINARY -> received.accept(payload);
            case PING -> {
                ping = payload;
                sendPong(channel);
            }
            case CLOSE -> {
                closing.run();
                if (!channel.isCloseFrameSent()) {
                    WebSockets.sendClose(new CloseMessage(payload), channel, null);
                }
            }
            default -> {}
        }
    }

    private void sendPong(WebSocketChannel channel) {
        ByteBuffer latest = ping;
        if (latest != null && !isSendingPong) {
            ping = null;
            isSendingPong = true;
            WebSockets.sendPong(latest, channel, this);
        }
    }

    /** Called when the socket has accepted a pong. */
    @Override
    public void complete(WebSocketChannel channel, @Nullable Void ignored) {
        isSendingPong = false;
        sendPong(channel);
    }

    @Override
    public void onError(WebSocketChannel channel, @Nullable Void ignored, Throwable failure) {
        IoUtils.safeClose(channel);
    }

    /** Reads one message as it arrives. */
    private final class Reception implements ChannelListener<StreamSourceFrameChannel> {

        private final WebSocketChannel channel;
        private final StreamSourceFrameChannel message;
        private final Transfers.UnfinishedMessage counted;
        private @Nullable ByteBuffer bytes = ByteBuffer.allocate(FIRST_BYTES);

        Reception(WebSocketChannel channel, StreamSourceFrameChannel message) {
            this.channel = channel;
            this.message = message;
            this.counted = transfers.new UnfinishedMessage() {
                @Override
                protected void abort(Transfers.Reason reason) {
                    refuse(reason);
                }
            };
        }

        @Override
        public void handleEvent(StreamSourceFrameChannel readable) {
            try {
                while (bytes != null && read(bytes)) {
                    // until there is nothing more
                }
            } catch (IOException e) {
                end();
                IoUtils.safeClose(channel);
            }
        }

        /** Returns whether there may be more to read at once. */
        private boolean read(ByteBuffer into) throws IOException {
            int count = message.read(into);
            counted.moved(Math.max(count, 0));
            if (into.position() > maxBytes) {
                refuse(CloseMessage.MSG_TOO_BIG, "a message has at most " + maxBytes + " bytes");
            } else if (count < 0) {
                end();
                handle(channel, message.getType(), into.flip());
            } else if (!into.hasRemaining()) {
                bytes = ByteBuffer.allocate(Math.min(2 * into.capacity(), maxBytes + 1))
                        .put(into.flip());
            } else if (count == 0) {
                unfinished.add(this);
                message.getReadSetter().set(this);
                message.resumeReads();
                if (!counted.holds(into.capacity())) {
                    refuse(Transfers.Reason.STALLED);
                }
            }
            return count > 0;
        }

        private void refuse(Transfers.Reason why) {
            switch (why) {
                case LATE -> refuse(POLICY_VIOLATION, "the rest of the message was not sent in time");
                case STALLED -> refuse(TRY_AGAIN_LATER, "too many bytes of messages are under way on this node");
            }
        }

        /** Closes the connection at once, or Undertow would queue what the client continues to send. */
        private void refuse(int code, String reason) {
            end();
            WebSockets.sendClose(code, reason, channel, null);
            IoUtils.safeClose(channel);
        }

        private void end() {
            bytes = null;
            message.suspendReads(); // or Undertow calls this listener for ever, for bytes that it does not read
            counted.finished();
            unfinished.remove(this);
        }
    }
}

package io.trivet.server.http.websocket;

import io.undertow.websockets.core.AbstractReceiveListener;
import io.undertow.websockets.core.BufferedBinaryMessage;
import io.undertow.websockets.core.BufferedTextMessage;
import io.undertow.websockets.core.CloseMessage;
import io.undertow.websockets.core.WebSocketCallback;
import io.undertow.websockets.core.WebSocketChannel;
import io.undertow.websockets.core.WebSockets;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.xnio.Buffers;
import org.xnio.IoUtils;

/** Reads what the client of a WebSocket sends: messages of a limited size, text or binary, and pings. Runs on the connection's I/O thread. */
final class WebSocketReceiver extends AbstractReceiveListener implements WebSocketCallback<Void> {
    private final int maxBytes;
    private final Consumer<ByteBuffer> received;
    private final Runnable closing;

    private boolean isAnsweringPing;

    /** The latest ping that has come meanwhile. Earlier ones need no answer (RFC 6455, 5.5.3), and would fill the memory. */
    private @Nullable ByteBuffer ping;

    /** @param closing runs when the client sends nothing more */
    WebSocketReceiver(int maxBytes, Consumer<ByteBuffer> received, Runnable closing) {
        this.maxBytes = maxBytes;
        this.received = received;
        this.closing = closing;
    }

    @Override
    protected long getMaxTextBufferSize() {
        return maxBytes;
    }

    @Override
    protected long getMaxBinaryBufferSize() {
        return maxBytes;
    }

    @Override
    protected void onFullTextMessage(WebSocketChannel channel, BufferedTextMessage message) {
        received.accept(ByteBuffer.wrap(message.getData().getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    protected void onFullBinaryMessage(WebSocketChannel channel, BufferedBinaryMessage message) {
        received.accept(bytes(message));
    }

    @SuppressWarnings("deprecation") // Undertow has no other type for the buffers of a message
    private static ByteBuffer bytes(BufferedBinaryMessage message) {
        try (var buffers = message.getData()) {
            ByteBuffer[] parts = buffers.getResource();
            ByteBuffer copy = ByteBuffer.allocate((int) Buffers.remaining(parts));
            Buffers.copy(copy, parts, 0, parts.length);
            return copy.flip();
        }
    }

    @Override
    protected void onFullPingMessage(WebSocketChannel channel, BufferedBinaryMessage message) {
        ping = bytes(message);
        answerPing(channel);
    }

    private void answerPing(WebSocketChannel channel) {
        ByteBuffer latest = ping;
        if (latest != null && !isAnsweringPing) {
            ping = null;
            isAnsweringPing = true;
            WebSockets.sendPong(latest, channel, this);
        }
    }

    /** The socket has taken the answer to a ping. */
    @Override
    public void complete(WebSocketChannel channel, @Nullable Void ignored) {
        isAnsweringPing = false;
        answerPing(channel);
    }

    @Override
    public void onError(WebSocketChannel channel, @Nullable Void ignored, Throwable failure) {
        IoUtils.safeClose(channel);
    }

    /** Undertow also calls this when the connection ends without a word. */
    @Override
    protected void onCloseMessage(CloseMessage message, WebSocketChannel channel) {
        closing.run();
    }
}

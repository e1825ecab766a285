package io.trivet.server.http.connection;

import io.undertow.connector.ByteBufferPool;
import io.undertow.protocols.http2.AbstractHttp2StreamSourceChannel;
import io.undertow.protocols.http2.Http2Channel;
import io.undertow.protocols.http2.Http2StreamSourceChannel;
import io.undertow.server.protocol.framed.FrameHeaderData;
import io.undertow.server.protocol.http.HttpOpenListener;
import io.undertow.server.protocol.http2.Http2ReceiveListener;
import io.undertow.util.HeaderMap;
import io.undertow.util.Headers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.xnio.IoUtils;
import org.xnio.OptionMap;
import org.xnio.StreamConnection;

/**
 * Undertow's HTTP/2 on one connection, without the check of {@code :authority} for gRPC: its clients put there what they were given to find the
 * servers, such as {@code #initially=[10.0.0.1:8001;10.0.0.2:8001]}. A call's message that has come with its headers is parsed before the
 * call is handled, so that it needs no listener and no timer.
 */
final class Http2Requests extends Http2Channel {
    private static final String GRPC = "application/grpc";

    /** The frame after the one that was parsed last, if its header has come. */
    private @Nullable Http2Frame following;

    /** The streams whose clients must not send on. */
    private final Set<Integer> paused = ConcurrentHashMap.newKeySet();

    private Http2Requests(StreamConnection connection, ByteBufferPool buffers, OptionMap options) {
        super(connection, null, buffers, null, false, false, options);
    }

    /** Has Undertow read the preface and all that follows. */
    static void serve(StreamConnection connection, HttpOpenListener undertow, int bufferBytes) {
        OptionMap options = undertow.getUndertowOptions();
        Http2Channel channel = new Http2Requests(connection, undertow.getBufferPool(), options);
        channel.getReceiveSetter().set(new Http2ReceiveListener(undertow.getRootHandler(), options, bufferBytes, null));
        channel.resumeReceives();
    }

    /** See {@link ClientConnection#pauseRequest}. */
    IntConsumer pause(int stream) {
        paused.add(stream);
        return bytes -> {
            try {
                if (paused.remove(stream) && isOpen()) {
                    sendUpdateWindowSize(stream, bytes);
                }
            } catch (IOException e) {
                IoUtils.safeClose(this);
            }
        };
    }

    @Override
    public void sendUpdateWindowSize(int stream, int bytes) throws IOException {
        if (!paused.contains(stream)) {
            super.sendUpdateWindowSize(stream, bytes);
        }
    }

    @Override
    public synchronized @Nullable AbstractHttp2StreamSourceChannel receive() throws IOException {
        AbstractHttp2StreamSourceChannel received = super.receive();
        if (received instanceof Http2StreamSourceChannel request) {
            HeaderMap headers = request.getHeaders();
            String type = headers.getFirst(Headers.CONTENT_TYPE);
            if (type != null && type.startsWith(GRPC)) {
                headers.remove(AUTHORITY);
                if (isFollowedByItsBody(request)) {
                    super.receive();
                }
            }
        }
        return received;
    }

    /** Not with a length: Undertow would reset a request with a wrong one before it is handled. */
    private boolean isFollowedByItsBody(Http2StreamSourceChannel request) {
        return following != null
                && following.type() == Http2Frame.DATA
                && following.stream() == request.getStreamId()
                && !request.getHeaders().contains(Headers.CONTENT_LENGTH);
    }

    @Override
    protected @Nullable FrameHeaderData parseFrame(ByteBuffer received) throws IOException {
        FrameHeaderData parsed = super.parseFrame(received);
        boolean isAtFrame = parsed != null && parsed.getFrameLength() == 0; // only DATA leaves its payload
        following = isAtFrame && received.remaining() >= Http2Frame.HEADER_BYTES
                ? Http2Frame.at(received, received.position())
                : null;
        return parsed;
    }
}

package io.trivet.bench.load.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.ssl.SslHandler;
import io.trivet.bench.load.generator.Connection;
import io.trivet.bench.load.generator.ResponseListener;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.util.Objects;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * A connection to one server with one request at a time. It connects when a request needs it. A subclass makes the
 * requests of an API, and reads its responses. Used only by the event loop thread.
 *
 * <p>Responses are parsed by Netty's decoder. A parser only for these responses saved one microsecond per call, while
 * the system calls take twenty and a node a hundred. That is not worth a second HTTP implementation.
 */
@SuppressWarnings("ReferenceEquality") // checks for this very request and this very connection
public abstract class HttpConnection implements Connection {

    protected static final ObjectMapper JSON = new ObjectMapper();

    private static final int HEAD_BYTES = 512;
    private static final int CONNECT_MILLIS = 2_000;
    private static final int MAX_BODY_BYTES = 64 << 20;

    /** Decodes a response, and reports it to a listener. The response is released afterwards. */
    protected interface Reading {

        /** @throws IOException when its body should be JSON, and is not */
        void of(FullHttpResponse response, ResponseListener listener) throws IOException;
    }

    private record Exchange(ResponseListener listener, Reading reading) {}

    private final String versionAndHost;
    private final Bootstrap bootstrap;
    private @Nullable Channel channel;
    private @Nullable Exchange pending;

    protected HttpConnection(EventLoop loop, URI server) {
        this.versionAndHost = " HTTP/1.1\r\nHost: " + server.getAuthority() + "\r\n";
        this.bootstrap = bootstrap(
                        loop,
                        server,
                        pipeline -> pipeline.addLast(new HttpObjectAggregator(MAX_BODY_BYTES), new Responses()))
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS);
    }

    /** Prepares connections to a server; {@code handlers} adds those that follow the response decoder. */
    public static Bootstrap bootstrap(EventLoop loop, URI server, Consumer<ChannelPipeline> handlers) {
        return new Bootstrap()
                .group(loop)
                .channel(EpollSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .remoteAddress(server.getHost(), server.getPort())
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel opened) throws NoSuchAlgorithmException {
                        if (server.getScheme().equals("https")) {
                            opened.pipeline().addLast(tls(server));
                        }
                        handlers.accept(opened.pipeline().addLast(new HttpResponseDecoder()));
                    }
                });
    }

    /** Uses this JVM's default TLS context. */
    private static SslHandler tls(URI server) throws NoSuchAlgorithmException {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine(server.getHost(), server.getPort());
        engine.setUseClientMode(true);
        return new SslHandler(engine);
    }

    /** Sends a {@code GET} of a path and query. */
    protected final void get(String path, ResponseListener listener, Reading reading) {
        send(head("GET " + path, "", 0), listener, reading);
    }

    /**
     * Sends a request with a body.
     *
     * @param fields further header fields, each with its end of line
     */
    protected final void send(
            String methodAndPath, String fields, byte[] body, ResponseListener listener, Reading reading) {
        ByteBuf head = head(methodAndPath, fields + "Content-Length: " + body.length + "\r\n", body.length);
        send(head.writeBytes(body), listener, reading);
    }

    private ByteBuf head(String methodAndPath, String fields, int bodyBytes) {
        ByteBuf request = PooledByteBufAllocator.DEFAULT.directBuffer(HEAD_BYTES + bodyBytes);
        request.writeCharSequence(methodAndPath + versionAndHost + fields + "\r\n", StandardCharsets.US_ASCII);
        return request;
    }

    /** Returns a reading for responses with the status 200. Any other is a failure. */
    protected static Reading ifOk(Reading reading) {
        return (response, listener) -> {
            if (response.status().code() == 200) {
                reading.of(response, listener);
            } else {
                listener.failed(errorCode(response));
            }
        };
    }

    protected static JsonNode json(FullHttpResponse response) throws IOException {
        return JSON.readTree(ByteBufUtil.getBytes(response.content()));
    }

    /** Returns the {@code code} in the problem document of an unsuccessful response, or else its status. */
    protected static String errorCode(FullHttpResponse response) {
        String status = "status_" + response.status().code();
        try {
            return Objects.requireNonNullElse(json(response).path("code").textValue(), status);
        } catch (IOException e) {
            return status;
        }
    }

    /** Sends one complete request, which is then released. A failure without a response goes straight to the listener. */
    private void send(ByteBuf request, ResponseListener listener, Reading reading) {
        Exchange exchange = new Exchange(listener, reading);
        pending = exchange;
        if (channel != null && channel.isActive()) {
            channel.writeAndFlush(request, channel.voidPromise());
            return;
        }
        bootstrap.connect().addListener((ChannelFuture connected) -> {
            if (pending != exchange) {
                request.release();
                connected.channel().close();
            } else if (connected.isSuccess()) {
                channel = connected.channel();
                channel.writeAndFlush(request, channel.voidPromise());
            } else {
                request.release();
                fail("not_connected");
            }
        });
    }

    /** Abandons the request in flight, and closes the connection. The next request opens another. */
    @Override
    public final void abandon() {
        pending = null;
        if (channel != null) {
            Channel closed = channel;
            channel = null;
            closed.close();
        }
    }

    private void fail(String code) {
        Exchange failed = pending;
        abandon();
        if (failed != null) {
            failed.listener().failed(code);
        }
    }

    /** Handles the responses of one connection. */
    private final class Responses extends SimpleChannelInboundHandler<FullHttpResponse> {

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
            if (context.channel() != channel || response.status().codeClass() == HttpStatusClass.INFORMATIONAL) {
                return;
            }
            Exchange exchange = pending;
            if (exchange == null || response.decoderResult().isFailure()) {
                fail("malformed");
                return;
            }
            pending = null;
            if (!HttpUtil.isKeepAlive(response)) {
                abandon();
            }
            try {
                exchange.reading().of(response, exchange.listener());
            } catch (IOException e) {
                exchange.listener().failed("no_json");
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            lost(context);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            lost(context);
        }

        private void lost(ChannelHandlerContext context) {
            if (context.channel() == channel) {
                fail("connection_lost");
            }
        }
    }
}

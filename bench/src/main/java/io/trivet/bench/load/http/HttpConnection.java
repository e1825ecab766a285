package io.trivet.bench.load.http;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.ssl.SslHandler;
import io.trivet.bench.load.generator.AnswerListener;
import io.trivet.bench.load.generator.Connection;
import java.io.IOException;
import java.net.URI;
import java.security.NoSuchAlgorithmException;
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

    private static final int CONNECT_MILLIS = 2_000;
    private static final int LONGEST_BODY = 64 << 20;

    /** Tells a listener what a response says. The response is released afterwards. */
    protected interface Reading {

        /** @throws IOException when its body should be JSON, and is not */
        void of(FullHttpResponse response, AnswerListener listener) throws IOException;
    }

    private record Exchange(AnswerListener listener, Reading reading) {}

    /** Encodes the requests to its server. */
    protected final Requests requests;

    private final Bootstrap bootstrap;
    private @Nullable Channel channel;
    private @Nullable Exchange pending;

    /** Creates a connection that is not connected yet. */
    protected HttpConnection(EventLoop loop, URI server) {
        this.requests = new Requests(server);
        this.bootstrap = new Bootstrap()
                .group(loop)
                .channel(EpollSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .remoteAddress(server.getHost(), server.getPort())
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel opened) throws NoSuchAlgorithmException {
                        if (server.getScheme().equals("https")) {
                            opened.pipeline().addLast(tls(server));
                        }
                        opened.pipeline()
                                .addLast(new HttpResponseDecoder())
                                .addLast(new HttpObjectAggregator(LONGEST_BODY))
                                .addLast(new Responses());
                    }
                });
    }

    /** As every client in this JVM has it. */
    private static SslHandler tls(URI server) throws NoSuchAlgorithmException {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine(server.getHost(), server.getPort());
        engine.setUseClientMode(true);
        return new SslHandler(engine);
    }

    /** Sends one complete request, which is then released. The listener itself is told if there is no response. */
    protected final void send(ByteBuf request, AnswerListener listener, Reading reading) {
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

    @Override
    public final void abandon() {
        close();
    }

    /** Abandons the request in progress, and closes the connection. The next request opens another. */
    @Override
    public final void close() {
        pending = null;
        if (channel != null) {
            Channel closed = channel;
            channel = null;
            closed.close();
        }
    }

    private void fail(String code) {
        Exchange failed = pending;
        close();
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
            Exchange answered = pending;
            if (answered == null || response.decoderResult().isFailure()) {
                fail("malformed");
                return;
            }
            pending = null;
            if (!HttpUtil.isKeepAlive(response)) {
                close();
            }
            try {
                answered.reading().of(response, answered.listener());
            } catch (IOException e) {
                answered.listener().failed("no_json");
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

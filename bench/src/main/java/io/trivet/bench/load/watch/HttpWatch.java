package io.trivet.bench.load.watch;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import io.trivet.bench.load.http.HttpConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** A watch of all keys over Trivet's server-sent events, on its own connection. */
final class HttpWatch extends SimpleChannelInboundHandler<HttpObject> {

    private static final String REQUEST = "GET /v1/watch HTTP/1.1\r\nHost: bench\r\n\r\n";

    private final WatchListener listener;
    private final EventParser parser;

    private HttpWatch(WatchListener listener) {
        this.listener = listener;
        this.parser = new EventParser(listener);
    }

    /** Opens a watch, and returns what cancels it. */
    static Runnable open(EventLoop loop, URI member, WatchListener listener) {
        ChannelFuture connected = HttpConnection.bootstrap(
                        loop, member, pipeline -> pipeline.addLast(new HttpWatch(listener)))
                .connect();
        connected.addListener(done -> {
            if (done.isSuccess()) {
                connected.channel().writeAndFlush(Unpooled.copiedBuffer(REQUEST, StandardCharsets.US_ASCII));
            } else {
                listener.closed("there was no connection to " + member);
            }
        });
        return () -> connected.channel().close();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        if (part instanceof HttpResponse response && response.status().code() != 200) {
            listener.closed("a watch got status " + response.status());
        } else if (part instanceof HttpContent content) {
            parser.read(content.content());
        }
        if (part instanceof LastHttpContent) {
            listener.closed("the node ended the watch");
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        listener.closed("the connection was lost");
    }
}

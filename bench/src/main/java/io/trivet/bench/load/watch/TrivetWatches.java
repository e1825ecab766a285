package io.trivet.bench.load.watch;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.trivet.bench.load.system.GrpcTarget;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** Trivet's server-sent events, a connection for each watcher. */
record TrivetWatches(GrpcTarget target) implements Watchable {

    private static final String REQUEST = "GET /v1/watch HTTP/1.1\r\nHost: bench\r\n\r\n";

    @Override
    public Runnable watch(EventLoop loop, int watcher, WatchListener listener) {
        URI member = target.member(watcher);
        ChannelFuture connected = new Bootstrap()
                .group(loop)
                .channel(EpollSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel opened) {
                        opened.pipeline().addLast(new HttpResponseDecoder()).addLast(new Events(listener));
                    }
                })
                .connect(member.getHost(), member.getPort());
        connected.addListener(done -> {
            if (done.isSuccess()) {
                connected.channel().writeAndFlush(Unpooled.copiedBuffer(REQUEST, StandardCharsets.US_ASCII));
            } else {
                listener.ended("there was no connection to " + member);
            }
        });
        return () -> connected.channel().close();
    }

    /** Reads the answer of one watch. */
    private static final class Events extends SimpleChannelInboundHandler<HttpObject> {

        private final WatchListener listener;
        private final EventParser parser;

        Events(WatchListener listener) {
            this.listener = listener;
            this.parser = new EventParser(listener);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
            if (part instanceof HttpResponse response && response.status().code() != 200) {
                listener.ended("a watch was answered with " + response.status());
            } else if (part instanceof HttpContent content) {
                parser.read(content.content());
            }
            if (part instanceof LastHttpContent) {
                listener.ended("the node ended the watch");
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            listener.ended("the connection was lost");
        }
    }
}

package io.trivet.bench.load.etcd;

import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollSocketChannel;
import io.trivet.bench.load.generator.Connection;
import io.trivet.bench.load.generator.Connector;
import io.trivet.bench.load.generator.Shared;
import java.net.URI;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** The gRPC connections to the members of a cluster. All clients of a member share one, which costs both sides the least. */
public final class GrpcChannels {
    private final List<URI> members;
    private final Shared<Route, ManagedChannel> channels = new Shared<>(Route::open, ManagedChannel::shutdownNow);

    /** @param members their addresses; clients are spread over all of them */
    public GrpcChannels(List<URI> members) {
        this.members = members;
    }

    /** Clients of etcd's API. */
    public Connector connector(boolean linearizable) {
        return connector((channel, release) -> new EtcdGrpc(channel, linearizable, release));
    }

    /** Clients of another kind; each gets its member's connection, and what to run when it does not need it any more. */
    public Connector connector(BiFunction<ManagedChannel, Runnable, Connection> client) {
        return (loop, number) -> client.apply(acquire(loop, number), () -> release(loop, number));
    }

    /** The connection to a client's member, until {@link #release}. */
    public ManagedChannel acquire(EventLoop loop, int client) {
        return channels.acquire(route(loop, client));
    }

    /** Says that a client does not need its connection any more. */
    public void release(EventLoop loop, int client) {
        channels.release(route(loop, client));
    }

    /**
     * Begins a watch on a stream of its own, over the connection to a client's member.
     *
     * @param answers receives each answer, on the event loop thread
     * @param ended receives one sentence that says why the watch has ended, also when its client has ended it
     * @return ends the watch, and releases the connection
     */
    public Runnable watch(
            EventLoop loop,
            int client,
            WatchCreateRequest request,
            Consumer<WatchResponse> answers,
            Consumer<String> ended) {
        ClientCall<WatchRequest, WatchResponse> call =
                acquire(loop, client).newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        ClientCall.Listener<WatchResponse> listener = new ClientCall.Listener<>() {
            @Override
            public void onMessage(WatchResponse response) {
                if (response.getCanceled()) {
                    ended.accept("the watch was ended: " + response.getCancelReason());
                }
                answers.accept(response);
                call.request(1);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                ended.accept("the watch was ended: " + status);
            }
        };
        call.start(listener, new Metadata());
        call.sendMessage(WatchRequest.newBuilder().setCreateRequest(request).build());
        call.request(1);
        return () -> {
            call.cancel("it is over", null);
            release(loop, client);
        };
    }

    private Route route(EventLoop loop, int client) {
        return new Route(loop, members.get(client % members.size()));
    }

    /** The member that a channel leads to, and the thread that serves it. */
    private record Route(EventLoop loop, URI member) {

        ManagedChannel open() {
            return NettyChannelBuilder.forAddress(member.getHost(), member.getPort())
                    .usePlaintext()
                    .eventLoopGroup(loop)
                    .channelType(EpollSocketChannel.class)
                    .directExecutor()
                    .maxInboundMessageSize(Integer.MAX_VALUE) // as etcd's own client
                    .build();
        }
    }
}

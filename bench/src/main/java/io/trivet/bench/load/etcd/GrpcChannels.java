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
import io.trivet.bench.load.generator.Connector;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The gRPC connections to the members of a cluster. All clients of a member share one, which is cheapest for both
 * sides.
 */
public final class GrpcChannels {
    private final List<URI> members;
    private final Map<URI, ManagedChannel> channels = new ConcurrentHashMap<>();

    /** @param members their addresses; clients are spread over all of them */
    public GrpcChannels(List<URI> members) {
        this.members = members;
    }

    /** Returns a connector for plain clients of etcd's API. */
    public Connector connector(boolean linearizable) {
        return (loop, client) -> new EtcdGrpc(channel(loop, client), linearizable);
    }

    /** Returns the connection to a client's member, and opens it if necessary. All clients must run on the same loop. */
    public ManagedChannel channel(EventLoop loop, int client) {
        return channels.computeIfAbsent(
                members.get(client % members.size()),
                member -> NettyChannelBuilder.forAddress(member.getHost(), member.getPort())
                        .usePlaintext()
                        .eventLoopGroup(loop)
                        .channelType(EpollSocketChannel.class)
                        .directExecutor()
                        .maxInboundMessageSize(Integer.MAX_VALUE) // as etcd's own client
                        .build());
    }

    /** Returns the connections to all members. */
    public List<ManagedChannel> all(EventLoop loop) {
        return IntStream.range(0, members.size())
                .mapToObj(member -> channel(loop, member))
                .toList();
    }

    /** Closes the connections. Later clients get new ones. */
    public void disconnect() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        channels.clear();
    }

    /**
     * Opens a watch on its own stream, over the connection to a client's member.
     *
     * @param responses receives each response, on the event loop thread
     * @param closed receives one sentence that says why the watch has closed, also when its client has cancelled it
     * @return cancels the watch
     */
    public Runnable watch(
            EventLoop loop,
            int client,
            WatchCreateRequest request,
            Consumer<WatchResponse> responses,
            Consumer<String> closed) {
        ClientCall<WatchRequest, WatchResponse> call =
                channel(loop, client).newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        ClientCall.Listener<WatchResponse> listener = new ClientCall.Listener<>() {
            @Override
            public void onMessage(WatchResponse response) {
                if (response.getCanceled()) {
                    closed.accept("the watch was ended: " + response.getCancelReason());
                }
                responses.accept(response);
                call.request(1);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                closed.accept("the watch was ended: " + status);
            }
        };
        call.start(listener, new Metadata());
        call.sendMessage(WatchRequest.newBuilder().setCreateRequest(request).build());
        call.request(1);
        return () -> call.cancel("it is over", null);
    }
}

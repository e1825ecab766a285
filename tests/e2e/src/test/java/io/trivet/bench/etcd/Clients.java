package io.trivet.bench.etcd;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.EquivalentAddressGroup;
import io.grpc.ManagedChannel;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.channels.ClosedChannelException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * gRPC clients of a cluster: one for each member alone, and one with the addresses of all members. The latter takes the
 * next connected member for each call, as the clients of etcd do. Safe for use by several threads.
 */
final class Clients implements AutoCloseable {

    private static final int LIMIT_SECONDS = 60;

    private static final String SCHEME = "members";

    static {
        NameResolverRegistry.getDefaultRegistry().register(new Addresses());
    }

    private final List<ManagedChannel> members;
    private final ManagedChannel all;

    Clients(List<URI> endpoints) {
        members = endpoints.stream()
                .map(member -> NettyChannelBuilder.forAddress(member.getHost(), member.getPort())
                        .usePlaintext()
                        .build())
                .toList();
        all = NettyChannelBuilder.forTarget(
                        endpoints.stream().map(URI::getAuthority).collect(Collectors.joining(",", SCHEME + ":///", "")))
                .defaultLoadBalancingPolicy("round_robin")
                .usePlaintext()
                .build();
    }

    ManagedChannel member(int number) {
        return members.get(number);
    }

    ManagedChannel all() {
        return all;
    }

    /** Makes a call, from protobuf's text format. */
    static Message call(Channel client, String name, String request) {
        return call(client, name, request, LIMIT_SECONDS);
    }

    private static Message call(Channel client, String name, String request, int seconds) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(seconds, TimeUnit.SECONDS);
        return ClientCalls.blockingServerStreamingCall(client, Rpc.named(name), options, Rpc.request(name, request))
                .next();
    }

    /** The code with which a call ends. */
    static String outcome(Channel client, String name, String request) {
        return outcome(client, name, request, LIMIT_SECONDS);
    }

    static String outcome(Channel client, String name, String request, int seconds) {
        try {
            call(client, name, request, seconds);
            return "OK";
        } catch (StatusRuntimeException e) {
            return code(e.getStatus());
        }
    }

    /** The code of a status. A client that writes as its connection is lost says UNKNOWN, and otherwise UNAVAILABLE. */
    static String code(Status status) {
        boolean isLost = status.getCause() instanceof ClosedChannelException;
        return (isLost ? Status.Code.UNAVAILABLE : status.getCode()).name();
    }

    /** As {@link #outcome}, in a thread of its own. */
    static CompletableFuture<String> pending(Channel client, String name, String request, int seconds) {
        return CompletableFuture.supplyAsync(
                () -> outcome(client, name, request, seconds), task -> new Thread(task, name).start());
    }

    @Override
    public void close() {
        members.forEach(ManagedChannel::shutdownNow);
        all.shutdownNow();
    }

    /** Resolves {@code members:///HOST:PORT,HOST:PORT} to these addresses. */
    private static final class Addresses extends NameResolverProvider {

        @Override
        protected boolean isAvailable() {
            return true;
        }

        @Override
        protected int priority() {
            return 0;
        }

        @Override
        public String getDefaultScheme() {
            return SCHEME;
        }

        @Override
        public NameResolver newNameResolver(URI target, NameResolver.Args args) {
            List<EquivalentAddressGroup> addresses = Arrays.stream(
                            target.getPath().substring(1).split(","))
                    .map(address -> URI.create("http://" + address))
                    .map(member ->
                            new EquivalentAddressGroup(new InetSocketAddress(member.getHost(), member.getPort())))
                    .toList();
            return new NameResolver() {
                @Override
                public String getServiceAuthority() {
                    return SCHEME;
                }

                @Override
                public void start(Listener2 listener) {
                    listener.onResult(ResolutionResult.newBuilder()
                            .setAddressesOrError(StatusOr.fromValue(addresses))
                            .build());
                }

                @Override
                public void shutdown() {
                    // there is nothing to end
                }
            };
        }
    }
}

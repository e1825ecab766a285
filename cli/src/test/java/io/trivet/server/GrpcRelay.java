package io.trivet.server;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.HandlerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** Passes gRPC on to a node, and lets a test see, hold or change each message. Methods are named without their service. */
final class GrpcRelay implements AutoCloseable {
    private static final MethodDescriptor.Marshaller<byte[]> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream in) {
            try {
                return in.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    };

    private final Map<String, UnaryOperator<byte[]>> requests = new ConcurrentHashMap<>();
    private final Map<String, UnaryOperator<byte[]>> responses = new ConcurrentHashMap<>();
    private final ManagedChannel channel;
    private final Server server;
    private final int port;

    GrpcRelay(TestNode node) throws IOException {
        channel = NettyChannelBuilder.forAddress("127.0.0.1", node.port())
                .usePlaintext()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0))
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .permitKeepAliveTime(1, TimeUnit.SECONDS)
                .fallbackHandlerRegistry(new HandlerRegistry() {
                    @Override
                    public ServerMethodDefinition<byte[], byte[]> lookupMethod(String name, String authority) {
                        return ServerMethodDefinition.create(
                                MethodDescriptor.newBuilder(BYTES, BYTES)
                                        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                                        .setFullMethodName(name)
                                        .build(),
                                GrpcRelay.this::pass);
                    }
                })
                .build()
                .start();
        port = server.getPort();
    }

    String url() {
        return "http://127.0.0.1:" + port;
    }

    <M extends Message> void onRequest(String method, M type, UnaryOperator<M> change) {
        requests.put(method, bytes -> change.apply(parse(type, bytes)).toByteArray());
    }

    <M extends Message> void onResponse(String method, M type, UnaryOperator<M> change) {
        responses.put(method, bytes -> change.apply(parse(type, bytes)).toByteArray());
    }

    @SuppressWarnings("unchecked") // the parser of a message returns its type
    private static <M extends Message> M parse(M type, byte[] bytes) {
        try {
            return (M) type.getParserForType().parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ServerCall.Listener<byte[]> pass(ServerCall<byte[], byte[]> from, Metadata headers) {
        String method = from.getMethodDescriptor().getBareMethodName();
        ClientCall<byte[], byte[]> to = channel.newCall(from.getMethodDescriptor(), CallOptions.DEFAULT);
        from.sendHeaders(new Metadata());
        to.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(byte[] message) {
                        from.sendMessage(responses
                                .getOrDefault(method, UnaryOperator.identity())
                                .apply(message));
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        from.close(status, new Metadata());
                    }
                },
                headers);
        to.request(Integer.MAX_VALUE);
        from.request(Integer.MAX_VALUE);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(byte[] message) {
                to.sendMessage(
                        requests.getOrDefault(method, UnaryOperator.identity()).apply(message));
            }

            @Override
            public void onHalfClose() {
                to.halfClose();
            }

            @Override
            public void onCancel() {
                to.cancel("the client has gone", null);
            }
        };
    }

    @Override
    public void close() {
        server.shutdownNow();
        channel.shutdownNow();
    }
}

package io.trivet.server.migrate;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.trivet.etcd.AuthenticateRequest;
import io.trivet.etcd.AuthenticateResponse;
import io.trivet.server.http.etcd.EtcdApi;
import io.trivet.server.migrate.CallException.Kind;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC connection to one node of a {@link Peer} at a time. A failed call is retried on the next node, so all calls
 * must be safe to retry.
 */
final class Connection implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final Duration ROTATION_PAUSE = Duration.ofMillis(250);
    private static final int MAX_MESSAGE_BYTES = 32 << 20;
    private static final int WINDOW_BYTES = 4 << 20;

    /** etcd closes a connection that pings more often than every 5 s. */
    private static final int PING_SECONDS = 10;

    private final Peer peer;
    private Duration timeout = TIMEOUT;
    private int current;
    private boolean hasResponded;
    private @Nullable ManagedChannel channel;

    /** The authentication token; null when a login is needed. */
    private @Nullable String token;

    /** The responses of a streaming call. */
    final class Responses<R> implements AutoCloseable {
        private final BlockingClientCall<Message, R> call;
        private final URI node = node();

        private Responses(BlockingClientCall<Message, R> call) {
            this.call = call;
        }

        /** Returns the next response, or null at the end of the stream. Fails after the timeout. */
        @Nullable R next(Duration wait) throws CallException, InterruptedException {
            try {
                return call.read(wait.toNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                throw lost("no response in time");
            } catch (StatusException e) {
                CallException failure = peer.explain(e.getStatus(), node, true);
                throw failure.kind() == Kind.UNAVAILABLE ? lost(String.valueOf(failure.getMessage())) : failure;
            }
        }

        /**
         * Waits for the next response of a stream that must stay open. It may be called from another thread, so it
         * leaves calling {@link #lost} to the caller.
         */
        R take() throws CallException, InterruptedException {
            try {
                R response = call.read();
                if (response == null) {
                    throw new CallException(Kind.UNAVAILABLE, "the stream was closed");
                }
                return response;
            } catch (StatusException e) {
                throw peer.explain(e.getStatus(), node, true);
            }
        }

        /** Moves the connection away from this stream's node, and returns the failure to throw. */
        CallException lost(String reason) {
            if (node.equals(node())) {
                switchNode();
            }
            return new CallException(
                    Kind.UNAVAILABLE, peer.name() + " has stopped sending: " + node + " (" + reason + ")");
        }

        @Override
        public void close() {
            call.cancel("no longer needed", null);
        }
    }

    Connection(Peer peer) {
        this.peer = peer;
    }

    /** Sets the timeout of subsequent calls. */
    void setTimeout(Duration timeout) {
        this.timeout = timeout;
    }

    /** The node that gets the next call, and that sent the last response. */
    URI node() {
        return peer.nodes().get(current);
    }

    <R extends Message> R call(String method, Message request, R type) throws CallException, InterruptedException {
        return callAll(method, List.of(request), type).get(0);
    }

    /** Sends all requests concurrently. Tries each node at most once. */
    <R extends Message> List<R> callAll(String method, List<? extends Message> requests, R type)
            throws CallException, InterruptedException {
        StringJoiner reasons = new StringJoiner(", ", peer.name() + " is unavailable: ", "");
        for (int tried = 0; tried < peer.nodes().size(); tried++) {
            try {
                return callLoggedIn(method, requests, type);
            } catch (StatusException e) {
                CallException failure = peer.explain(e.getStatus(), node(), hasResponded);
                if (failure.kind() != Kind.UNAVAILABLE) {
                    throw failure;
                }
                reasons.add(node() + " (" + failure.getMessage() + ")");
                switchNode();
            }
        }
        throw new CallException(Kind.UNAVAILABLE, reasons.toString());
    }

    private <R extends Message> List<R> callLoggedIn(String method, List<? extends Message> requests, R type)
            throws StatusException, InterruptedException {
        AuthenticateRequest login = peer.login();
        if (login == null) {
            return callWithToken(method, requests, type);
        } else if (token != null) {
            try {
                return send(method, requests, type);
            } catch (StatusException e) {
                if (!Peer.isAboutToken(e.getStatus())) {
                    throw e;
                }
                token = null;
            }
        }
        token = logIn(login);
        return send(method, requests, type);
    }

    /** Retries a refused token until the timeout if the peer has served this connection: the token may be in a rotation. */
    private <R extends Message> List<R> callWithToken(String method, List<? extends Message> requests, R type)
            throws StatusException, InterruptedException {
        long start = System.nanoTime();
        while (true) {
            String sent = peer.token().get();
            token = sent;
            try {
                return send(method, requests, type);
            } catch (StatusException e) {
                boolean mayBeRotating =
                        hasResponded && !sent.isEmpty() && e.getStatus().getCode() == Status.Code.UNAUTHENTICATED;
                if (!mayBeRotating || System.nanoTime() - start > timeout.toNanos()) {
                    throw e;
                }
                Thread.sleep(ROTATION_PAUSE);
            }
        }
    }

    private String logIn(AuthenticateRequest login) throws StatusException, InterruptedException {
        try {
            return send("etcdserverpb.Auth/Authenticate", List.of(login), AuthenticateResponse.getDefaultInstance())
                    .get(0)
                    .getToken();
        } catch (StatusException e) {
            if (String.valueOf(e.getStatus().getDescription()).contains("authentication is not enabled")) {
                return "";
            }
            throw e;
        }
    }

    private <R extends Message> List<R> send(String method, List<? extends Message> requests, R type)
            throws StatusException, InterruptedException {
        MethodDescriptor<Message, R> descriptor = descriptor(method, MethodDescriptor.MethodType.UNARY, type);
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
        List<Future<R>> calls = new ArrayList<>();
        for (Message request : requests) {
            calls.add(ClientCalls.futureUnaryCall(channel().newCall(descriptor, options), request));
        }
        List<R> responses = new ArrayList<>();
        try {
            for (Future<R> call : calls) {
                responses.add(call.get());
            }
        } catch (ExecutionException e) {
            throw Status.fromThrowable(e).asException();
        }
        hasResponded = true;
        return responses;
    }

    /**
     * Opens a stream. A call must have succeeded just before, so that a node is chosen and logged in to.
     *
     * @param isLast whether the request is the only one; a watch closes when its request stream does
     */
    <R extends Message> Responses<R> open(String method, Message request, boolean isLast, R type)
            throws CallException, InterruptedException {
        BlockingClientCall<Message, R> call = ClientCalls.blockingBidiStreamingCall(
                channel(), descriptor(method, MethodDescriptor.MethodType.BIDI_STREAMING, type), CallOptions.DEFAULT);
        Responses<R> responses = new Responses<>(call);
        try {
            call.write(request, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (StatusException | TimeoutException e) {
            responses.close();
            throw responses.lost("it takes no request");
        }
        if (isLast) {
            call.halfClose();
        }
        return responses;
    }

    private Channel channel() {
        if (channel == null) {
            channel = connect(node());
        }
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        headers.put(Metadata.Key.of(EtcdApi.MIGRATOR, Metadata.ASCII_STRING_MARSHALLER), "true");
        if (token != null && !token.isEmpty()) {
            headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        }
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private ManagedChannel connect(URI node) {
        boolean isPlain = node.getScheme().equals("http");
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(
                        node.getHost(), node.getPort() > 0 ? node.getPort() : isPlain ? 80 : 443)
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .flowControlWindow(WINDOW_BYTES)
                .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(PING_SECONDS, TimeUnit.SECONDS)
                .disableServiceConfigLookUp()
                .disableRetry();
        if (isPlain) {
            builder.usePlaintext();
        } else if (peer.tls() != null) {
            ApplicationProtocolConfig http2 = new ApplicationProtocolConfig(
                    ApplicationProtocolConfig.Protocol.ALPN,
                    ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                    ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                    "h2");
            builder.sslContext(new JdkSslContext(
                    peer.tls(), true, null, IdentityCipherSuiteFilter.INSTANCE, http2, ClientAuth.NONE, null, false));
        }
        return builder.build();
    }

    private static <R extends Message> MethodDescriptor<Message, R> descriptor(
            String method, MethodDescriptor.MethodType kind, R type) {
        return MethodDescriptor.<Message, R>newBuilder(
                        ProtoLiteUtils.<Message>marshaller(type), ProtoLiteUtils.marshaller(type))
                .setType(kind)
                .setFullMethodName(method)
                .build();
    }

    /**
     * Switches to the next node, with a new channel: a new channel connects at once, whereas a failed one would back
     * off. A stream on the old channel continues until it fails or is closed.
     */
    private void switchNode() {
        if (channel != null) {
            channel.shutdown();
            channel = null;
        }
        current = (current + 1) % peer.nodes().size();
    }

    @Override
    public void close() {
        if (channel != null) {
            channel.shutdownNow();
            channel = null;
        }
    }
}

package io.trivet.bench.crowd;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.trivet.bench.crowd.Deployment.Server;
import io.trivet.bench.etcd.Rpc;
import io.trivet.testing.Poll;
import io.trivet.torture.cluster.Unchecked;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * The threads, links and gRPC channels of some clients of one server. Calls have no deadline, which is gRPC's default. Thread-safe.
 */
final class Crowd implements AutoCloseable {
    /** Only a client that is never served waits so long. The server does not learn of it. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    final Server server;

    /** The requests that were refused as the manual describes for overload. */
    final AtomicInteger refusals = new AtomicInteger();

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<SlowLink> links = new ConcurrentLinkedQueue<>();
    private final Queue<ManagedChannel> channels = new ConcurrentLinkedQueue<>();

    /** What one of several clients does. */
    interface Client {
        void run(int number) throws Exception;
    }

    Crowd(Server server) {
        this.server = server;
    }

    /** Runs clients, each on a thread. The result fails as soon as one does. */
    CompletableFuture<Void> start(int count, Client client) {
        CompletableFuture<Void> all = new CompletableFuture<>();
        AtomicInteger left = new AtomicInteger(count);
        IntStream.range(0, count)
                .forEach(number -> threads.execute(() -> {
                    try {
                        client.run(number);
                        if (left.decrementAndGet() == 0) {
                            all.complete(null);
                        }
                    } catch (Exception | AssertionError e) {
                        all.completeExceptionally(e);
                    }
                }));
        return all.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    void run(int count, Client client) {
        start(count, client).join();
    }

    /** Waits for all results. If some fail, it throws with their number and the first failure. */
    static void awaitAll(String what, List<? extends CompletableFuture<?>> results) {
        List<Throwable> failures = results.stream()
                .map(result -> result.handle((value, failure) -> failure).join())
                .filter(Objects::nonNull)
                .toList();
        if (!failures.isEmpty()) {
            throw new IllegalStateException(
                    failures.size() + " of " + results.size() + " " + what + " failed", failures.get(0));
        }
    }

    SlowLink link(double mbitPerSecond) {
        SlowLink link = Unchecked.get(() -> new SlowLink(server.address(), mbitPerSecond, threads));
        links.add(link);
        return link;
    }

    ManagedChannel connect() {
        return connect(server.address());
    }

    ManagedChannel connect(URI address) {
        Metadata headers = new Metadata();
        server.token()
                .ifPresent(secret -> headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), secret));
        ManagedChannel channel = Grpc.newChannelBuilderForAddress(address.getHost(), address.getPort(), credentials())
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
        channels.add(channel);
        return channel;
    }

    private ChannelCredentials credentials() {
        return server.authority()
                .map(file -> Unchecked.get(() -> TlsChannelCredentials.newBuilder()
                        .trustManager(file.toFile())
                        .build()))
                .orElseGet(InsecureChannelCredentials::create);
    }

    /** @param request in protobuf's text format */
    Message call(ManagedChannel channel, String method, String request) {
        return call(channel, method, Rpc.request(method, request));
    }

    /** Calls until the server does not refuse. */
    Message call(ManagedChannel channel, String method, Message request) {
        while (true) {
            try {
                return attempt(channel, method, request).join();
            } catch (CompletionException e) {
                countRefusal(method, e);
                Poll.pause(Duration.ofSeconds(1));
            }
        }
    }

    /** Calls once, and cancels the call if it has no response in time. */
    void callOrCancel(ManagedChannel channel, String method, Message request, Duration timeout) {
        try {
            attempt(channel, method, request)
                    .completeOnTimeout(request, timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException e) {
            countRefusal(method, e);
            Poll.pause(timeout);
        }
    }

    private void countRefusal(String method, CompletionException failure) {
        if (!isRefusal(Status.fromThrowable(failure))) {
            throw new IllegalStateException(method + " failed", failure.getCause());
        }
        refusals.incrementAndGet();
    }

    /** Calls once. Completing or cancelling the result cancels the call. */
    static CompletableFuture<Message> attempt(ManagedChannel channel, String method, Message request) {
        CompletableFuture<Message> result = new CompletableFuture<>();
        ClientCall<Message, Message> call = channel.newCall(Rpc.named(method), CallOptions.DEFAULT);
        ListenableFuture<Message> response = ClientCalls.futureUnaryCall(call, request);
        response.addListener(
                () -> {
                    try {
                        result.complete(Futures.getDone(response));
                    } catch (ExecutionException e) {
                        result.completeExceptionally(e.getCause());
                    } catch (CancellationException e) {
                        result.cancel(false);
                    }
                },
                Runnable::run);
        result.whenComplete((message, failure) -> response.cancel(true));
        return result;
    }

    static boolean isRefusal(Status status) {
        return String.valueOf(status.getDescription()).contains("too many requests");
    }

    @Override
    public void close() {
        threads.shutdownNow();
        channels.forEach(ManagedChannel::shutdownNow);
        links.forEach(link -> Unchecked.run(link::close));
    }
}

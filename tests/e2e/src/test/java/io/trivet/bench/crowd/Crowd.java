package io.trivet.bench.crowd;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.trivet.bench.etcd.Rpc;
import io.trivet.testing.Poll;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Unchecked;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/** The connections and threads of many clients of one node. It repeats what the node refuses as the manual says, and counts that. */
final class Crowd implements AutoCloseable {
    /** Only a client that is never served waits so long. */
    static final Duration PATIENCE = Duration.ofMinutes(3);

    /** Of calls and streams over gRPC, which etcd would have served. */
    final AtomicInteger etcdRefusals = new AtomicInteger();

    final AtomicInteger httpRefusals = new AtomicInteger();
    final Map<ManagedChannel, Integer> refusedWatches = new ConcurrentHashMap<>();

    /**
     * Parses the events of all watches. Thirty large ones at once would stop this JVM for seconds of garbage collection, and with it all
     * clients, which the node then disconnects.
     */
    final Executor events = new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>());

    private final URI node;
    private final ChannelCredentials credentials;
    private final Optional<String> token;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final SlowLink slow;
    private final Queue<ManagedChannel> open = new ConcurrentLinkedQueue<>();

    /** What one of several clients does. */
    interface Client {
        void run(int number) throws Exception;
    }

    /** A response whose body is still to be read. */
    record Reply(int status, InputStream body) {
        boolean isRefused() {
            return status == 503 || status == 429;
        }

        /** Reads all of the body, and returns its length. */
        long drain() throws IOException {
            try (body) {
                return body.transferTo(OutputStream.nullOutputStream());
            }
        }
    }

    Crowd(NodeProcess process) throws IOException {
        this.node = process.http();
        this.token = option(process, "--token-file")
                .map(file -> Unchecked.get(() -> Files.readString(file).strip()));
        this.credentials = option(process, "--ca")
                .map(file -> Unchecked.get(() -> TlsChannelCredentials.newBuilder()
                        .trustManager(file.toFile())
                        .build()))
                .orElseGet(InsecureChannelCredentials::create);
        this.slow = new SlowLink(node, threads);
    }

    private static Optional<Path> option(NodeProcess process, String name) {
        return process.endpoint().stream()
                .dropWhile(word -> !word.equals(name))
                .skip(1)
                .findFirst()
                .map(Path::of);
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
        return all.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    void run(int count, Client client) {
        start(count, client).join();
    }

    ManagedChannel connect(boolean isSlow) {
        URI to = isSlow ? slow.address() : node;
        Metadata headers = new Metadata();
        token.ifPresent(secret -> headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), secret));
        ManagedChannel channel = Grpc.newChannelBuilderForAddress(to.getHost(), to.getPort(), credentials)
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
        open.add(channel);
        return channel;
    }

    /** @param request in protobuf's text format */
    Message call(ManagedChannel channel, String method, String request) {
        return call(channel, method, Rpc.request(method, request));
    }

    Message call(ManagedChannel channel, String method, Message request) {
        while (true) {
            long begun = System.nanoTime();
            try {
                return ClientCalls.blockingUnaryCall(
                        channel,
                        Rpc.named(method),
                        CallOptions.DEFAULT.withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS),
                        request);
            } catch (StatusRuntimeException e) {
                if (!isRefusal(e.getStatus())) {
                    throw e;
                }
                if (etcdRefusals.incrementAndGet() <= 10) {
                    System.out.printf(
                            "  refused: %s of %d bytes, after %.1f s%n",
                            method, request.getSerializedSize(), (System.nanoTime() - begun) / 1e9);
                }
                Poll.pause(Duration.ofSeconds(1));
            }
        }
    }

    static boolean isRefusal(Status status) {
        return String.valueOf(status.getDescription()).contains("too many requests");
    }

    /** Sends a request until it is not refused. */
    Reply send(boolean isSlow, String method, String target, byte[] body) throws IOException {
        while (true) {
            Reply reply = sendOnce(isSlow, method, target, body);
            if (!reply.isRefused()) {
                return reply;
            }
            Poll.pause(Duration.ofSeconds(1));
        }
    }

    /** Each request has a connection of its own, and a timeout that leaves the machine's speed out of the test. */
    Reply sendOnce(boolean isSlow, String method, String target, byte[] body) throws IOException {
        URI uri = (isSlow ? slow.address() : node).resolve(target + (target.contains("?") ? "&" : "?") + "timeout=30s");
        HttpURLConnection http = open(uri);
        http.setRequestMethod(method);
        http.setRequestProperty("Accept", "application/x-ndjson");
        http.setRequestProperty("Connection", "close");
        if (body.length > 0) {
            http.setRequestProperty("Content-Type", "application/json");
            http.setDoOutput(true);
            http.setFixedLengthStreamingMode(body.length);
            http.getOutputStream().write(body);
        }
        int status = http.getResponseCode();
        InputStream content = status < 400 ? http.getInputStream() : http.getErrorStream();
        if (status >= 429) {
            try (content) {
                String problem = new String(content.readAllBytes(), StandardCharsets.UTF_8);
                assertTrue(
                        status <= 503 && problem.contains(status == 429 ? "backup_running" : "overloaded"),
                        target + ": " + problem);
            }
            httpRefusals.incrementAndGet();
            return new Reply(status, InputStream.nullInputStream());
        }
        return new Reply(status, content);
    }

    String metrics() throws IOException {
        try (InputStream text = open(node.resolve("/metrics")).getInputStream()) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private HttpURLConnection open(URI uri) throws IOException {
        HttpURLConnection http = (HttpURLConnection) uri.toURL().openConnection();
        if (http instanceof HttpsURLConnection https) { // otherwise it trusts only the first cluster of this JVM
            https.setSSLSocketFactory((SSLSocketFactory) SSLSocketFactory.getDefault());
        }
        token.ifPresent(secret -> http.setRequestProperty("Authorization", "Bearer " + secret));
        return http;
    }

    @Override
    public void close() throws IOException {
        threads.shutdownNow();
        open.forEach(ManagedChannel::shutdownNow);
        slow.close();
    }
}

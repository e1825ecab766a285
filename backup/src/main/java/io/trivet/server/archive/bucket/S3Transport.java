package io.trivet.server.archive.bucket;

import io.trivet.server.archive.bucket.S3Proxy.Route;
import io.trivet.server.concurrent.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpResponse;

/**
 * Sends the SDK's requests with the JDK's HTTP client, and follows no redirect. The SDK's own blocking clients wait for
 * ever when a server stops reading, and ignore interrupts. Here every wait fails after the timeout without progress, on
 * an interrupt, and on {@link #close}.
 */
final class S3Transport implements SdkHttpClient {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final long TICK_MILLIS = 100;

    /**
     * Multiplies the timeout while a server assembles the parts of a multipart upload, during which it may be silent.
     */
    private static final int TIMEOUTS_TO_COMPLETE = 10;

    private static final Set<String> SET_BY_CLIENT = Set.of("host", "content-length", "connection", "expect");

    private final HttpClient client;

    /**
     * One thread for each caller that waits for a response. {@code sendAsync} would need the common pool, or start a thread for each
     * response.
     */
    private final ExecutorService senders = Executors.newCachedThreadPool(Threads.named("trivet-s3"));

    private final Duration timeout;
    private final S3Proxy proxy;
    private volatile @Nullable Route route;
    private volatile boolean isClosed;

    S3Transport(SSLContext tls, S3Proxy proxy, Duration timeout) {
        this.client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER)
                .connectTimeout(CONNECT_TIMEOUT)
                .sslContext(tls)
                .proxy(proxy)
                .build();
        this.proxy = proxy;
        this.timeout = timeout;
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        return new Exchange(request);
    }

    /** The proxy of the latest request, for messages. */
    @Nullable Route route() {
        return route;
    }

    /** Names the proxy in a message. Empty without a proxy. */
    String via() {
        Route latest = route;
        return latest == null ? "" : " via " + latest;
    }

    /** Whether the transport is closed or this thread is interrupted, so that its calls can only fail. */
    boolean isStopped() {
        return isClosed || Thread.currentThread().isInterrupted();
    }

    @Override
    public void close() {
        isClosed = true;
    }

    /** A wait that blocks for at most one tick. */
    @FunctionalInterface
    private interface Wait<T> {
        /** Returns null if there is no result yet. */
        @Nullable T poll() throws IOException, InterruptedException;
    }

    /** One request and its response. The client's threads read the request's body, and fill the queue. */
    private final class Exchange implements ExecutableHttpRequest {
        private final HttpExecuteRequest request;
        private final AtomicLong sentBytes = new AtomicLong();
        private volatile boolean isAborted;

        Exchange(HttpExecuteRequest request) {
            this.request = request;
        }

        @Override
        public HttpExecuteResponse call() throws IOException {
            requireRunning();
            SdkHttpRequest head = request.httpRequest();
            boolean completes = head.method() == SdkHttpMethod.POST
                    && head.rawQueryParameters().containsKey("uploadId");
            Body body = new Body();
            HttpRequest translated = translate(head);
            var pending = senders.submit(() -> send(translated));
            HttpResponse<Flow.Publisher<List<ByteBuffer>>> response;
            try {
                response = await(timeout.multipliedBy(completes ? TIMEOUTS_TO_COMPLETE : 1), () -> poll(pending));
            } catch (IOException e) {
                pending.cancel(true); // closes the connection
                throw e;
            }
            if (response.body() != null) { // null if a proxy refuses the tunnel
                response.body().subscribe(body);
            }
            if (response.statusCode() == 407) {
                body.close();
                throw AwsSettings.refused(Objects.toString(route, "a proxy")
                        + " requires a valid user and password; give them in its URL");
            }
            return HttpExecuteResponse.builder()
                    .response(SdkHttpResponse.builder()
                            .statusCode(response.statusCode())
                            .headers(response.headers().map())
                            .build())
                    .responseBody(AbortableInputStream.create(body, body::close))
                    .build();
        }

        /**
         * Sends the request, and rethrows the original failure. The blocking send throws a copy, which preserves only a
         * few exception types.
         */
        private HttpResponse<Flow.Publisher<List<ByteBuffer>>> send(HttpRequest translated)
                throws IOException, InterruptedException {
            try {
                return client.send(translated, HttpResponse.BodyHandlers.ofPublisher());
            } catch (IOException e) {
                throw e.getCause() instanceof IOException original ? original : e;
            }
        }

        private HttpRequest translate(SdkHttpRequest head) {
            long length =
                    Long.parseLong(head.firstMatchingHeader("Content-Length").orElse("0"));
            ContentStreamProvider content = request.contentStreamProvider().orElse(null);
            BodyPublisher body = content == null || length == 0
                    ? BodyPublishers.noBody()
                    : BodyPublishers.fromPublisher(
                            BodyPublishers.ofInputStream(() -> counted(content.newStream())), length);
            // The JDK would send an empty path to a proxy.
            URI url = URI.create(head.getUri().toString().replaceFirst("^\\w+://[^/?]++(?!/)", "$0/"));
            HttpRequest.Builder builder =
                    HttpRequest.newBuilder(url).method(head.method().name(), body);
            head.forEachHeader((name, values) -> {
                if (!SET_BY_CLIENT.contains(name.toLowerCase(Locale.ROOT))) {
                    values.forEach(value -> builder.header(name, value));
                }
            });
            Route chosen = proxy.route(url);
            route = chosen;
            if (chosen != null && chosen.authorization() != null) { // bin/trivet allows it for CONNECT too
                builder.header("Proxy-Authorization", chosen.authorization());
            }
            return builder.build();
        }

        private InputStream counted(InputStream content) {
            return new BlockStream() {
                @Override
                int readSome(byte[] bytes, int offset, int length) throws IOException {
                    int count = content.read(bytes, offset, length);
                    sentBytes.addAndGet(Math.max(count, 0));
                    return count;
                }
            };
        }

        private <T> @Nullable T poll(Future<T> pending) throws IOException, InterruptedException {
            try {
                return pending.get(TICK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                return null;
            } catch (ExecutionException e) {
                throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
            }
        }

        private <T> T await(Duration limit, Wait<T> wait) throws IOException {
            try {
                for (long idleMillis = 0; idleMillis < limit.toMillis(); ) {
                    requireRunning();
                    long before = sentBytes.get();
                    T result = wait.poll();
                    if (result != null) {
                        return result;
                    }
                    idleMillis = sentBytes.get() == before ? idleMillis + TICK_MILLIS : 0;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                requireRunning();
            }
            throw new HttpTimeoutException("it has neither read nor sent anything for " + limit.toSeconds() + " s");
        }

        private void requireRunning() throws InterruptedIOException {
            if (isAborted || isStopped()) {
                throw new InterruptedIOException("the call was interrupted");
            }
        }

        @Override
        public void abort() {
            isAborted = true;
        }

        /** The response body. Unlike the JDK's stream, it has a timeout. It prefetches one list of buffers. */
        private final class Body extends BlockStream implements Flow.Subscriber<List<ByteBuffer>> {
            private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
            private final BlockingQueue<Signal> signals = new LinkedBlockingQueue<>();
            private final Deque<ByteBuffer> received = new ArrayDeque<>();
            private @Nullable Signal last;

            @Override
            int readSome(byte[] bytes, int offset, int length) throws IOException {
                while (received.isEmpty()) {
                    Signal signal = last != null
                            ? last
                            : await(timeout, () -> signals.poll(TICK_MILLIS, TimeUnit.MILLISECONDS));
                    if (signal.buffers == null) {
                        last = signal;
                        if (signal.failure != null) {
                            throw new IOException(signal.failure.getMessage(), signal.failure);
                        }
                        return -1;
                    }
                    signal.buffers.stream().filter(ByteBuffer::hasRemaining).forEach(received::add);
                    subscription.join().request(1);
                }
                ByteBuffer first = received.element();
                int count = Math.min(length, first.remaining());
                first.get(bytes, offset, count);
                if (!first.hasRemaining()) {
                    received.remove();
                }
                return count;
            }

            @Override
            public void onSubscribe(Flow.Subscription given) {
                subscription.complete(given);
                given.request(1);
            }

            @Override
            public void onNext(List<ByteBuffer> buffers) {
                signals.add(new Signal(buffers, null));
            }

            @Override
            public void onError(Throwable failure) {
                signals.add(new Signal(null, failure));
            }

            @Override
            public void onComplete() {
                signals.add(new Signal(null, null));
            }

            /** Closes the connection, unless the response is complete. */
            @Override
            public void close() {
                isAborted = true;
                if (signals.stream().allMatch(signal -> signal.buffers != null) && last == null) {
                    subscription.thenAccept(Flow.Subscription::cancel);
                }
            }
        }
    }

    /** Buffers of a response body, or its failure. If both are null, the body is complete. */
    private record Signal(
            @Nullable List<ByteBuffer> buffers, @Nullable Throwable failure) {}
}

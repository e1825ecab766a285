package io.trivet.client.http.wire;

import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.function.BiFunction;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** The connections of one client, and what they share. The public methods are thread-safe, and do not block. */
public final class HttpConnections implements AutoCloseable {
    private final EventLoop loop;
    private final Executor blocking;
    private final BiFunction<Duration, Runnable, Future<?>> timers;
    private final @Nullable SSLContext tls;
    private final Duration connectTimeout;
    private final Map<URI, ConnectionPool> pools = new HashMap<>();

    /**
     * @param thread creates the I/O thread
     * @param blocking resolves names, one at a time for each node, and verifies certificates
     * @param timers runs a task after a delay
     * @param tls null if no node has TLS
     * @param connectTimeout for one address, with the TLS handshake
     */
    public HttpConnections(
            ThreadFactory thread,
            Executor blocking,
            BiFunction<Duration, Runnable, Future<?>> timers,
            @Nullable SSLContext tls,
            Duration connectTimeout) {
        this.loop = EventLoop.start(thread);
        this.blocking = blocking;
        this.timers = timers;
        this.tls = tls;
        this.connectTimeout = connectTimeout;
    }

    /**
     * @param nextAddress how long to wait for a connection before the node's next address is tried as well
     * @param isUrgent whether it gets a connection before other requests that wait for one
     */
    public void send(Request request, Duration nextAddress, boolean isUrgent) {
        loop.execute(() -> {
            try {
                pool(request.node()).send(request, nextAddress, isUrgent);
            } catch (RuntimeException e) {
                request.response().completeExceptionally(e);
            }
        });
    }

    /** Closes the connections that have been idle for longer than the one on which a request has got no response. */
    public void closeIdleOlderThan(Request unanswered) {
        loop.execute(() -> pool(unanswered.node()).closeIdleBefore(unanswered.idleNumber));
    }

    /** Closes a node's idle connections, so that the next request gets a new one, or one that has just responded. */
    public void closeIdle(URI node) {
        loop.execute(() -> pool(node).closeIdle());
    }

    private ConnectionPool pool(URI node) {
        return pools.computeIfAbsent(node, same -> new ConnectionPool(this, Origin.of(node)));
    }

    /** Runs a task on the I/O thread after a delay. It may still run shortly after it was cancelled. */
    Future<?> after(Duration delay, Runnable task) {
        return timers.apply(delay, () -> loop.execute(task));
    }

    EventLoop loop() {
        return loop;
    }

    Executor blocking() {
        return blocking;
    }

    SSLContext tls() {
        return Objects.requireNonNull(tls, "this client has no TLS");
    }

    Duration connectTimeout() {
        return connectTimeout;
    }

    /** Closes all connections. Requests in progress never complete, so they must be cancelled first. */
    @Override
    public void close() {
        loop.execute(() -> {
            try (loop) {
                pools.values().forEach(ConnectionPool::closeIdle); // with close_notify (RFC 9112, 9.8)
            }
        });
    }
}

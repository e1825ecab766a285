package io.trivet.client.http.wire;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpConnectTimeoutException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Opens one connection to any address of a host, as in RFC 8305. It tries the next address when one fails or is slow, and keeps the first
 * connection that is ready. I/O thread only.
 */
final class Dialer {
    /** Creates a connection that is not opened yet. */
    interface Factory {
        Connection create() throws IOException;
    }

    /** The first connection that became ready. */
    record Dialed(Connection connection, InetAddress address) {}

    private final HttpConnections context;
    private final Factory factory;
    private final int port;
    private final Duration delay;
    private final Queue<InetAddress> untried = new ArrayDeque<>();
    private final List<Connection> opening = new ArrayList<>();
    private final CompletableFuture<Dialed> result = new CompletableFuture<>();
    private Future<?> next = CompletableFuture.completedFuture(null);
    private @Nullable Throwable reason;

    /** @param delay how long an address may take before the next one is tried as well */
    Dialer(HttpConnections context, Factory factory, int port, Duration delay) {
        this.context = context;
        this.factory = factory;
        this.port = port;
        this.delay = delay;
        result.whenComplete((dialed, failure) -> {
            next.cancel(false);
            List.copyOf(opening).forEach(Connection::close);
        });
    }

    /** The result. Cancelling it on the I/O thread closes all connections. */
    CompletableFuture<Dialed> result() {
        return result;
    }

    void dial(List<InetAddress> addresses) {
        untried.addAll(addresses);
        tryNext();
    }

    private void tryNext() {
        next.cancel(false);
        if (result.isDone()) {
            return;
        }
        InetAddress address = untried.poll();
        if (address != null) {
            if (!untried.isEmpty()) {
                next = context.after(delay, this::tryNext);
            }
            open(address);
        } else if (opening.isEmpty() && reason != null) {
            result.completeExceptionally(reason);
        }
    }

    private void open(InetAddress address) {
        Connection connection;
        try {
            connection = factory.create();
        } catch (IOException | RuntimeException e) { // such as without a free file descriptor
            failed(e);
            return;
        }
        opening.add(connection);
        Future<?> timeout = context.after(context.connectTimeout(), () -> {
            if (opening.contains(connection)) {
                connection.close(new HttpConnectTimeoutException("no connection within the connect timeout"));
            }
        });
        connection.open(new InetSocketAddress(address, port)).whenComplete((opened, failure) -> {
            timeout.cancel(false);
            opening.remove(connection);
            if (failure == null) {
                result.complete(new Dialed(connection, address));
            } else {
                failed(failure);
            }
        });
    }

    /** Any other failure says more than a refused connection. */
    private void failed(Throwable failure) {
        if (reason == null || reason instanceof ConnectException) {
            reason = failure;
        }
        tryNext();
    }
}

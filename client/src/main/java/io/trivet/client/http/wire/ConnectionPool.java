package io.trivet.client.http.wire;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The connections to one node. A request that finds none idle takes the next one that is opened or freed, and urgent requests come first.
 * So a burst of calls does not put its handshakes before a renewal. I/O thread only.
 */
final class ConnectionPool {
    /** Nodes and load balancers keep an idle connection for longer. Programs have set the JDK's property for this client. */
    private static final Duration IDLE_TIMEOUT =
            Duration.ofSeconds(Long.getLong("jdk.httpclient.keepalive.timeout", 30));

    /** Each TLS handshake costs both sides milliseconds of CPU time. */
    private static final int MAX_DIALS = 16;

    private final HttpConnections context;
    private final boolean hasTls;
    private final String host;
    private final int port;

    /** The most recently used connection is the first, so that spare ones expire. */
    private final Deque<Idle> idle = new ArrayDeque<>();

    private final NavigableSet<Waiter> waiting = new TreeSet<>(
            Comparator.comparing((Waiter waiter) -> !waiter.isUrgent).thenComparingLong(Waiter::arrival));
    private final Deque<Dialer> dials = new ArrayDeque<>();
    private long arrivals;

    /** One lookup at a time, so that a hung resolver takes one thread for each node. */
    private CompletableFuture<List<InetAddress>> lookup = CompletableFuture.completedFuture(List.of());

    /** The address of the last new connection. */
    private @Nullable InetAddress preferred;

    private record Waiter(Request request, Duration nextAddress, boolean isUrgent, long arrival) {}

    private final class Idle {
        final Connection connection;
        final Future<?> expiry;

        Idle(Connection connection) {
            this.connection = connection;
            this.expiry = context.after(IDLE_TIMEOUT, () -> {
                if (idle.removeLastOccurrence(this)) {
                    connection.close();
                }
            });
        }
    }

    /** {@link URI} parses no host with an underscore, such as Docker Compose makes. So the authority is split here. */
    ConnectionPool(HttpConnections context, URI node) {
        this.context = context;
        this.hasTls = node.getScheme().equals("https");
        String authority = node.getRawAuthority();
        int colon = authority.lastIndexOf(':');
        boolean hasPort = colon > authority.lastIndexOf(']');
        this.host = (hasPort ? authority.substring(0, colon) : authority).replaceAll("[\\[\\]]", "");
        int defaultPort = hasTls ? 443 : 80;
        this.port = hasPort ? Integer.parseInt(authority.substring(colon + 1)) : defaultPort;
    }

    void send(Request request, Duration nextAddress, boolean isUrgent) {
        for (Idle next = idle.poll(); next != null; next = idle.poll()) {
            next.expiry.cancel(false);
            if (next.connection.isOpen()) {
                next.connection.send(request);
                return;
            }
        }
        Waiter waiter = new Waiter(request, nextAddress, isUrgent, arrivals++);
        waiting.add(waiter);
        request.response().whenCompleteAsync((response, failure) -> leave(waiter), context.loop());
        dialForWaiters();
    }

    /** A dial that a request has given up on may be stuck, and must not hold up the next request. */
    private void leave(Waiter waiter) {
        if (waiting.remove(waiter) && dials.size() > waiting.size()) {
            dials.element().result().cancel(false);
        }
    }

    private void release(Connection connection) {
        Waiter next = waiting.pollFirst();
        if (next == null) {
            idle.push(new Idle(connection));
        } else {
            connection.send(next.request);
        }
    }

    private void dialForWaiters() {
        while (dials.size() < Math.min(MAX_DIALS, waiting.size())) {
            dial(waiting.first().nextAddress);
        }
    }

    private void dial(Duration nextAddress) {
        Dialer dialer = new Dialer(context, this::newConnection, port, nextAddress);
        long arrivedBefore = arrivals;
        dials.add(dialer);
        dialer.result().whenComplete((dialed, failure) -> {
            dials.remove(dialer);
            if (failure == null) {
                preferred = dialed.address();
                release(dialed.connection());
            } else if (!dialer.result().isCancelled()) {
                fail(arrivedBefore, failure);
            }
            dialForWaiters();
        });
        addresses().thenAcceptAsync(dialer::dial, context.loop()).exceptionally(failure -> {
            context.loop().execute(() -> dialer.result().completeExceptionally(failure));
            return null;
        });
    }

    /** A failed dial says nothing about requests that came after it began. */
    private void fail(long arrivedBefore, Throwable failure) {
        for (Waiter waiter : List.copyOf(waiting)) {
            if (waiter.arrival < arrivedBefore) {
                waiting.remove(waiter);
                waiter.request.response().completeExceptionally(failure);
            }
        }
    }

    private CompletableFuture<List<InetAddress>> addresses() {
        if (lookup.isDone()) {
            CompletableFuture<List<InetAddress>> begun = new CompletableFuture<>();
            Comparator<InetAddress> preferredFirst = preferredFirst(preferred);
            context.blocking().execute(() -> {
                try {
                    begun.complete(Stream.of(InetAddress.getAllByName(host))
                            .sorted(preferredFirst)
                            .toList());
                } catch (UnknownHostException | RuntimeException e) {
                    begun.completeExceptionally(new ConnectException(e.getMessage()).initCause(e));
                }
            });
            lookup = begun;
        }
        return lookup;
    }

    private static Comparator<InetAddress> preferredFirst(@Nullable InetAddress preferred) {
        return Comparator.comparing(address -> !address.equals(preferred));
    }

    private Connection newConnection() throws IOException {
        SocketChannel socket = SocketChannel.open();
        try {
            Conduit conduit = hasTls ? new TlsConduit(socket, context.tls(), host, port) : Conduit.plain(socket);
            return new Connection(context.loop(), context.blocking(), socket, conduit, this::release);
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }
}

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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The connections to one node. I/O thread only. */
final class ConnectionPool {
    /** Nodes and load balancers keep an idle connection for longer. Programs have set the JDK's property for this client. */
    private static final Duration IDLE_TIMEOUT =
            Duration.ofSeconds(Long.getLong("jdk.httpclient.keepalive.timeout", 30));

    private final HttpConnections context;
    private final boolean hasTls;
    private final String host;
    private final int port;

    /** The most recently used connection is the first, so that spare ones expire. */
    private final Deque<Idle> idle = new ArrayDeque<>();

    /** One lookup at a time, so that a hung resolver takes one thread for each node. */
    private CompletableFuture<List<InetAddress>> lookup = CompletableFuture.completedFuture(List.of());

    /** The address of the last new connection. */
    private @Nullable InetAddress preferred;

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

    void send(Request request, Duration nextAddress) {
        for (Idle next = idle.poll(); next != null; next = idle.poll()) {
            next.expiry.cancel(false);
            if (next.connection.isOpen()) {
                next.connection.send(request);
                return;
            }
        }
        dial(request, nextAddress);
    }

    private void dial(Request request, Duration nextAddress) {
        Dialer dialer = new Dialer(context, this::newConnection, port, nextAddress);
        request.response()
                .whenCompleteAsync((response, failure) -> dialer.result().cancel(false), context.loop());
        dialer.result().whenComplete((dialed, failure) -> {
            if (failure == null) {
                preferred = dialed.address();
                dialed.connection().send(request);
            } else {
                request.response().completeExceptionally(failure);
            }
        });
        addresses().thenAcceptAsync(dialer::dial, context.loop()).exceptionally(failure -> {
            request.response().completeExceptionally(failure);
            return null;
        });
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
            return new Connection(
                    context.loop(), context.blocking(), socket, conduit, free -> idle.push(new Idle(free)));
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }
}

package io.trivet.client.http.wire;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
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
 * The connections to one node. A request that finds none idle takes the next one that is opened or freed. Urgent requests come first, and
 * streams last, as they keep their connection. So a burst of calls or watches does not put its handshakes before a renewal. I/O thread
 * only.
 *
 * <p>An idle connection can die unnoticed, as when a NAT forgets it, and those that have been idle for longer have then probably died too.
 * So <b>one unanswered request must close them all</b>, or each retry would take the next.
 */
final class ConnectionPool {
    /**
     * How long an idle connection is kept. Nodes and load balancers keep it for longer. The JDK's property applies, as
     * programs have set it for this client.
     */
    private static final Duration IDLE_TIMEOUT =
            Duration.ofSeconds(Long.getLong("jdk.httpclient.keepalive.timeout", 30));

    /** Each TLS handshake costs both sides milliseconds of CPU time. So dials follow TCP's slow start: each success allows one more. */
    private static final int INITIAL_WINDOW = 16;

    private final HttpConnections context;
    private final Origin origin;

    /** The most recently used connection is the first, so that spare ones expire. */
    private final Deque<Idle> idle = new ArrayDeque<>();

    private final NavigableSet<Waiter> waiting = new TreeSet<>(Comparator.comparing((Waiter waiter) -> !waiter.isUrgent)
            .thenComparing(waiter -> waiter.request.isStreamed())
            .thenComparingLong(Waiter::arrival));
    private final Deque<Dialer> dials = new ArrayDeque<>();
    private int window = INITIAL_WINDOW;
    private long arrivals;
    private long releases;

    /** One lookup at a time, so that a hung resolver takes one thread for each node. */
    private CompletableFuture<List<InetAddress>> lookup = CompletableFuture.completedFuture(List.of());

    /** The address of the last new connection. */
    private @Nullable InetAddress preferred;

    private record Waiter(Request request, Duration nextAddress, boolean isUrgent, long arrival) {}

    private final class Idle {
        final Connection connection;
        final long number = releases;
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

    ConnectionPool(HttpConnections context, Origin origin) {
        this.context = context;
        this.origin = origin;
    }

    void send(Request request, Duration nextAddress, boolean isUrgent) {
        for (Idle next = idle.poll(); next != null; next = idle.poll()) {
            next.expiry.cancel(false);
            if (next.connection.isOpen()) {
                request.idleNumber = next.number;
                next.connection.send(request);
                return;
            }
        }
        Waiter waiter = new Waiter(request, nextAddress, isUrgent, arrivals++);
        waiting.add(waiter);
        request.response().whenCompleteAsync((response, failure) -> leave(waiter), context.loop());
        dialForWaiters();
    }

    /** Closes the connections that became idle before the one with this number. */
    void closeIdleBefore(long number) {
        while (!idle.isEmpty() && idle.getLast().number < number) {
            Idle oldest = idle.removeLast();
            oldest.expiry.cancel(false);
            oldest.connection.close();
        }
    }

    void closeIdle() {
        closeIdleBefore(Long.MAX_VALUE);
    }

    /** A dial that a request has given up on may be stuck, and must not hold up the next request. */
    private void leave(Waiter waiter) {
        if (waiting.remove(waiter) && dials.size() > waiting.size()) {
            dials.element().result().cancel(false);
        }
    }

    private void release(Connection connection) {
        releases++;
        Waiter next = waiting.pollFirst();
        if (next == null) {
            idle.push(new Idle(connection));
        } else {
            connection.send(next.request);
        }
    }

    private void dialForWaiters() {
        if (dials.isEmpty()) {
            window = INITIAL_WINDOW;
        }
        while (dials.size() < Math.min(window, waiting.size())) {
            dial(waiting.first().nextAddress);
        }
    }

    private void dial(Duration nextAddress) {
        Dialer dialer = new Dialer(context, this::newConnection, origin.port(), nextAddress);
        long releasesBefore = releases;
        dials.add(dialer);
        dialer.result().whenComplete((dialed, failure) -> {
            dials.remove(dialer);
            if (failure == null) {
                preferred = dialed.address();
                window++;
                release(dialed.connection());
            } else if (isUnreachable(failure) && releases == releasesBefore) {
                failAll(failure);
            } else if (!dialer.result().isCancelled()) {
                failOne(failure);
            }
            dialForWaiters();
        });
        addresses().thenAcceptAsync(dialer::dial, context.loop()).exceptionally(failure -> {
            context.loop().execute(() -> dialer.result().completeExceptionally(Failures.unwrap(failure)));
            return null;
        });
    }

    private static boolean isUnreachable(Throwable failure) {
        return failure instanceof ConnectException || failure instanceof HttpConnectTimeoutException;
    }

    /**
     * Nothing has come from the node during a whole dial, so all requests should try another node. After a timeout the other dials are
     * stuck too. A refusal can overtake healthy handshakes, as behind a load balancer.
     */
    private void failAll(Throwable failure) {
        List<Waiter> failed = List.copyOf(waiting);
        waiting.clear();
        if (failure instanceof HttpConnectTimeoutException) {
            List.copyOf(dials).forEach(dial -> dial.result().cancel(false));
        }
        failed.forEach(waiter -> waiter.request.response().completeExceptionally(failure));
    }

    /** One broken connection costs at most one request, as if each had its own. */
    private void failOne(Throwable failure) {
        window = INITIAL_WINDOW;
        if (dials.size() < waiting.size()) {
            Waiter last = waiting.last();
            waiting.remove(last);
            last.request.response().completeExceptionally(failure);
        }
    }

    private CompletableFuture<List<InetAddress>> addresses() {
        if (lookup.isDone()) {
            CompletableFuture<List<InetAddress>> begun = new CompletableFuture<>();
            Comparator<InetAddress> preferredFirst = preferredFirst(preferred);
            context.blocking().execute(() -> {
                try {
                    begun.complete(Stream.of(InetAddress.getAllByName(origin.host()))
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
            Conduit conduit = origin.hasTls()
                    ? new TlsConduit(socket, context.tls(), origin.host(), origin.port())
                    : Conduit.plain(socket);
            return new Connection(context.loop(), context.blocking(), socket, conduit, this::release);
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }
}

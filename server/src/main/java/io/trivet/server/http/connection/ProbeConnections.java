package io.trivet.server.http.connection;

import io.trivet.server.concurrent.Threads;
import io.trivet.server.transport.IoThreads;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HttpServerConnection;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.xnio.IoUtils;
import org.xnio.StreamConnection;
import org.xnio.XnioExecutor;

/**
 * The connections of the probe listener. A probe sends its request at once and is gone within moments, so a new
 * connection never waits: the oldest one is evicted, and those whose request is being handled are evicted last.
 * Thread-safe.
 */
public final class ProbeConnections {
    /** The maximum number of open connections. */
    public static final int MAX = 32;

    /** The time limit for the request and its response together. Prometheus waits as long. */
    private static final Duration LIFETIME = Duration.ofSeconds(10);

    /** The connections, oldest first. Some may be closed by now. */
    private final Map<StreamConnection, Slot> open = new LinkedHashMap<>();

    private static final class Slot {
        final StreamConnection connection;
        final XnioExecutor.Key expiry;
        boolean isHandled;

        Slot(StreamConnection connection) {
            this.connection = connection;
            this.expiry = IoThreads.after(connection.getIoThread(), LIFETIME, this::close);
        }

        void close() {
            Threads.execute(connection.getIoThread(), () -> IoUtils.safeClose(connection));
        }
    }

    /** Registers an accepted connection, and evicts another one if the limit is reached. */
    public synchronized void add(StreamConnection connection) {
        if (open.size() == MAX) {
            Slot evicted = first(slot -> !slot.connection.isOpen())
                    .or(() -> first(slot -> !slot.isHandled))
                    .or(() -> first(slot -> true))
                    .orElseThrow();
            open.remove(evicted.connection);
            evicted.expiry.remove();
            evicted.close();
        }
        open.put(connection, new Slot(connection));
    }

    private Optional<Slot> first(Predicate<Slot> which) {
        return open.values().stream().filter(which).findFirst();
    }

    /** Records whether a connection waits for this node, rather than for its client. */
    public synchronized void setHandled(HttpServerExchange exchange, boolean isHandled) {
        Slot slot = open.get(((HttpServerConnection) exchange.getConnection()).getChannel());
        if (slot != null) {
            slot.isHandled = isHandled;
        }
    }
}
